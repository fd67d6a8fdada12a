#pragma warning disable RS0030 // Groups on several threads share one heap. A simulated node has its own, on one thread.

namespace Akka.Smr.Runtime.Heaps;

/// <summary>
/// Divides the free part of a heap among the logs, snapshots and request queues of all groups. It decides only when a replica takes a
/// snapshot and when commands wait, so members may have different budgets. A heap that is not measured has no limit. Thread-safe.
/// </summary>
/// <remarks>
/// The logs aim for a third of the room, because a leader's log may double during a snapshot, and a follower's may triple. A log may use
/// what the others leave free, and always has a guaranteed share. Half of the guarantees follow the sizes of the snapshots, because a small
/// share costs a large state the most.
/// </remarks>
internal sealed class MemoryBudget(NodeHeap heap)
{
    /// <summary>The change at which a log or a queue reports its size.</summary>
    public const long StepBytes = 32 << 10;

    /// <summary>The size that every log and every queue may have, however full the heap is.</summary>
    public const long MinShareBytes = 128 << 10;

    private const int UsablePercent = 90;
    private const int MinRoomPercent = 5;
    private const int LogDivisor = 3;

    private readonly Lock _gate = new();

    // The accounts that have bytes, and the sum of their snapshots.
    private readonly List<LogAccount> _logs = [];
    private long _snapshotBytes;

    // The bytes of all logs and queues: now, and at the last collection.
    private long _bytes;
    private (long Collection, long Bytes) _measured = (-1, 0);

    /// <summary>Records the sizes of a replica's log and last snapshot. Returns the log's share, or the maximum value.</summary>
    public long Report(LogAccount log, long bytes, long snapshotBytes)
    {
        lock (_gate)
        {
            var room = MeasureRoom();
            if (log.Bytes == 0 && bytes > 0)
                _logs.Add(log);
            else if (log.Bytes > 0 && bytes == 0)
                _logs.Remove(log);
            snapshotBytes = bytes > 0 ? snapshotBytes : 0;
            _bytes += bytes - log.Bytes;
            _snapshotBytes += snapshotBytes - log.SnapshotBytes;
            (log.Bytes, log.SnapshotBytes) = (bytes, snapshotBytes);
            if (room / LogDivisor is not { } target)
                return long.MaxValue;
            log.Share = ShareOf(log, target);
            Reclaim(target);
            return log.Share;
        }
    }

    /// <summary>Adds bytes to a queue. Returns false if they are optional and the heap has no room for them.</summary>
    public bool TryReserve(long bytes, bool isOptional)
    {
        lock (_gate)
        {
            var room = MeasureRoom();
            if (isOptional && _bytes + bytes > room)
                return false;
            _bytes += bytes;
            if (room / LogDivisor is { } target)
                Reclaim(target);
            return true;
        }
    }

    /// <summary>Returns the bytes that logs and queues may have together; null if the heap is not measured.</summary>
    public long? Room()
    {
        lock (_gate)
            return MeasureRoom();
    }

    /// <summary>Removes bytes from a queue.</summary>
    public void Release(long bytes) => TryReserve(-bytes, isOptional: false);

    /// <summary>Call it before each change of the bytes, so that it knows how many of them a new collection has seen.</summary>
    private long? MeasureRoom()
    {
        if (heap.Measure() is not { } use)
            return null;
        if (use.Collection != _measured.Collection)
            _measured = (use.Collection, _bytes);
        var otherBytes = Math.Max(use.Live - _measured.Bytes, use.Retained + use.Work);
        return Math.Max((use.Limit / 100 * UsablePercent) - use.Overhead - otherBytes, use.Limit / 100 * MinRoomPercent);
    }

    private long ShareOf(LogAccount log, long target)
    {
        var equal = 1.0 / Math.Max(1, _logs.Count);
        var bySize = _snapshotBytes > 0 ? (double)log.SnapshotBytes / _snapshotBytes : equal;
        var guaranteed = (long)(target * (equal + bySize) / 2);
        var unused = target - (_bytes - log.Bytes);
        return Math.Max(MinShareBytes, Math.Max(guaranteed, unused));
    }

    /// <summary>Notifies the replica that exceeds its share the most. An idle one would otherwise keep what it has borrowed.</summary>
    private void Reclaim(long target)
    {
        if (_bytes <= target)
            return;
        (LogAccount? Log, long Excess) largest = default;
        foreach (var log in _logs)
        {
            var share = ShareOf(log, target);
            if (share < log.Share / 4 * 3 && log.Bytes - share > largest.Excess)
                largest = (log, log.Bytes - share);
        }

        if (largest.Log is not { } borrower)
            return;
        borrower.Share = ShareOf(borrower, target);
        borrower.OnShareShrunk();
    }
}

/// <summary>A replica's entry in the <see cref="MemoryBudget"/>. Only the budget uses its properties, under its lock.</summary>
/// <param name="onShareShrunk">Makes the replica report again. It is called on any thread.</param>
internal sealed class LogAccount(Action onShareShrunk)
{
    public long Bytes { get; set; }

    public long SnapshotBytes { get; set; }

    /// <summary>The share of which the replica was last told.</summary>
    public long Share { get; set; } = long.MaxValue;

    public void OnShareShrunk() => onShareShrunk();
}
