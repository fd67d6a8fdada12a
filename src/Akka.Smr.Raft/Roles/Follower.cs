using Akka.Smr.Raft.Election;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Raft.Roles;

/// <summary>
/// Replicates the log of its term's leader, and campaigns when the leader falls silent (§3.4, §3.5). An instance never outlives its term.
/// </summary>
internal sealed class Follower : Role
{
    private readonly ForwardedReads _reads;
    private TimeSpan _deadline;

    // The index verified against this term's leader, durable or not. Invariant: never decreases and never exceeds the last log index.
    private LogIndex _verified;

    // The highest index that this term's leader has announced; see Announcements.
    private LogIndex _announced;

    // The newest replication session of this term's leader, and the index acknowledged in it.
    private long _session;
    private LogIndex _acknowledged;

    // The time at which the follower quiesced along with its leader, or null while active. A quiesced follower has no deadline.
    private TimeSpan? _quiescedSince;

    public Follower(RaftState state)
        : base(state)
    {
        _reads = new ForwardedReads(state);
        ResetElectionTimer();
    }

    private Follower(Follower other, RaftState state)
        : base(state)
    {
        _reads = other._reads.Clone(state);
        (_verified, _announced, _session, _acknowledged) = (other._verified, other._announced, other._session, other._acknowledged);
        (_deadline, _quiescedSince) = (other._deadline, other._quiescedSince);
    }

    /// <summary>
    /// Creates the follower for a later term. An existing follower's deadline is kept: a new term alone does not prove that there is a
    /// leader, and a candidate that cannot win must not keep others from campaigning (§3.4).
    /// </summary>
    public static Follower InNewTerm(RaftState state, Role before)
    {
        var follower = new Follower(state);
        if (before is Follower { _deadline: var deadline } && deadline < follower._deadline)
            follower._deadline = deadline;
        return follower;
    }

    public override RoleKind Kind => RoleKind.Follower;

    public override TimeSpan Deadline => _reads.Deadline < _deadline ? _reads.Deadline : _deadline;

    public override bool IsQuiesced => _quiescedSince is not null;

    /// <summary>The verified index. Committed entries are the same in every leader's log, so they count as verified (§3.6.3).</summary>
    public LogIndex Verified => LogIndex.Max(_verified, State.Commit);

    /// <summary>
    /// Wakes up on activity that does not come from the leader, and whose source may not know that the group is quiesced. The leader gets
    /// the minimum election timeout to show that it is alive.
    /// </summary>
    public override void OnActivity()
    {
        if (!IsQuiesced)
            return;
        AccountForQuiescence();
        State.OnLeaderContact(State.Leader);
        ResetElectionTimer();
    }

    public override Role OnTimer()
    {
        _reads.OnTimer();
        if (State.Now.Monotonic < _deadline)
            return this;

        // The whole process was most likely paused. First process what the leader has sent in the meantime.
        if (State.Now.Monotonic - _deadline >= State.Options.ElectionTimeoutMax)
        {
            ResetElectionTimer();
            return this;
        }

        if (Campaign.IsPossible(State))
        {
            State.Attempt++;
            return PreCandidate.Start(State);
        }

        State.ForgetLeader();
        _reads.FailAll();
        ResetElectionTimer();
        return this;
    }

    public override Role OnReadRequested(ReadOnlyMemory<long> waiters, ReadMode mode)
    {
        if (State.Leader == Identity.None)
            return base.OnReadRequested(waiters, mode);
        _reads.Add(waiters, mode);
        return this;
    }

    public override Role OnPersisted()
    {
        AcknowledgeNewEntries();
        return this;
    }

    public override Role OnSnapshotStaged(TransferId transfer)
    {
        if (State.Staging is { } meta && meta.Transfer == transfer)
        {
            State.Staging = null;
            SnapshotInstallation.TryInstall(State, meta);
            AcknowledgeNewEntries();
        }

        return this;
    }

    public override Role OnPeerHint(MemberId member, PeerHintKind kind)
    {
        // A hint only ends this member's stickiness and shortens its wait. A promised lease remains in effect.
        var followed = VoteRule.HasJustVoted(State) ? State.Hard.Vote : State.Leader;
        if (kind != PeerHintKind.Lost || member != followed.Member || followed == Identity.None)
            return this;

        OnActivity();
        if (State.Lease is not null)
            return this;
        State.EndStickiness();
        CampaignIn(ElectionTimeout.AfterHint(State.Options, State.Order, State.Self.Member, State.Term, State.Attempt));
        return this;
    }

    /// <summary>
    /// Shortens the first election timeout, because the other members may have just started too and there may be no leader.
    /// </summary>
    public void OnStartedWithOthers() => CampaignIn(ElectionTimeout.AfterStart(State.Options, State.Order, State.Self.Member, State.Term));

