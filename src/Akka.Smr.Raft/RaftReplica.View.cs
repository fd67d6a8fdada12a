using Akka.Smr.Raft.Leadership;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Roles;

namespace Akka.Smr.Raft;

/// <summary>What can be seen of a replica between its steps.</summary>
public sealed partial class RaftReplica
{
    /// <summary>The member and its disk.</summary>
    public Identity Self => _state.Self;

    /// <summary>The group.</summary>
    public GroupId Group => _state.Group;

    /// <summary>Whether it keeps data.</summary>
    public MemberKind Kind => _state.Kind;

    /// <summary>The present role.</summary>
    public RoleKind Role => _isHalted ? RoleKind.Halted : _role?.Kind ?? RoleKind.Follower;

    /// <summary>Whether it speaks to nobody, and awaits no word, until somebody wants something of the group. See <see cref="RaftOptions.SleepAfter"/>.</summary>
    public bool IsAsleep => !_isHalted && _role is { IsAsleep: true };

    /// <summary>The current term.</summary>
    public Term Term => _state.Term;

    /// <summary>Who leads it, as far as is known.</summary>
    public Identity Leader => _state.Leader;

    /// <summary>What is known to be committed.</summary>
    public LogIndex CommitIndex => _state.Commit;

    /// <summary>The end of the log.</summary>
    public EntryId LastEntry => _state.Log.Last;

    /// <summary>The entry before the first one that is still held.</summary>
    public EntryId LogBase => _state.Log.Base;

    /// <summary>The size of the entries that are still held.</summary>
    public long LogBytes => _state.Log.Bytes;

    /// <summary>What the state machine has applied, as far as the host has said.</summary>
    public LogIndex AppliedIndex => _state.Applied;

    /// <summary>The last entry that a durable snapshot covers.</summary>
    public EntryId SnapshotId => _state.Snapshot?.Id ?? EntryId.Zero;

    /// <summary>That snapshot's size; zero without one.</summary>
    public long SnapshotBytes => _state.Snapshot?.Length ?? 0;

    /// <summary>The configuration in force, or null for a member that knows no group yet.</summary>
    public Configuration? Configuration => _state.Configurations.Latest;

    /// <summary>
    /// While it leads: the newest version of entries that all members read, or null while one of them has not said so in this term and
    /// the log does not tell it either (hazard 60). Null in any other role.
    /// </summary>
    public int? CommonVersion => _role is Leader leader ? VersionRule.Common(_state, leader.Followers) : null;

    /// <summary>Messages dropped because they were not for this replica, or made no sense.</summary>
    public long DroppedMessages => _state.Dropped;

    /// <summary>Everything else, for checkers; they read and never write.</summary>
    internal RaftState State => _state;

    /// <summary>The present role's object, for checkers.</summary>
    internal Role? CurrentRole => _role;

    /// <summary>When the replica wants to be woken, or null.</summary>
    internal TimeSpan? Deadline => _isHalted || _role is null ? null : _role.Deadline;

    /// <summary>
    /// While it leads: the newest version of entries that a member has said it reads; zero for one that has not been heard in this term,
    /// or not for an election timeout.
    /// </summary>
    public int VersionReadBy(Identity member) =>
        (_role as Leader)?.Followers.Find(member) is { } follower && follower.ContactAt + _state.Options.ElectionTimeoutMin > _state.Now.Monotonic
            ? follower.SupportedVersion
            : 0;

    /// <summary>
    /// On the leader: true unless the member has been silent, or has owed an acknowledgement, for an election timeout. False
    /// in other roles.
    /// </summary>
    public bool IsLive(Identity member) =>
        (_role as Leader)?.Followers.Find(member) is { } follower && LiveMajorityRule.IsLive(_state, follower);

    /// <summary>
    /// Replicated time (§6.3): while it leads, as of now; in any other role, as it was last heard. It stands still while nobody leads, and
    /// resumes at the end of the log when all members were restarted.
    /// </summary>
    public TimeSpan ClusterTimeAt(Instant now) => new((_role as Leader)?.ClusterTimeAt(now) ?? _state.ClusterTime);

    /// <summary>The entries from one index to another, as far as they are held in one piece, and not more than a number of them.</summary>
    public ReadOnlyMemory<Entry> Read(LogIndex from, LogIndex to, int maxEntries)
    {
        var first = LogIndex.Max(from, LogBase.Index.Next);
        var last = LogIndex.Min(to, LastEntry.Index);
        return first > last || maxEntries <= 0 ? default : _state.Log.Slice(first, last, maxEntries, long.MaxValue);
    }
}
