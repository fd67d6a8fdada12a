using Akka.Smr.Raft.Log;

namespace Akka.Smr.Raft.Leadership;

/// <summary>Admits a leader's proposals to its log, commits them (§3.5), and remembers the waiter of each entry.</summary>
internal sealed class LeaderLog
{
    private readonly RaftState _state;
    private readonly Followers _followers;
    private readonly ClusterClock _clock;
    private readonly Func<LogIndex, int, ReadOnlyMemory<long>> _dequeueWaiters;
    private long _uncommittedBytes;

    public LeaderLog(RaftState state, Followers followers, ClusterClock clock)
        : this(state, followers, clock, new WaiterQueue(state.Log.Last.Index.Next))
    {
        for (var index = state.Commit.Next; index <= state.Log.Last.Index; index = index.Next)
            _uncommittedBytes += state.Log[index].Size;
    }

    private LeaderLog(RaftState state, Followers followers, ClusterClock clock, WaiterQueue waiters)
    {
        (_state, _followers, _clock, Waiters) = (state, followers, clock, waiters);
        _dequeueWaiters = waiters.Dequeue;
    }

    public WaiterQueue Waiters { get; }

    /// <summary>
    /// Appends or refuses each proposal. An overload also refuses all later ones, which keeps their order. The rest of a decision follows
    /// its first part whatever the load, so that a decision may be larger than the limits of the log.
    /// </summary>
    public void Propose(ReadOnlyMemory<Proposal> proposals)
    {
        var start = 0;
        for (var i = 0; i < proposals.Length; i++)
        {
            var reason = Validate(proposals.Span[i]);
            var continuesDecision = i > start && proposals.Span[i - 1].Kind == EntryKind.DecisionPart;
            if (reason == RefusalReason.None || (reason == RefusalReason.Overloaded && continuesDecision))
            {
                Append(proposals.Span[i].Kind, proposals.Span[i].Payload, proposals.Span[i].Waiter);
                continue;
            }

            Admit(proposals[start..i]);
            var end = reason == RefusalReason.Overloaded ? proposals.Length : i + 1;
            _state.Effects.Add(Effect.Refused(proposals[i..end], reason, _state.Self));
            start = end;
            i = end - 1;
        }

        Admit(proposals[start..]);
    }

    public void Append(EntryKind kind, ReadOnlyMemory<byte> payload, long? waiter)
    {
        var id = new EntryId(_state.Log.Last.Index.Next, _state.Term);
        var entry = new Entry(id, kind, _clock.Read(_state.Now), _state.Now.UtcTicks, payload);
        _state.Append(entry);
        Waiters.Add(waiter);
        _uncommittedBytes += entry.Size;
    }

    public void AdvanceCommit()
    {
        var commit = CommitRule.Next(_state.Log, _state.Term, _state.Commit, _followers.Match());
        for (var index = _state.Commit.Next; index <= commit; index = index.Next)
            _uncommittedBytes -= _state.Log[index].Size;
        _state.CommitTo(commit);
        _state.Machine.IssueApplies(_dequeueWaiters);
    }

    public LeaderLog Clone(RaftState into, Followers table) =>
        new(into, table, _clock, Waiters.Clone()) { _uncommittedBytes = _uncommittedBytes };

    private RefusalReason Validate(in Proposal proposal)
    {
        if (proposal.Kind == EntryKind.Noop || proposal.Kind == EntryKind.Configuration
            || !VersionRule.Allows(proposal, _state, _followers))
            return RefusalReason.Invalid;
        if (proposal.Payload.Length > _state.Options.MaxCommandBytes)
            return RefusalReason.TooLarge;
        if (proposal.Kind == EntryKind.Receipt)
            return RefusalReason.None; // Snapshots wait for receipts, so a full log must accept them.

        var bytes = EntryCodec.HeaderBytes + proposal.Payload.Length;
        if (_state.Log.Last.Index.Value - _state.Commit.Value >= _state.Options.MaxUncommittedEntries
            || (_uncommittedBytes > 0 && _uncommittedBytes + bytes > _state.Options.MaxUncommittedBytes))
            return RefusalReason.Overloaded;
        if (_state.Log.Bytes == 0 || _state.Log.Bytes + bytes <= _state.Snapshots.MaxLogBytes)
            return RefusalReason.None;
        _state.Compaction.FreeLogSpace();
        return RefusalReason.Overloaded;
    }

    private void Admit(ReadOnlyMemory<Proposal> proposals)
    {
        if (proposals.IsEmpty)
            return;
        var first = new LogIndex(_state.Log.Last.Index.Value - proposals.Length + 1);
        _state.Effects.Add(Effect.Admitted(proposals, new EntryId(first, _state.Term)));
    }
}
