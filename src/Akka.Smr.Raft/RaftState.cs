using Akka.Smr.Raft.Election;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Raft.Storage;

namespace Akka.Smr.Raft;

/// <summary>
/// The state that a member has in every role (§3.4, figure 3.1). Role-specific state lives in the role object and is discarded with it. The
/// operations here are those that keep several fields consistent.
/// </summary>
internal sealed class RaftState
{
    private (Term Term, Configuration? Configuration, CampaignOrder Turn) _order;
    private LogIndex _copied;

    // Kept in memory only. After a restart of all members, cluster time resumes from the last log entry.
    private long _reportedClusterTime;

    // The term of the leader that reported that time. The next leader's clock lags it by the time during which there was no leader.
    private Term _reportedInTerm;

    public RaftState(Identity self, GroupId group, MemberKind kind, RecoveredState recovered, RaftOptions options)
    {
        Self = self;
        Group = group;
        Kind = kind;
        Options = options;
        Effects = new EffectBuffer();
        Outbox = new Outbox(options.MaxHeldMessages, Effects);
        Hard = recovered.HardState;
        Snapshot = recovered.Snapshot;

        var start = recovered.Snapshot?.Id ?? EntryId.Zero;
        Log = new RaftLog(start, recovered.Snapshot?.Lineage);
        Configurations = new ConfigurationHistory(
            recovered.Snapshot?.Configuration, recovered.Snapshot?.ConfigurationIndex ?? LogIndex.Zero);
        foreach (var entry in recovered.Entries)
            Append(entry);
        Storage = new RecordWriter(recovered.LastRecord, Log.Last.Index, options.MaxRecordEntries, options.MaxRecordBytes);
        Commit = start.Index;
        Copied = recovered.Committed;
        Machine = new MachineProgress(this, start.Index);
        Snapshots = new SnapshotSchedule(this);
        Compaction = new LogCompaction(this, recovered.Snapshot?.ClusterTimeTicks ?? 0);
        Divergence = new Divergence(this);
        Floor = new VoteFloor(this, recovered.Promises ?? default);
    }

    /// <summary>The member and its storage id.</summary>
    public Identity Self { get; }

    public GroupId Group { get; }

    public MemberKind Kind { get; }

    public RaftOptions Options { get; }

    public EffectBuffer Effects { get; private set; }

    public Outbox Outbox { get; private set; }

    /// <summary>Term and vote. Invariant: the term never decreases, and a vote never changes within its term.</summary>
    public HardState Hard { get; private set; }

    public RaftLog Log { get; private set; }

    public RecordWriter Storage { get; private set; }

    public ConfigurationHistory Configurations { get; private set; }

    public MachineProgress Machine { get; private set; }

    public SnapshotSchedule Snapshots { get; private set; }

    public LogCompaction Compaction { get; private set; }

    public Divergence Divergence { get; private set; }

    public VoteFloor Floor { get; private set; }

    /// <summary>The time of this step.</summary>
    public Instant Now { get; set; }

    /// <summary>The leader of the current term, or <see cref="Identity.None"/> if unknown.</summary>
    public Identity Leader { get; private set; }

    /// <summary>The highest index known to be committed. Invariant: never decreases and never exceeds the last log index.</summary>
    public LogIndex Commit { get; private set; }

    /// <summary>
    /// The index up to which the log holds committed entries. Unlike the commit index it survives a restart, because records store it.
    /// Invariant: from the commit index to the last log index.
    /// </summary>
    public LogIndex Copied
    {
        get => LogIndex.Max(_copied, Commit);
        set => _copied = LogIndex.Max(_copied, value);
    }

    /// <summary>The entry at <see cref="Copied"/>.</summary>
    public EntryFingerprint LastCommitted => Log.Lineage.FingerprintOf(new EntryId(Copied, Log.TermAt(Copied)!.Value));

    /// <summary>The evidence of a second history while it is being stored, and otherwise null; see <see cref="HaltedReplica"/>.</summary>
    public string? Conflict { get; set; }

    /// <summary>A committed entry up to which a standby may apply its log.</summary>
    public EntryId Released { get; set; }

    /// <summary>The latest snapshot that a durable record refers to, or null for a member that has not joined a group yet.</summary>
    public SnapshotMeta? Snapshot { get; private set; }

    /// <summary>The last index that <see cref="Snapshot"/> covers.</summary>
    public LogIndex SavedUpTo => Snapshot?.Id.Index ?? LogIndex.Zero;

    /// <summary>The snapshot being received, or null.</summary>
    public SnapshotMeta? Staging { get; set; }

    /// <summary>The sender of the snapshot being received.</summary>
    public Identity StagingFrom { get; set; }

    /// <summary>The time of the last message from the leader. Null if there was none, or after a hint that the leader is lost.</summary>
    public TimeSpan? LeaderContactAt { get; private set; }

    /// <summary>
    /// The time of this term's vote. Null if there was none, once the leader has sent a message, or after a hint that the candidate is
    /// lost.
    /// </summary>
    public TimeSpan? VotedAt { get; private set; }

