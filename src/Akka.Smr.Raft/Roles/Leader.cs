using Akka.Smr.Raft.Election;
using Akka.Smr.Raft.Leadership;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Raft.Roles;

/// <summary>
/// The leader of a term (§3.5). Handlers only record new information. Its consequences, from commitment to the next append, are processed
/// once at the end of the step, in a fixed order.
/// </summary>
internal sealed partial class Leader : Role
{
    private readonly Followers _followers;
    private readonly ClusterClock _clock;
    private readonly HeartbeatRounds _rounds;
    private readonly Replication _replication;
    private readonly ReadIndex _reads;
    private readonly LeadershipTransfer _transfer;
    private readonly ChangeDriver _change;
    private readonly WaiterQueue _waiters;
    private readonly Func<LogIndex, int, ReadOnlyMemory<long>> _dequeueWaiters;
    private readonly EntryId _noop;
    private TimeSpan _nextTick;

    // The time at which followers are sent a commit index that no append has carried. MaxValue while there is none to send.
    private TimeSpan _commitNotificationDue = TimeSpan.MaxValue;
    private long _uncommittedBytes;
    private bool _isReady;

    // Rounds up to this one were answered under different lease parameters.
    private long _leaseAfterRound;

    private Leader(RaftState state)
        : base(state)
    {
        state.BecomeLeader();
        _followers = new Followers(state);
        _clock = new ClusterClock(state.ClusterTime, state.Now.Monotonic);
        _rounds = new HeartbeatRounds(state, _followers, _clock);
        _replication = new Replication(state, _followers);
        _reads = new ReadIndex(state, _followers, _rounds);
        _transfer = new LeadershipTransfer(state, _followers);
        _change = new ChangeDriver(state, _followers, _rounds);
        _noop = new EntryId(state.Log.Last.Index.Next, state.Term);
        _lastActivityAt = state.Now.Monotonic;
        _waiters = new WaiterQueue(_noop.Index);
        _dequeueWaiters = _waiters.Dequeue;
        for (var index = state.Commit.Next; index <= state.Log.Last.Index; index = index.Next)
            _uncommittedBytes += state.Log[index].Size;
    }

    private Leader(Leader other, RaftState state)
        : base(state)
    {
        _followers = other._followers.Clone(state);
        _clock = other._clock;
        _rounds = other._rounds.Clone(state, _followers, _clock);
        _replication = new Replication(state, _followers);
        _reads = other._reads.Clone(state, _followers, _rounds);
        _transfer = other._transfer.Clone(state, _followers);
        _change = other._change.Clone(state, _followers, _rounds);
        _waiters = other._waiters.Clone();
        _dequeueWaiters = _waiters.Dequeue;
        _noop = other._noop;
        _nextTick = other._nextTick;
        _commitNotificationDue = other._commitNotificationDue;
        _uncommittedBytes = other._uncommittedBytes;
        _isReady = other._isReady;
        _leaseAfterRound = other._leaseAfterRound;
        _lastActivityAt = other._lastActivityAt;
        _quiescedSince = other._quiescedSince;
    }

    public override RoleKind Kind => RoleKind.Leader;

    public override TimeSpan Deadline => IsQuiesced ? TimeSpan.MaxValue
        : _replication.DeadlineBefore(_commitNotificationDue < _nextTick ? _commitNotificationDue : _nextTick);

    /// <summary>A leader in contact with a quorum also ignores vote requests (§4.2.3).</summary>
    public override bool IsSticky => QuorumCheck.IsInContact(State, _followers) || base.IsSticky;

    /// <summary>The followers' progress, for checkers.</summary>
    public Followers Followers => _followers;

    /// <summary>True if a lease read would be served now.</summary>
    public bool HoldsLease => HasCommittedInTerm && LeaseRule.IsValid(State, _followers, _transfer.HasSentTimeoutNowInTerm);

    /// <summary>
    /// True if contact with the quorum is lost, even if no tick has noticed it yet. A process that was paused may receive commands before
    /// its timer fires. It admits none, because it must step down (§6.2).
    /// </summary>
    private bool HasLostQuorum => !QuorumCheck.IsInContact(State, _followers);

    /// <summary>Returns the group's cluster time.</summary>
    public long ClusterTimeAt(Instant now) => _clock.Read(now);

    private bool HasCommittedInTerm => State.Commit >= _noop.Index;

    /// <summary>
    /// Starts the term with a no-op entry, so that entries of earlier terms can be committed (§3.6.2, §6.4). In a group that was
    /// bootstrapped with session limits, the initial configuration replaces the no-op once. A member that catches up through the log alone
    /// has no other way to learn the limits, and needs them for the first command.
    /// </summary>
    public static Leader Start(RaftState state, WonBallot ballot)
    {
        ArgumentNullException.ThrowIfNull(ballot);
        var leader = new Leader(state);
        if (state.Configurations is { Latest: { Sessions: not null } founding, LatestIndex.Value: 0 })
            leader.AppendConfiguration(founding);
        else
            leader.Append(EntryKind.Noop, ReadOnlyMemory<byte>.Empty, waiter: null);
        leader.Tick();
        return leader;
    }

