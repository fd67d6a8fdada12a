using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Raft;

/// <summary>Discards the entries that a durable snapshot covers, as far as no follower or standby still needs them (§5.1).</summary>
internal sealed class LogCompaction(RaftState state, long clusterTimeAtBase)
{
    private RaftState _state = state;

    /// <summary>True if a command or append was refused because the log is at its size limit.</summary>
    public bool NeedsLogSpace { get; private set; }

    /// <summary>The highest index up to which the log may be compacted. A leader sets it for its snapshot transfers in progress.</summary>
    public LogIndex? PinnedAt { get; set; }

    /// <summary>The index after which a standby still needs this member's entries, or null.</summary>
    public LogIndex? RetainedAfter { get; set; }

    /// <summary>True if the compaction effect is deferred because the state machine may still have to read an older snapshot.</summary>
    public bool IsDeferred { get; private set; }

    /// <summary>The cluster time of the last compacted entry.</summary>
    public long ClusterTimeAtBase { get; private set; } = clusterTimeAtBase;

    /// <summary>The size of the retained entries that the snapshot covers.</summary>
    public long TrailingBytes { get; private set; }

    /// <summary>The size from <see cref="Input.TailShareChanged"/>. Like the options, it is not encoded.</summary>
    private long TailShare { get; set; } = long.MaxValue;

    private RaftLog Log => _state.Log;

    private RaftOptions Options => _state.Options;

    private long MaxLogBytes => _state.Snapshots.MaxLogBytes;

    /// <summary>
    /// Frees log space after a refusal at the size limit. Entries that the last snapshot covers are discarded at once, even during snapshot
    /// transfers: writers take precedence over one follower, which is offered a newer snapshot. If that is not enough, a snapshot is
    /// requested regardless of the thresholds.
    /// </summary>
    public void FreeLogSpace()
    {
        NeedsLogSpace = true;
        if (CompactLog())
            RecountTrailingBytes();
        if (Log.Bytes > MaxLogBytes / 2 && _state.Snapshots.InProgressAt is null)
            _state.Snapshots.Request();
    }

    public void LimitTail(long bytes)
    {
        TailShare = bytes;
        if (TrailingBytes > bytes && CompactLog())
            RecountTrailingBytes();
    }

    public void OnSnapshotDurable()
    {
        CompactLog();
        RecountTrailingBytes();
        IssueCompaction();
    }

    /// <summary>Records that a snapshot has replaced the whole log.</summary>
    public void OnLogReplaced(SnapshotMeta meta) => (ClusterTimeAtBase, TrailingBytes) = (meta.ClusterTimeTicks, 0);

    /// <summary>Lets the host delete the stored data that the snapshot covers, unless that must be deferred.</summary>
    public void IssueCompaction()
    {
        if (_state.Snapshot is not { Id.Index.Value: > 0 } snapshot)
            return;
        IsDeferred = _state.Machine.Installing is not null;
        if (!IsDeferred)
            _state.Effects.Add(Effect.Compact(snapshot.Id.Index));
    }

    public LogCompaction Clone(RaftState into)
    {
        var clone = (LogCompaction)MemberwiseClone();
        clone._state = into;
        return clone;
    }

    public void Encode(IStateWriter writer)
    {
        writer.Write(PinnedAt?.Value ?? -1);
        writer.Write((IsDeferred ? 1 : 0) + (NeedsLogSpace ? 2 : 0));
    }

    /// <summary>
    /// Discards the entries that a durable snapshot covers, except for a tail for followers that lag slightly and the entries that a
    /// transfer in progress will need. Returns true if any entry was discarded.
    /// </summary>
    private bool CompactLog()
    {
        var target = _state.SavedUpTo;
        if (target <= Log.Base.Index || target > Log.Last.Index)
            return false;
        if (Log.Bytes <= MaxLogBytes / 2)
            target = StartOfTail(target);
        if (PinnedAt is { } pinned && !NeedsLogSpace)
            target = LogIndex.Min(target, pinned);
        target = RetainForStandby(target);
        if (target <= Log.Base.Index)
            return false;

        ClusterTimeAtBase = Log[target].ClusterTimeTicks;
        Log.CompactTo(target);
        _state.Configurations.CompactTo(_state.SavedUpTo);
        NeedsLogSpace = false;
        return true;
    }

    /// <summary>
    /// Returns the index after which the retained tail starts. The tail is limited in bytes as well as in entries, because entries may be
    /// large.
    /// </summary>
    private LogIndex StartOfTail(LogIndex saved)
    {
        var start = saved;
        var minIndex = Math.Max(Log.Base.Index.Value, saved.Value - Options.TrailingEntries);
        for (var room = Math.Min(Options.TrailingBytes, TailShare); start.Value > minIndex; start = start.Previous)
        {
            room -= Log.SizeAt(start);
            if (room < 0)
                break;
        }

        return start;
    }

    /// <summary>
    /// Limits a compaction for a standby. The log must keep room to grow until the next snapshot, so that no command is ever refused for
    /// the standby's sake.
    /// </summary>
    private LogIndex RetainForStandby(LogIndex target) =>
        RetainedAfter is { } retained && retained >= Log.Base.Index && !NeedsLogSpace
            && Log.Bytes <= Math.Min(MaxLogBytes / 2, MaxLogBytes - (2 * _state.Snapshots.AfterBytes))
            && Log.BytesUpTo(_state.SavedUpTo) - Log.BytesUpTo(LogIndex.Min(retained, _state.SavedUpTo)) <= TailShare
            ? LogIndex.Min(target, retained)
            : target;

    private void RecountTrailingBytes() => TrailingBytes = Log.BytesUpTo(_state.SavedUpTo);
}
