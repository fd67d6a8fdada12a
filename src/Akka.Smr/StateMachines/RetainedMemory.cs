using System.Collections.Immutable;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.StateMachines;

/// <summary>The memory that a state machine retains, and that no setting bounds. All sizes are estimates.</summary>
/// <param name="Keys">The number of idempotency keys that are in memory, or indexed there.</param>
/// <param name="KeyBytes">Their size.</param>
/// <param name="KeysShrinkAt">The cluster time from which further entries remove more keys than they can add.</param>
/// <param name="State">A package's own state; null for a user's actor.</param>
/// <param name="StateBytes">Its size.</param>
internal sealed record RetainedMemory(long Keys, long KeyBytes, long KeysShrinkAt, MeasuredState? State, long StateBytes)
{
    /// <summary>The limit on <see cref="Keys"/>.</summary>
    public const long MaxKeys = 500_000_000;

    /// <summary>The limit on the timers and pending effects together.</summary>
    public const int MaxWork = 10_000_000;

    /// <summary>The limit on their keys and messages. A snapshot has them in one array, which cannot exceed 2 GiB.</summary>
    public const long MaxWorkBytes = 1L << 30;

    public static RetainedMemory None { get; } = new(0, 0, 0, State: null, 0);

    /// <summary>The user's states that are kept as objects. They do not count in <see cref="Bytes"/>.</summary>
    public ObjectMemory Objects { get; init; }

    /// <inheritdoc cref="StateGrowth.AddingWork" />
    public ImmutableHashSet<Type> AddingWork { get; init; } = [];

    /// <summary>The timers, effects and chunks. Any command may add to them, so they do not count in <see cref="Bytes"/>.</summary>
    public WorkMemory Work { get; init; }

    public long Bytes => KeyBytes + StateBytes;

    /// <summary>The memory that the next snapshot needs in addition. A shard keeps the bytes of each aggregate that it writes.</summary>
    public long SnapshotBytes => Work.SnapshotBytes + Objects.SnapshotBytes + (State is null ? 0 : Objects.SerializedBytes);

    /// <summary>The error if the keys have reached their limit; otherwise null.</summary>
    public string? ExcessOfKeys => Keys >= MaxKeys
        ? $"The group has {Keys} idempotency keys, and the limit is {MaxKeys}. Lower idempotency-key-retention."
        : null;

    /// <summary>The error if the timers and effects have reached a limit; otherwise null.</summary>
    public string? ExcessOfWork => Work.Timers + Work.Effects >= MaxWork || Work.PayloadBytes >= MaxWorkBytes
        ? $"The group has {Work.Timers} timers and {Work.Effects} pending effects with {Work.PayloadBytes >> 20} MiB, and the limits are "
            + $"{MaxWork} together and {MaxWorkBytes >> 20} MiB. Cancel the timers that are not needed, or use more shards."
        : null;
}

/// <summary>Describes a package's state in memory to the guard of the heap.</summary>
/// <param name="Name">Says what the state consists of.</param>
/// <param name="Remedy">A sentence that says how to make it smaller.</param>
/// <param name="Measure">Estimates its bytes. The state machine calls it after each batch of entries, so it must be cheap.</param>
internal sealed record MeasuredState(string Name, string Remedy, Func<long> Measure)
{
    /// <summary>Estimates the user's states that the package keeps as objects, as cheaply; null if it has none.</summary>
    public Func<ObjectMemory>? MeasureObjects { get; init; }
}
