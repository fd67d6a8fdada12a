using Akka.Smr.Coordination.Keys;

namespace Akka.Smr.Coordination.WaitQueues;

/// <summary>How somebody stands in a line, and what for.</summary>
internal sealed record AcquireOptions
{
    /// <summary>The value of its key.</summary>
    public ReadOnlyMemory<byte> Value { get; init; }

    /// <summary>What the name of its key begins with, behind that of the line.</summary>
    public string Kind { get; init; } = string.Empty;

    /// <summary>What the names of those begin with who go first if they came first; null if nobody does.</summary>
    public string? Rivals { get; init; } = string.Empty;

    /// <summary>Is shown one of them, and may throw, which ends the waiting.</summary>
    public Action<KeyEntry>? Verify { get; init; }

    /// <summary>Lets a try run its <see cref="Purpose"/> despite predecessors. The purpose must leave enough for all of them.</summary>
    public bool MayOvertake { get; init; }

    /// <summary>What is done when it is its turn; null for nothing. False if that can't be had now, or if the place is lost.</summary>
    public Func<WaitQueueEntry, CancellationToken, Task<bool>>? Purpose { get; init; }
}
