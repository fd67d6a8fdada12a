using Akka.Smr.Raft.Leadership;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Roles;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Raft.Storage;

namespace Akka.Smr.Raft;

/// <summary>
/// One member of a Raft group, as a pure, deterministic state machine. All events enter through <see cref="Step"/>, and all actions leave
/// as effects. It has no clock, thread or random source of its own.
/// </summary>
internal sealed class RaftReplica
{
    private readonly RaftState _state;
    private readonly ActiveRole _role;
    private readonly InputProcessor _inputs;

    /// <summary>Creates a replica from its stored state. Its first input must be <see cref="InputKind.Started"/>.</summary>
    /// <param name="self">The member and its storage id.</param>
    /// <param name="group">The group that the member belongs to or is invited to join.</param>
    /// <param name="kind">Full member or witness.</param>
    /// <param name="recovered">The state recovered from storage.</param>
    /// <param name="options">The limits and timeouts.</param>
    /// <exception cref="InvalidDataException">A stored configuration cannot be read.</exception>
    public RaftReplica(Identity self, GroupId group, MemberKind kind, RecoveredState recovered, RaftOptions options)
    {
        ArgumentNullException.ThrowIfNull(recovered);
        ArgumentNullException.ThrowIfNull(options);
        options.Validate();
        try
        {
            _state = new RaftState(self, group, kind, recovered, options);
        }
        catch (CorruptDataException corruption)
        {
            throw new InvalidDataException(corruption.Message, corruption);
        }

        _role = new ActiveRole(_state);
        _inputs = new InputProcessor(_state, _role, new Invariants(), isNew: recovered.LastRecord == 0, recovered.Conflict);
    }

    private RaftReplica(RaftReplica other)
    {
        _state = other._state.Clone();
        _role = other._role.Clone(_state);
        _inputs = other._inputs.Clone(_state, _role);
    }

    /// <summary>The member and its storage id.</summary>
    public Identity Self => _state.Self;

    /// <summary>The group.</summary>
    public GroupId Group => _state.Group;

    /// <summary>Full member or witness.</summary>
    public MemberKind Kind => _state.Kind;

    /// <summary>The current role.</summary>
    public RoleKind Role => _role.Kind;

    /// <summary>
    /// True if the replica is quiesced: it sends no messages and expects none until the group gets a request. See
    /// <see cref="RaftOptions.SleepAfter"/>.
    /// </summary>
    public bool IsAsleep => !_role.IsHalted && CurrentRole is { IsQuiesced: true };

    /// <summary>True while this replica leads, and transfers its leadership.</summary>
    public bool IsTransferring => CurrentRole is Leader { IsTransferring: true };

    /// <summary>The current term.</summary>
    public Term Term => _state.Term;

    /// <summary>The leader of the current term, if known.</summary>
    public Identity Leader => _state.Leader;

    /// <summary>The highest index that is known to be committed.</summary>
    public LogIndex CommitIndex => _state.Commit;

    /// <summary>
    /// On the leader: the highest index that any replica may have applied. After <see cref="Input.AnnouncementWanted"/> it can exceed
    /// <see cref="CommitIndex"/>, and a read then waits until it is committed. In other roles, the commit index.
    /// </summary>
    public LogIndex VisibleIndex => (CurrentRole as Leader)?.Announcements.Visible ?? CommitIndex;

    /// <summary>
    /// True if this replica leads, has uncommitted entries, and has a quorum that can acknowledge them within
    /// <see cref="RaftOptions.MaxAppendHold"/>. The append of a further entry would then wait for that acknowledgement.
    /// </summary>
    public bool ExpectsPromptCommit =>
        CurrentRole is Leader leader && CommitIndex < LastEntry.Index && AppendPacing.HasNearQuorum(_state, leader.Followers);

    /// <summary>The last entry of the log.</summary>
    public EntryId LastEntry => _state.Log.Last;

    /// <summary>The entry before the first retained one.</summary>
    public EntryId LogBase => _state.Log.Base;

    /// <summary>The total size of the retained entries.</summary>
    public long LogBytes => _state.Log.Bytes;

    /// <summary>The highest index that the host has reported as applied.</summary>
    public LogIndex AppliedIndex => _state.Machine.Applied;

    /// <summary>True while the state machine loads a snapshot. After a start, <see cref="AppliedIndex"/> already includes it.</summary>
    public bool IsInstallingSnapshot => _state.Machine.Installing > LogIndex.Zero;