    public override Role OnTimer()
    {
        if (IsQuiesced)
            return this;
        if (_commitNotificationDue <= State.Now.Monotonic)
        {
            _commitNotificationDue = TimeSpan.MaxValue;
            _rounds.NotifyCommit();
        }

        if (State.Now.Monotonic < _nextTick)
            return this;
        if (HasLostQuorum)
            return StepDown();
        if (_transfer.OnTick() && _change.HasRemovedLeader())
            return StepDown();

        _reads.OnTick();
        if (!TryQuiesce())
            Tick();
        _replication.OnTick();
        return this;
    }

    public override Role OnProposed(ReadOnlyMemory<Proposal> proposals)
    {
        if (HasLostQuorum)
            return StepDown().OnProposed(proposals);
        if (_transfer.IsInProgress)
        {
            State.Effects.Add(Effect.Refused(proposals, RefusalReason.Transferring, State.Self));
            return this;
        }

        var start = 0;
        for (var i = 0; i < proposals.Length; i++)
        {
            var reason = Validate(proposals.Span[i]);
            if (reason == RefusalReason.None)
            {
                Append(proposals.Span[i].Kind, proposals.Span[i].Payload, proposals.Span[i].Waiter);
                continue;
            }

            Admit(proposals[start..i]);
            var end = reason == RefusalReason.Overloaded ? proposals.Length : i + 1;
            State.Effects.Add(Effect.Refused(proposals[i..end], reason, State.Self));
            start = end;
            i = end - 1;
        }

        Admit(proposals[start..]);
        return this;
    }

    public override Role OnReadRequested(ReadOnlyMemory<long> waiters, ReadMode mode)
    {
        if (HasLostQuorum)
            return StepDown().OnReadRequested(waiters, mode);
        if (mode == ReadMode.Lease && HoldsLease)
            _reads.Serve(waiters);
        else
            _reads.Add(waiters);
        return this;
    }

    public override Role OnChangeRequested(long waiter, MembershipIntent intent, bool force)
    {
        if (HasLostQuorum)
            return StepDown().OnChangeRequested(waiter, intent, force);
        if (_change.Request(waiter, intent, force, HasCommittedInTerm, _transfer.IsInProgress) is { } first)
            AppendConfiguration(first);
        return this;
    }

    public override Role OnTransferRequested(long waiter, MemberId to)
    {
        if (HasLostQuorum)
            return StepDown().OnTransferRequested(waiter, to);
        var reason = _transfer.Start(waiter, to);
        if (reason != RefusalReason.None)
            State.Effects.Add(Effect.TransferDone(waiter, ChangeOutcome.Refused, reason, State.Self));
        return this;
    }

    public override Role OnApplied()
    {
        if (_isReady || State.Machine.Applied < _noop.Index)
            return this;
        _isReady = true;
        State.Effects.Add(Effect.LeaderReady(_noop));
        return this;
    }

    public override Role OnStorageStalled()
    {
        OnActivity();
        _transfer.HandOverImmediately();
        return StepDown();
    }

    public override Role OnSnapshotStaged(TransferId transfer)
    {
        // A leader has all committed entries. The transfer dates from before its election.
        State.Staging = null;
        return this;
    }

    public override Role OnSnapshotSendEnded(MemberId to, TransferId transfer, bool succeeded)
    {
        _replication.OnSnapshotSendEnded(to, transfer, succeeded);
        return this;
    }

    /// <summary>
    /// Transfers leadership if the only snapshot is corrupt and no replacement could be taken, because this leader cannot serve a follower
    /// that needs a snapshot.
    /// </summary>
    public override Role OnSnapshotNotTaken()
    {
        if (State.Snapshots.IsLatestCorrupt && !_transfer.IsInProgress && _transfer.HasTargetWithEntry(State.Snapshot!.Id.Index))
            _transfer.Start(null, MemberId.None);
        return this;
    }

    public override Role OnPeerHint(MemberId member, PeerHintKind kind)
    {
        if (kind == PeerHintKind.Back)
            OnActivity();
        else
            _replication.OnUnreachable(member);
        return this;
    }

    public override Role OnStepEnd()
    {
        AdvanceCommit();
        if (_change.Next(HasCommittedInTerm) is { } next)
        {
            // On leaving the joint configuration, the new half may already have entries that the old half had not acknowledged (§4.3).
            AppendConfiguration(next);
            AdvanceCommit();
        }

        if (_change.Confirm(HasCommittedInTerm, _transfer.IsInProgress) is { } first)
            AppendConfiguration(first);
        if (_change.HasRemovedLeader() && HandOver() is { } follower)
            return follower;

        _transfer.Advance();
        _reads.Advance(HasCommittedInTerm);
        _replication.PushAll(mayHold: !_transfer.IsInProgress);
        if (State.Options.CommitNewsDelay == TimeSpan.Zero)
            _rounds.NotifyCommit();
        else if (!_rounds.HasUnsentCommit())
            _commitNotificationDue = TimeSpan.MaxValue;
        else if (_commitNotificationDue == TimeSpan.MaxValue)
            _commitNotificationDue = State.Now.Monotonic + State.Options.CommitNewsDelay;
        return this;
    }

