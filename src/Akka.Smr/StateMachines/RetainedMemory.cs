using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.StateMachines;

/// <summary>The memory that a state machine retains for the product, and that no setting bounds. All sizes are estimates.</summary>
/// <param name="Keys">The number of idempotency keys that are in memory, or indexed there.</param>
/// <param name="KeyBytes">Their size.</param>
/// <param name="KeysShrinkAt">The cluster time from which further entries remove more keys than they can add.</param>
/// <param name="State">A package's own state; null for the state of a user's actor, whose size is unknown.</param>
/// <param name="StateBytes">Its size.</param>
internal sealed record RetainedMemory(long Keys, long KeyBytes, long KeysShrinkAt, MeasuredState? State, long StateBytes)
{
    /// <summary>The timers, effects and chunks. Any command may add to them, so they do not count in <see cref="Bytes"/>.</summary>
    public WorkMemory Work { get; init; }

    public long Bytes => KeyBytes + StateBytes;
}

/// <summary>Describes a package's state in memory to the guard of the heap.</summary>
/// <param name="Name">Says what the state consists of.</param>
/// <param name="Remedy">A sentence that says how to make it smaller.</param>
/// <param name="Measure">Estimates its bytes. The state machine calls it after each batch of entries, so it must be cheap.</param>
internal sealed record MeasuredState(string Name, string Remedy, Func<long> Measure);