    /// <summary>After a restart with leases enabled, no vote is granted before this time (§6.4.1).</summary>
    public TimeSpan WithholdVotesUntil { get; set; }

    /// <summary>
    /// The number of consecutive election timeouts without a leader. Makes each random timeout differ from the previous one.
    /// </summary>
    public int Attempt { get; set; }

    /// <summary>True while the storage does not respond.</summary>
    public bool IsStalled { get; set; }

    /// <summary>True while the host forbids campaigns; see <see cref="Input.CampaignHeld"/>.</summary>
    public bool IsCampaignHeld { get; set; }

    /// <summary>True if the replica has halted because its log lacks entries that it has acknowledged.</summary>
    public bool HasLostEntries { get; set; }

    /// <summary>The number of this incarnation's first record. No earlier incarnation has sent a message with this number.</summary>
    public long Incarnation { get; set; }

    /// <summary>Counts this incarnation's read index requests, so that a response matches only one request (§6.4).</summary>
    public long ReadContexts { get; set; }

    /// <inheritdoc cref="RaftReplica.AnnouncedVersion" />
    public int AnnouncedVersion { get; set; } = EntryCodec.Version;

    /// <summary>The newest entry version that this replica has had in its log. All members at that time can read it.</summary>
    public int VersionSeen { get; private set; }

    /// <summary>The number of messages that were dropped because they were misaddressed or invalid.</summary>
    public long Dropped { get; set; }

    public Term Term => Hard.Term;

    /// <summary>The quorum of the active configuration, or null if there is none.</summary>
    public Quorum? Quorum => Configurations.Quorum;

    /// <summary>The active lease parameters, or null.</summary>
    public LeaseTerms? Lease => Configurations.Latest?.Lease;

    /// <summary>This member's position in this term's campaign order. Cached, because every message from the leader needs it.</summary>
    public CampaignOrder Order
    {
        get
        {
            if (_order.Turn.Count == 0 || _order.Term != Term || !ReferenceEquals(_order.Configuration, Configurations.Latest))
                _order = (Term, Configurations.Latest, CampaignOrder.Draw(Group, Configurations.Latest, Self, Term));
            return _order.Turn;
        }
    }

    /// <summary>This member's entry in the active configuration.</summary>
    public Member? Own => Configurations.Latest?.Find(Self);

    /// <summary>
    /// The latest replicated time that this replica knows (§6.3): that of the last log entry, or a later one reported by the last leader. A
    /// new leader continues from this value, so that time passes for an idle group across leader changes (<c>tests/HAZARDS.md</c>, 70).
    /// </summary>
    public long ClusterTime =>
        Math.Max(
            _reportedInTerm < Log.Last.Term ? 0 : _reportedClusterTime,
            Log.Count > 0 ? Log[Log.Last.Index].ClusterTimeTicks : Compaction.ClusterTimeAtBase);

    /// <summary>Sends a message in the current term. A leader adds the start of its term; see <see cref="HistoryRule"/>.</summary>
    public void Send(Identity to, Message body)
    {
        var start = Leader == Self && Log.Lineage.Starts is [.., var last] && last.Id.Term == Term ? last : default;
        var isCommitted = start != default && start.Id.Index <= Commit;
        Outbox.Send(new Envelope(Group, Self, to, Term, body) { TermStart = start, IsTermStartCommitted = isCommitted }, Hard, Storage);
    }

    /// <summary>Sends a message with another term. Used for pre-votes, which carry a term that no member has entered yet (§9.6).</summary>
    public void Send(Identity to, Term term, Message body) => Outbox.Send(new Envelope(Group, Self, to, term, body), Hard, Storage);

    /// <summary>Enters a later term, with the given vote or with none.</summary>
    public void EnterTerm(Term term, Identity vote)
    {
        if (term <= Term)
            throw new InvariantException($"Cannot enter term {term}: it is not later than the current term {Term}.");
        Hard = new HardState(term, vote);
        Leader = Identity.None;
        VotedAt = vote == Identity.None ? null : Now.Monotonic;
        Outbox.DiscardHeld();
    }

    /// <summary>Casts the vote of the current term.</summary>
    public void Vote(Identity candidate)
    {
        if (Hard.Vote != Identity.None && Hard.Vote != candidate)
            throw new InvariantException($"Cannot vote again in term {Term}: this member has already voted for {Hard.Vote}.");
        if (Hard.Vote == candidate)
            return;
        Hard = Hard with { Vote = candidate };
        VotedAt = Now.Monotonic;
    }

    /// <summary>Records a message from the leader of the current term.</summary>
    public void OnLeaderContact(Identity leader)
    {
        if (Leader != Identity.None && Leader != leader)
            throw new TwoHistoriesException($"Term {Term} has two leaders, {Leader} and {leader}.");
        Leader = leader;
        LeaderContactAt = Now.Monotonic;
        VotedAt = null;
        Attempt = 0;
    }

