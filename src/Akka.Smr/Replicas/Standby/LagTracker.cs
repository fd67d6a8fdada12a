using Akka.Smr.Raft.Log;

namespace Akka.Smr.Replicas.Standby;

/// <summary>Derives a standby replica's lag in time from observations of the primary's commit index, on this node's clock alone.</summary>
internal sealed class LagTracker
{
    // A replica that is far behind drops later observations, and so overestimates its lag.
    private const int MaxAwaited = 256;

    private readonly Queue<(long Index, TimeSpan At)> _awaited = new();

    /// <summary>The highest commit index that was observed.</summary>
    public long PrimaryIndex { get; private set; }

    /// <summary>The last time at which the primary's commit index was at most <see cref="PrimaryIndex"/>; null if unknown.</summary>
    public TimeSpan? ObservedAt { get; private set; }

    /// <summary>The last time at which the primary had no more than this replica has applied; null if unknown.</summary>
    public TimeSpan? CurrentAt { get; private set; }

    public void Observe(long index, TimeSpan at)
    {
        if (at <= ObservedAt)
            return;
        (PrimaryIndex, ObservedAt) = (Math.Max(PrimaryIndex, index), at);
        if (_awaited.Count < MaxAwaited)
            _awaited.Enqueue((PrimaryIndex, at));
    }

    public void OnApplied(LogIndex applied)
    {
        while (_awaited.TryPeek(out var next) && next.Index <= applied.Value)
            CurrentAt = _awaited.Dequeue().At;
        if (PrimaryIndex <= applied.Value)
            CurrentAt = ObservedAt;
    }
}