    public override Role OnStepEnd()
    {
        State.CommitTo(LogIndex.Min(_announced, Acknowledgeable));
        return base.OnStepEnd();
    }

    public override void OnExit()
    {
        AccountForQuiescence();
        _reads.FailAll();
    }

    public override Role Clone(RaftState state) => new Follower(this, state);

    public override void Encode(IStateWriter writer)
    {
        writer.Write((_deadline <= State.Now.Monotonic ? 1 : 0) + (IsQuiesced ? 2 : 0));
        writer.Write(_verified.Value);
        writer.Write(_announced.Value);
        writer.Write(_session);
        writer.Write(_acknowledged.Value);
        _reads.Encode(writer);
    }

    protected override Role OnRequestVote(Identity from, RequestVote message)
    {
        var before = State.Hard.Vote;
        var next = base.OnRequestVote(from, message);

        // After voting, give the candidate a full election timeout (§3.4).
        if (State.Hard.Vote != before)
            ResetElectionTimer();
        return next;
    }

    protected override Role OnTimeoutNow(Identity from) =>
        from == State.Leader && Campaign.IsPossible(State) ? Candidate.Start(State, force: true) : this;

    protected override Role OnHeartbeat(Identity from, Heartbeat message)
    {
        OnLeaderMessage(from, message.Session);
        State.ObserveClusterTime(message.ClusterTimeTicks, State.Term);

        // A heartbeat's commit index never exceeds what this member has acknowledged to the sender in this term. A shorter log means data
        // loss (§3.8), unless the vote floor accounts for it.
        if (message.Commit > State.Log.Last.Index && message.Commit > State.Floor.Id.Index)
        {
            State.HasLostEntries = true;
            throw new CorruptDataException(
                $"The leader of term {State.Term} reports that this replica has acknowledged all entries up to {message.Commit}, but the "
                + $"local log ends at {State.Log.Last}: acknowledged entries are missing.");
        }

        State.CommitTo(LogIndex.Min(message.Commit, Verified));
        _announced = LogIndex.Max(_announced, message.Announced);

        // Round zero is only a commit notification and needs no response.
        if (message.Round != 0)
        {
            State.Send(from, new HeartbeatResponse(message.Session, message.Round, Verified, PromisedTicks, State.AnnouncedVersion)
            {
                MayWait = message.MayWait,
                MaySleep = State.Options.SleepAfter > TimeSpan.Zero,
                IsDiverged = State.Divergence.IsDiverged,
                WantedSnapshot = State.Divergence.WantedSnapshot,
                RepairIncarnation = State.Floor.RepairIncarnation,
            });
        }

        // A follower whose log is longer or shorter than the leader's commit index stays active, and eventually wakes the leader.
        if (message.Sleep && message.Commit == State.Log.Last.Index && (State.Commit == message.Commit || State.Kind == MemberKind.Witness))
            (_quiescedSince, _deadline) = (State.Now.Monotonic, TimeSpan.MaxValue);
        return this;
    }

    protected override Role OnAppendEntries(Identity from, AppendEntries message)
    {
        if (!LogMatching.IsWellFormed(message.Previous, message.Entries.Span, State.Term))
        {
            State.Dropped++;
            return this;
        }

        OnLeaderMessage(from, message.Session);
        HistoryRule.CheckAppend(State, message);
        var previous = message.Previous;
        var entries = message.Entries;
        if (previous.Index < State.Commit)
        {
            // Committed entries match in every leader's log (§3.6.3). They may even be compacted here.
            var known = (int)Math.Min(entries.Length, State.Commit.Value - previous.Index.Value);
            entries = entries[known..];
            previous = new EntryId(
                State.Commit,
                State.Log.TermAt(State.Commit) ?? throw new InvariantException($"Commit index {State.Commit} is not in the log."));
        }

        if (!State.Log.Contains(previous))
        {
            var refusal = new AppendResponse(message.Session, false, message.Previous.Index, LogMatching.Hint(State.Log, message.Previous));
            if (!IsFull)
                State.Send(from, refusal with { RepairIncarnation = State.Floor.RepairIncarnation });
            else
                State.Compaction.FreeLogSpace();
            return this;
        }

        var hasAppended = MergeEntries(previous, entries.Span);
        State.CommitTo(LogIndex.Min(message.Commit, _verified));

        // New entries are acknowledged once they are durable. An append without new entries is a probe and is answered immediately.
        if (hasAppended)
            AcknowledgeNewEntries();
        else if (!IsFull)
            Acknowledge(from);
        return this;
    }