    /// <summary>The last entry that a durable snapshot covers.</summary>
    public EntryId SnapshotId => _state.Snapshot?.Id ?? EntryId.Zero;

    /// <summary>The size of the latest durable snapshot, or zero if there is none.</summary>
    public long SnapshotBytes => _state.Snapshot?.Length ?? 0;

    /// <summary><see cref="RaftOptions.SnapshotAfterBytes"/>, unless <see cref="Input.SnapshotThresholdChanged"/> has raised it.</summary>
    public long SnapshotAfterBytes => _state.Snapshots.AfterBytes;

    /// <summary><see cref="RaftOptions.MaxLogBytes"/>, unless <see cref="Input.SnapshotThresholdChanged"/> has raised it.</summary>
    public long MaxLogBytes => _state.Snapshots.MaxLogBytes;

    /// <summary>True if the host should not delay the next snapshot, because a shutdown, a follower or its memory needs it.</summary>
    public bool IsSnapshotAwaited => _state.Snapshots.IsAwaited;

    /// <summary>
    /// True if the log has grown to twice its share of the memory while a snapshot is in progress. The host should add no commands until
    /// that snapshot ends. The core does not refuse them, because it could split a decision that is larger than the share.
    /// </summary>
    public bool IsSnapshotLagging => _state.Snapshots.IsLagging;

    /// <summary>The active configuration, or null for a member that has not joined a group yet.</summary>
    public Configuration? Configuration => _state.Configurations.Latest;

    /// <summary>The highest feature level that this member agrees to. It reads up to <see cref="EntryCodec.Version"/> regardless.</summary>
    public int AnnouncedVersion { get => _state.AnnouncedVersion; init => _state.AnnouncedVersion = value; }

    /// <summary>The highest entry version or feature level that this replica knows to have been in its log.</summary>
    public int VersionSeen => _state.VersionSeen;

    /// <summary>The number of messages that were dropped because they were misaddressed or invalid.</summary>
    public long DroppedMessages => _state.Dropped;

    /// <summary>The index up to which the log is known to hold committed entries, whether or not they may be applied.</summary>
    public LogIndex CopiedIndex => _state.Copied;

    /// <summary>The index up to which the log is durable.</summary>
    public LogIndex DurableIndex => _state.Storage.Durable;

    /// <summary>The snapshot that is being received, or null.</summary>
    public TransferId? Staging => _state.Staging?.Transfer;

    /// <summary>The lowest index of a snapshot that can replace a diverged state; zero if none is wanted.</summary>
    public LogIndex WantedSnapshot => _state.Divergence.WantedSnapshot;

    /// <summary>The entry at <see cref="CopiedIndex"/>.</summary>
    public EntryFingerprint LastCommitted => _state.LastCommitted;

    /// <summary>The terms of the log, including compacted ones.</summary>
    public LogLineage Lineage => _state.Log.Lineage;

    /// <summary>True from <see cref="Input.Diverged"/> until a snapshot replaces the state.</summary>
    public bool IsDiverged => _state.Divergence.IsDiverged;

    /// <summary>True from a start on a discarded log until the durable log is as up to date as <see cref="VoteFloor"/>.</summary>
    public bool IsRepairing => _state.Floor.IsActive;

    /// <summary>The end of the discarded log while <see cref="IsRepairing"/>; otherwise zero.</summary>
    public EntryId VoteFloor => _state.Floor.Id;

    /// <summary>True if the replica has halted because its log lacks entries that it has acknowledged.</summary>
    public bool HasLostEntries => _state.HasLostEntries;

    /// <summary>The full state, for checkers, which must not modify it.</summary>
    internal RaftState State => _state;

    /// <summary>The object of the current role, for checkers.</summary>
    internal Role? CurrentRole => _role.HasStarted ? _role.Current : null;

    /// <summary>The time at which the replica's timer is due, or null.</summary>
    internal TimeSpan? Deadline => _role.IsHalted ? null : CurrentRole?.Deadline;

    /// <summary>
    /// Processes one input and returns the effects to execute, in order. Time never moves backwards: an earlier value is treated as the
    /// previous one. The effects are valid until the next step.
    /// </summary>
    public ReadOnlySpan<Effect> Step(in Input input, Instant now) => _inputs.Step(input, now);

