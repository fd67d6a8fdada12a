using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Raft;

/// <summary>Issues committed entries and snapshots to the state machine, and tracks how far it has applied them.</summary>
internal sealed class MachineProgress(RaftState state, LogIndex start)
{
    private RaftState _state = state;

    /// <summary>
    /// The highest index issued to the state machine. Invariant: never exceeds the committed and locally durable index (§10.2.1).
    /// </summary>
    public LogIndex Issued { get; private set; } = start;

    /// <summary>The highest index that the state machine has applied.</summary>
    public LogIndex Applied { get; private set; } = start;

    /// <summary>The index of the snapshot that the state machine was last told to install, or null once it has done so.</summary>
    public LogIndex? Installing { get; private set; }

    /// <summary>Issues the committed and locally durable entries to the state machine, as far as it keeps up (§10.2.1).</summary>
    /// <param name="dequeueWaiters">On a leader, dequeues the waiters of the entries from an index on.</param>
    public void IssueApplies(Func<LogIndex, int, ReadOnlyMemory<long>>? dequeueWaiters = null)
    {
        var limit = LogIndex.Min(_state.Commit, _state.Storage.Durable);
        if (limit <= Issued || Issued < _state.Log.Base.Index || _state.Divergence.IsDiverged)
            return;
        if (_state.Kind == MemberKind.Witness)
        {
            Issued = limit;
            Applied = limit;
            _state.Log.PackBefore(Applied);
            return;
        }

        limit = LogIndex.Min(limit, new LogIndex(Applied.Value + _state.Options.MaxApplyingEntries));
        while (Issued < limit)
        {
            var entries = _state.Log.Slice(Issued.Next, limit, LogSegment.Capacity, long.MaxValue);
            _state.Effects.Add(Effect.Apply(entries, dequeueWaiters?.Invoke(Issued.Next, entries.Length) ?? default));
            Issued = new LogIndex(Issued.Value + entries.Length);
        }
    }

    /// <summary>Records that the state machine has applied the log up to an index.</summary>
    public void OnApplied(LogIndex index)
    {
        if (index > Issued)
            throw new InvariantException($"Index {index} was reported as applied, but entries were issued only up to {Issued}.");
        Applied = LogIndex.Max(Applied, index);
        _state.Log.PackBefore(Applied);
        if (index < Installing)
            return;
        Installing = null;
        if (_state.Compaction.IsDeferred)
            _state.Compaction.IssueCompaction();
    }

    /// <summary>Tells the state machine to install a snapshot that a durable record refers to.</summary>
    public void IssueInstall(SnapshotMeta meta)
    {
        Installing = meta.Id.Index;
        _state.Effects.Add(Effect.InstallSnapshot(meta));
    }

    /// <summary>Continues from a durable snapshot instead of the entries that it covers.</summary>
    public void SkipTo(SnapshotMeta meta)
    {
        Issued = meta.Id.Index;
        if (_state.Kind == MemberKind.Witness)
            Applied = meta.Id.Index;
        else
            IssueInstall(meta);
    }

    public MachineProgress Clone(RaftState into)
    {
        var clone = (MachineProgress)MemberwiseClone();
        clone._state = into;
        return clone;
    }
}