    /// <summary>
    /// Records the cluster time reported by the leader of a term, or by this member when it steps down. The value from an earlier term is
    /// discarded. Keeping it would make time jump when this member becomes leader, and sessions would expire before their holders expect
    /// it.
    /// </summary>
    public void ObserveClusterTime(long ticks, Term term)
    {
        if (term > _reportedInTerm)
            (_reportedClusterTime, _reportedInTerm) = (ticks, term);
        else if (term == _reportedInTerm)
            _reportedClusterTime = Math.Max(_reportedClusterTime, ticks);
    }

    /// <summary>Advances cluster time by a period during which the group was quiesced under the last known leader.</summary>
    public void AdvanceClusterTime(TimeSpan time) =>
        ObserveClusterTime(ClusterTime + time.Ticks, _reportedInTerm < Log.Last.Term ? Log.Last.Term : _reportedInTerm);

    /// <summary>Records that this member is the leader of the current term.</summary>
    public void BecomeLeader()
    {
        Leader = Self;
        LeaderContactAt = null;
        VotedAt = null;
        Attempt = 0;
    }

    /// <summary>Marks the leader of the current term as unknown.</summary>
    public void ForgetLeader() => Leader = Identity.None;

    /// <summary>
    /// Ends this member's leader stickiness after it has lost the connection to the leader or to the candidate it voted for. The leader's
    /// next message restores it.
    /// </summary>
    public void EndStickiness()
    {
        LeaderContactAt = null;
        VotedAt = null;
    }

    /// <summary>Appends an entry in memory. A configuration becomes active immediately (§4.1).</summary>
    public void Append(Entry entry)
    {
        Log.Append(entry);
        VersionSeen = Math.Max(VersionSeen, EntryCodec.LevelNeededFor(entry));
        if (entry.Kind != EntryKind.Configuration)
            return;

        var configuration = ConfigurationCodec.TryDecode(entry.Payload.Span)
            ?? throw new CorruptDataException($"Configuration entry {entry.Id} cannot be read.");
        Configurations.Append(entry.Index, configuration);
        Effects.Add(Effect.ConfigurationInForce(configuration, entry.Index));
    }

    /// <summary>Removes the entries that conflict with the leader's log (§3.5), including their configurations (§4.1).</summary>
    public void Truncate(LogIndex from)
    {
        if (from <= Copied)
            throw new InvariantException($"Cannot truncate the log from {from}: it is committed up to {Copied}.");
        Log.TruncateFrom(from);
        Storage.Truncate(from);
        if (Configurations.TruncateFrom(from) && Configurations.Latest is { } configuration)
            Effects.Add(Effect.ConfigurationInForce(configuration, Configurations.LatestIndex));
    }

    /// <summary>Commits up to an index at which this log is known to match the leader's.</summary>
    public void CommitTo(LogIndex index)
    {
        if (index <= Commit)
            return;
        if (index > Log.Last.Index)
            throw new InvariantException($"Cannot commit index {index}: the log ends at {Log.Last}.");
        Commit = index;
    }

    /// <summary>Commits the copied entries that are released. A log that contains the released entry has all earlier ones (§3.5).</summary>
    public void CommitReleased()
    {
        if (Log.Contains(Released))
            Copied = Released.Index;
        CommitTo(LogIndex.Min(Copied, Released.Index));
    }

    /// <summary>Records that entries of this version were in the log before it was compacted.</summary>
    public void OnVersionUsed(int version) => VersionSeen = Math.Max(VersionSeen, version);

    /// <summary>Replaces the log with a snapshot whose last entry it does not contain (§5.3).</summary>
    public void InstallSnapshot(SnapshotMeta meta)
    {
        var committed = Commit;
        Log.Reset(meta.Id, meta.Lineage);
        Configurations.Reset(meta.Configuration, meta.ConfigurationIndex);
        Storage.Replace(meta, committed);
        Commit = meta.Id.Index;
        Snapshots.Abandon();
        Compaction.OnLogReplaced(meta);
        Effects.Add(Effect.ConfigurationInForce(meta.Configuration, meta.ConfigurationIndex));
    }

    /// <summary>
    /// Handles a durable record that refers to a snapshot: the state machine may now install it, and the log may be compacted.
    /// </summary>
    public void OnSnapshotDurable(SnapshotMeta meta)
    {
        Snapshot = meta;
        if (meta.Id.Index > Machine.Issued || Divergence.EndsWith(meta))
        {
            Divergence.End();
            Machine.SkipTo(meta);
        }

        Snapshots.OnDurable(meta.Id.Index);
        Compaction.OnSnapshotDurable();
    }

    public RaftState Clone()
    {
        var clone = (RaftState)MemberwiseClone();
        clone.Effects = new EffectBuffer();
        clone.Outbox = Outbox.Clone(clone.Effects);
        clone.Log = Log.Clone();
        clone.Storage = Storage.Clone();
        clone.Configurations = Configurations.Clone();
        clone.Machine = Machine.Clone(clone);
        clone.Snapshots = Snapshots.Clone(clone);
        clone.Compaction = Compaction.Clone(clone);
        clone.Divergence = Divergence.Clone(clone);
        clone.Floor = Floor.Clone(clone);
        return clone;
    }
}
