using Akka.Smr.Raft.Leadership;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Roles;

namespace Akka.Smr.Raft;

/// <summary>Read-only view of the replica's state between steps.</summary>
public sealed partial class RaftReplica
{
    /// <summary>The member and its storage id.</summary>
    public Identity Self => _state.Self;

    /// <summary>The group.</summary>
    public GroupId Group => _state.Group;

    /// <summary>Full member or witness.</summary>
    public MemberKind Kind => _state.Kind;

    /// <summary>The current role.</summary>
    public RoleKind Role => _isHalted ? RoleKind.Halted : _role?.Kind ?? RoleKind.Follower;

    /// <summary>
    /// True if the replica is quiesced: it sends no messages and expects none until the group gets a request. See
    /// <see cref="RaftOptions.SleepAfter"/>.
    /// </summary>
    public bool IsAsleep => !_isHalted && _role is { IsQuiesced: true };

    /// <summary>The current term.</summary>
    public Term Term => _state.Term;

    /// <summary>The leader of the current term, if known.</summary>
    public Identity Leader => _state.Leader;

    /// <summary>The highest index that is known to be committed.</summary>
    public LogIndex CommitIndex => _state.Commit;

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

    /// <summary>The active configuration, or null for a member that has not joined a group yet.</summary>
    public Configuration? Configuration => _state.Configurations.Latest;

    /// <summary>
    /// On the leader: the newest entry version that all members can read, or null if a member has not reported its version in this term and
    /// the log does not reveal it either (<c>tests/HAZARDS.md</c>, 60). Null in other roles.
    /// </summary>
    public int? CommonVersion => _role is Leader leader ? VersionRule.CommonVersion(_state, leader.Followers) : null;

    /// <summary>The newest entry version that this replica knows to have been in its log.</summary>
    public int VersionSeen => _state.VersionSeen;

    /// <summary>True if a member has last reported an earlier entry version to this leader, even if that member is down now.</summary>
    public bool HasMemberBefore(int version)
    {
        if (_role is not Leader leader)
            return false;
        foreach (var follower in leader.Followers.All)
        {
            if (follower.SupportedVersion > 0 && follower.SupportedVersion < version)
                return true;
        }

        return false;
    }

    /// <summary>The number of messages that were dropped because they were misaddressed or invalid.</summary>
    public long DroppedMessages => _state.Dropped;

    /// <summary>The full state, for checkers, which must not modify it.</summary>
    internal RaftState State => _state;

    /// <summary>The object of the current role, for checkers.</summary>
    internal Role? CurrentRole => _role;

    /// <summary>The time at which the replica's timer is due, or null.</summary>
    internal TimeSpan? Deadline => _isHalted || _role is null ? null : _role.Deadline;

    /// <summary>
    /// On the leader: the newest entry version that a member has reported it can read. Zero if the member has not responded in this term,
    /// or not within an election timeout.
    /// </summary>
    public int VersionReadBy(Identity member) =>
        (_role as Leader)?.Followers.Find(member) is { } follower
            && follower.ContactAt + _state.Options.ElectionTimeoutMin > _state.Now.Monotonic
            ? follower.SupportedVersion
            : 0;

    /// <summary>
    /// On the leader: true unless the member has been silent, or has owed an acknowledgement, for an election timeout. False
    /// in other roles.
    /// </summary>
    public bool IsLive(Identity member) =>
        (_role as Leader)?.Followers.Find(member) is { } follower && LiveMajorityRule.IsLive(_state, follower);

    /// <summary>On the leader: the highest index that another member has acknowledged in this term. Zero in other roles.</summary>
    public LogIndex MatchOf(Identity member) => (_role as Leader)?.Followers.Find(member)?.Match ?? LogIndex.Zero;

    /// <summary>
    /// Returns the replicated time (§6.3): the current value on the leader, and the last known value in other roles. It pauses while there
    /// is no leader, and resumes from the last log entry after all members were restarted.
    /// </summary>
    public TimeSpan ClusterTimeAt(Instant now) => new((_role as Leader)?.ClusterTimeAt(now) ?? _state.ClusterTime);

    /// <summary>Returns the retained entries between two indexes, inclusive, but no more than <paramref name="maxEntries"/>.</summary>
    public ReadOnlyMemory<Entry> Read(LogIndex from, LogIndex to, int maxEntries)
    {
        var first = LogIndex.Max(from, LogBase.Index.Next);
        var last = LogIndex.Min(to, LastEntry.Index);
        return first > last || maxEntries <= 0 ? default : _state.Log.Slice(first, last, maxEntries, long.MaxValue);
    }
}