    public override void OnExit()
    {
        _waiters.ReportAllLost(State.Effects, _noop.Term);
        _reads.FailAll();
        _change.OnLeadershipLost();
        _transfer.OnLeadershipLost(_noop.Term);
        foreach (var follower in _followers.All)
            _replication.Stop(follower);
        State.Compaction.PinnedAt = null;
        State.ObserveClusterTime(_clock.Read(State.Now), _noop.Term);
        if (_isReady)
            State.Effects.Add(Effect.LeadershipLost(_noop.Term));
    }

    public override Role Clone(RaftState state) => new Leader(this, state);

    public override void Encode(IStateWriter writer)
    {
        writer.Write(_noop.Index.Value);
        writer.Write(
            (_isReady ? 1 : 0) + (_nextTick <= State.Now.Monotonic ? 2 : 0) + (_commitNotificationDue <= State.Now.Monotonic ? 4 : 0)
                + (_commitNotificationDue < TimeSpan.MaxValue ? 8 : 0) + (IsQuiesced ? 16 : 0) + (IsIdleLongEnough ? 32 : 0));
        writer.Write(_rounds.Current);
        writer.Write(_leaseAfterRound);
        foreach (var follower in _followers.All)
            follower.Encode(writer, State.Now.Monotonic, State.Options, _rounds.Current);
        _reads.Encode(writer);
        _transfer.Encode(writer);
        _change.Encode(writer);
        _waiters.Encode(writer);
    }

    private RefusalReason Validate(in Proposal proposal)
    {
        if (proposal.Kind == EntryKind.Noop || proposal.Kind == EntryKind.Configuration
            || !VersionRule.Allows(proposal.Kind, State, _followers))
            return RefusalReason.Invalid;
        if (proposal.Payload.Length > State.Options.MaxCommandBytes)
            return RefusalReason.TooLarge;
        if (proposal.Kind == EntryKind.Receipt)
            return RefusalReason.None; // Snapshots wait for receipts, so a full log must accept them.

        var bytes = EntryCodec.HeaderBytes + proposal.Payload.Length;
        if (State.Log.Last.Index.Value - State.Commit.Value >= State.Options.MaxUncommittedEntries
            || (_uncommittedBytes > 0 && _uncommittedBytes + bytes > State.Options.MaxUncommittedBytes))
            return RefusalReason.Overloaded;
        if (State.Log.Bytes == 0 || State.Log.Bytes + bytes <= State.Options.MaxLogBytes)
            return RefusalReason.None;
        State.Compaction.FreeLogSpace();
        return RefusalReason.Overloaded;
    }

    private void Append(EntryKind kind, ReadOnlyMemory<byte> payload, long? waiter)
    {
        var id = new EntryId(State.Log.Last.Index.Next, State.Term);
        var entry = new Entry(id, kind, _clock.Read(State.Now), State.Now.UtcTicks, payload);
        State.Append(entry);
        _waiters.Add(waiter);
        _uncommittedBytes += entry.Size;
    }

    private void Admit(ReadOnlyMemory<Proposal> proposals)
    {
        if (proposals.IsEmpty)
            return;
        var first = new LogIndex(State.Log.Last.Index.Value - proposals.Length + 1);
        State.Effects.Add(Effect.Admitted(proposals, new EntryId(first, State.Term)));
    }

    /// <summary>Appends a configuration, which becomes active immediately (§4.1).</summary>
    private void AppendConfiguration(Configuration configuration)
    {
        foreach (var follower in _followers.All)
        {
            if (configuration.Find(follower.Identity) is null)
                _replication.Stop(follower);
        }

        // Promises made under different lease parameters no longer count (§6.4.1).
        if (configuration.Lease != State.Lease)
        {
            foreach (var follower in _followers.All)
                follower.LeaseUntil = TimeSpan.Zero;
            _leaseAfterRound = _rounds.Current;
        }

        Append(EntryKind.Configuration, ConfigurationCodec.Encode(configuration), waiter: null);
        _followers.ApplyConfiguration();
        _change.RestartCatchUp();
        _replication.PinLog();
    }

    private void AdvanceCommit()
    {
        var commit = CommitRule.Next(State.Log, State.Term, State.Commit, _followers.Match());
        for (var index = State.Commit.Next; index <= commit; index = index.Next)
            _uncommittedBytes -= State.Log[index].Size;
        State.CommitTo(commit);
        State.Machine.IssueApplies(_dequeueWaiters);
    }

    /// <summary>Transfers leadership before a leader that has removed itself steps down (§4.2.2).</summary>
    private Follower? HandOver()
    {
        if (!_transfer.IsInProgress && _transfer.Start(null, MemberId.None) != RefusalReason.None)
            return StepDown();
        _transfer.Advance();
        return _transfer.IsTimeoutNowSent ? StepDown() : null;
    }

    private void Tick()
    {
        _nextTick = State.Now.Monotonic + State.Options.HeartbeatInterval;
        _rounds.Send(isTick: true);
    }

    private Follower StepDown()
    {
        State.ForgetLeader();
        return new Follower(State);
    }
}