    /// <summary>
    /// On the leader: the newest entry version that a member has reported it can read. Zero if the member has not responded in this term,
    /// or not within an election timeout.
    /// </summary>
    public int VersionReadBy(Identity member) =>
        (CurrentRole as Leader)?.Followers.Find(member) is { } follower
            && follower.ContactAt + _state.Options.ElectionTimeoutMin > _state.Now.Monotonic
            ? follower.SupportedVersion
            : 0;

    /// <summary>
    /// On the leader: a member's <see cref="AnnouncedVersion"/>, or zero without a recent one. A quiesced leader answers as of the time at
    /// which it quiesced. A proposal wakes it, and then needs new announcements.
    /// </summary>
    public int VersionAnnouncedBy(Identity member) => (CurrentRole as Leader)?.VersionAnnouncedBy(member) ?? 0;

    /// <summary>
    /// On the leader: true unless the member has been silent, or has owed an acknowledgement, for an election timeout. False
    /// in other roles. A quiesced leader answers as of the time at which it quiesced.
    /// </summary>
    public bool IsLive(Identity member) => CurrentRole is Leader leader && leader.IsLive(member);

    /// <summary>True if this replica leads, and <see cref="Input.AnnouncementWanted"/> can have an effect for the member.</summary>
    public bool MayAnnounceTo(Identity member) =>
        CurrentRole is Leader leader && leader.Followers.Find(member) is { } follower && leader.Announcements.MayAnnounceTo(follower);

    /// <summary>On the leader: the highest index that another member has acknowledged in this term. Zero in other roles.</summary>
    public LogIndex MatchOf(Identity member) => (CurrentRole as Leader)?.Followers.Find(member)?.Match ?? LogIndex.Zero;

    /// <summary>
    /// Returns the replicated time (§6.3): the current value on the leader, and the last known value in other roles. It pauses while there
    /// is no leader, and resumes from the last log entry after all members were restarted.
    /// </summary>
    public TimeSpan ClusterTimeAt(Instant now) => new((CurrentRole as Leader)?.ClusterTimeAt(now) ?? _state.ClusterTime);

    /// <summary>Returns the next block of applied entries after an index, for a host that retains them too; or null.</summary>
    public PackedEntries? PackedAfter(LogIndex index) => _state.Log.PackedAfter(index);

    /// <summary>Returns the retained entries between two indexes, inclusive, but no more than <paramref name="maxEntries"/>.</summary>
    public ReadOnlyMemory<Entry> Read(LogIndex from, LogIndex to, int maxEntries)
    {
        var first = LogIndex.Max(from, LogBase.Index.Next);
        var last = LogIndex.Min(to, LastEntry.Index);
        return first > last || maxEntries <= 0 ? default : _state.Log.Slice(first, last, maxEntries, long.MaxValue);
    }

    /// <summary>Returns the id of a retained entry, or of the entry before the first one; null for any other index.</summary>
    public EntryId? IdAt(LogIndex index) => _state.Log.TermAt(index) is { } term ? new EntryId(index, term) : null;

    /// <summary>
    /// Returns the cluster time of the entry that <see cref="IdAt"/> identifies, in ticks. Unlike the entry's hash, a snapshot keeps it.
    /// </summary>
    public long? ClusterTimeTicksAt(LogIndex index) => index == LogBase.Index
        ? _state.Compaction.ClusterTimeAtBase
        : Read(index, index, 1).Span is [var entry] ? entry.ClusterTimeTicks : null;

    /// <summary>Describes how another replica's committed entry contradicts this log. Returns null if it does not.</summary>
    public string? FindConflict(EntryFingerprint committed) => HistoryRule.FindConflict(_state, committed);

    /// <summary>Describes how another replica's snapshot contradicts this log. Returns null if it does not.</summary>
    public string? FindConflict(SnapshotMeta snapshot)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        return HistoryRule.FindConflict(_state, snapshot);
    }

    /// <summary>Returns an independent replica with the same state, from which a model checker can branch.</summary>
    internal RaftReplica Clone() => new(this);

    /// <summary>Writes all state that can affect future protocol behaviour.</summary>
    internal void Encode(IStateWriter writer)
    {
        writer.Write((long)Role);
        StateEncoding.Encode(_state, writer, CurrentRole?.IsSticky ?? false);
        if (!_role.IsHalted)
            CurrentRole?.Encode(writer);
    }
}