    protected override Role OnInstallSnapshot(Identity from, InstallSnapshot message)
    {
        if (message.Meta.Group != State.Group)
        {
            State.Dropped++;
            return this;
        }

        OnLeaderMessage(from, message.Session);
        switch (SnapshotInstallation.OnOffer(State, from, message.Meta))
        {
            case SnapshotInstallation.OfferResult.Awaited:
                State.Send(from, new InstallSnapshotResponse(message.Session, message.Meta.Transfer, false, Acknowledgeable));
                break;
            case SnapshotInstallation.OfferResult.Covered:
                State.Send(
                    from, new InstallSnapshotResponse(
                        message.Session, message.Meta.Transfer, Acknowledgeable >= message.Meta.Id.Index, Acknowledgeable));
                break;
            default:
                throw new InvariantException("The result of a snapshot offer has no handler.");
        }

        return this;
    }

    protected override Role OnReadIndexResponse(Identity from, ReadIndexResponse message)
    {
        if (from != State.Leader)
            return this;

        if (message.Confirmed)
        {
            // The read index is a committed entry of this term, so it can be applied without waiting for another commit notification.
            HistoryRule.Check(State, new EntryFingerprint(new EntryId(message.Index, State.Term), 0));
            State.CommitTo(LogIndex.Min(message.Index, Verified));
        }

        _reads.OnResponse(message);
        return this;
    }

    /// <summary>
    /// True if the log exceeds its size limit and a snapshot can free space. The follower then accepts no entries and does not respond to
    /// appends, because any response would make the leader send a full window of entries, only to be refused again. A snapshot
    /// that needs later entries lifts the limit, or it would never free anything.
    /// </summary>
    private bool IsFull => State.Snapshots.IsLogFull && State.Snapshots.HasUnsavedEntries && !State.Snapshots.AwaitsEntries;

    /// <summary>The highest index that may be acknowledged: verified against this leader, and durable (§10.2.1).</summary>
    private LogIndex Acknowledgeable => LogIndex.Min(Verified, State.Storage.Durable);

    /// <summary>
    /// The time for which the vote is withheld from now on. Zero while the lease parameters are not locally durable, because a restart
    /// would lose them (§6.4.1).
    /// </summary>
    private long PromisedTicks =>
        State.Lease is { } lease && State.Configurations.LatestIndex <= State.Storage.Durable ? lease.Duration.Ticks : 0;

    /// <summary>Makes the log match the leader's (§3.5). Returns true if entries were appended.</summary>
    private bool MergeEntries(EntryId previous, ReadOnlySpan<Entry> entries)
    {
        var held = LogMatching.CountContained(State.Log, entries, out var isCorrupt);
        if (isCorrupt)
            throw new InvariantException(
                $"Entry {entries[held].Id} from the leader differs from the local entry with the same index and term.");

        var fresh = entries[held..];
        if (!fresh.IsEmpty && fresh[0].Index <= State.Log.Last.Index)
        {
            if (fresh[0].Index <= _verified)
                throw new InvariantException($"The leader of term {State.Term} has changed entry {fresh[0].Id} of its own log.");
            State.Truncate(fresh[0].Index);
        }

        if (IsFull)
        {
            State.Compaction.FreeLogSpace();
            fresh = default;
        }

        foreach (var entry in fresh)
            State.Append(entry);
        _verified = LogIndex.Max(_verified, new LogIndex(previous.Index.Value + held + fresh.Length));
        return !fresh.IsEmpty;
    }

    private void OnLeaderMessage(Identity leader, long session)
    {
        State.OnLeaderContact(leader);
        if (session > _session)
        {
            _session = session;
            _acknowledged = LogIndex.Zero;
        }

        ResetElectionTimer();
    }

    private void Acknowledge(Identity leader)
    {
        _acknowledged = Acknowledgeable;
        State.Send(leader, new AppendResponse(_session, true, Acknowledgeable, EntryId.Zero));
    }

    private void AcknowledgeNewEntries()
    {
        if (State.Leader != Identity.None && Acknowledgeable > _acknowledged)
            Acknowledge(State.Leader);
    }

    private void CampaignIn(TimeSpan wait)
    {
        if (State.Now.Monotonic + wait < _deadline)
            _deadline = State.Now.Monotonic + wait;
    }

    private void ResetElectionTimer()
    {
        _quiescedSince = null;
        _deadline = State.Now.Monotonic + Campaign.Timeout(State);
    }

    /// <summary>
    /// Adds the quiesced period to cluster time: as far as is known, the leader kept its leadership during that period (§6.3).
    /// </summary>
    private void AccountForQuiescence()
    {
        if (_quiescedSince is { } since)
            State.AdvanceClusterTime(State.Now.Monotonic - since);
        _quiescedSince = null;
    }
}
