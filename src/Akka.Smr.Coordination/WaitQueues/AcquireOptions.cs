using Akka.Smr.Coordination.Keys;

namespace Akka.Smr.Coordination.WaitQueues;

/// <summary>Describes how a caller waits in a queue, and what it does when it reaches the head.</summary>
internal sealed record AcquireOptions
{
    /// <summary>The value of the caller's key.</summary>
    public ReadOnlyMemory<byte> Value { get; init; }

    /// <summary>The text that follows the queue's prefix in the caller's key.</summary>
    public string Kind { get; init; } = string.Empty;

    /// <summary>The <see cref="Kind"/> of the earlier participants that the caller must wait for: empty for all, null for none.</summary>
    public string? BlockingKind { get; init; } = string.Empty;

    /// <summary>Called with a blocking predecessor. It may throw to end the wait.</summary>
    public Action<KeyEntry>? Verify { get; init; }

    /// <summary>
    /// Lets a non-waiting attempt run its <see cref="AcquireResource"/> despite predecessors. The callback must leave enough for all of
    /// them.
    /// </summary>
    public bool MayOvertake { get; init; }

    /// <summary>
    /// The callback that acquires the resource once no predecessor blocks the caller; null for none. It returns false if the resource is
    /// unavailable or the queue entry was lost.
    /// </summary>
    public Func<WaitQueueEntry, CancellationToken, Task<bool>>? AcquireResource { get; init; }
}
