using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Raft;

/// <summary>
/// The limits and timeouts of a replica. Everything that can grow has a limit. Durations are <see cref="TimeSpan"/>s; all other options
/// have their unit in their name. The defaults suit a local network and disks that flush within milliseconds.
/// </summary>
public sealed record RaftOptions
{
    /// <summary>The seed of all random values in the replica.</summary>
    public ulong Seed { get; init; }

    /// <summary>
    /// The minimum election timeout (§3.4). It is also the duration of leader stickiness after a message from the leader (§4.2.3), and the
    /// time for which a leader may be out of contact with a quorum (§6.2).
    /// </summary>
    public TimeSpan ElectionTimeoutMin { get; init; } = TimeSpan.FromMilliseconds(1000);

    /// <summary>The exclusive upper bound of the election timeout.</summary>
    public TimeSpan ElectionTimeoutMax { get; init; } = TimeSpan.FromMilliseconds(2000);

    /// <summary>
    /// The extra wait before a member campaigns, for each priority level that it is below the highest in the configuration.
    /// </summary>
    public TimeSpan PriorityDelay { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>The interval between the leader's heartbeats.</summary>
    public TimeSpan HeartbeatInterval { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// The time for which a leader waits for an append that can carry the new commit index to a follower, before it sends a separate commit
    /// notification. Followers apply entries up to that much later; callers do not wait for it. Zero sends the notification immediately.
    /// </summary>
    public TimeSpan CommitNewsDelay { get; init; }

    /// <summary>
    /// The longest time for which an append that is not full waits for the follower to acknowledge the previous one, so that later entries
    /// share it. Nothing is held for a follower that has never acknowledged within this time. Zero sends every append immediately.
    /// </summary>
    public TimeSpan MaxAppendHold { get; init; }

    /// <summary>
    /// The interval between appends that are not full to a voter that the quorum does not need. That voter lags by up to this time, and
    /// commands wait for up to this time when a needed follower fails. Zero treats all followers alike.
    /// </summary>
    public TimeSpan SpareFollowerDelay { get; init; }

    /// <summary>
    /// The idle time after which a group quiesces: the leader sends no heartbeats and the followers expect none, until any member gets a
    /// request or the host reports that the leader is lost. With zero, this member never quiesces, and neither does its group. With any
    /// other value, a group that has never had a request quiesces as soon as all members have its log.
    /// </summary>
    public TimeSpan SleepAfter { get; init; }

    /// <summary>The time after which a leadership transfer is abandoned (§3.10).</summary>
    public TimeSpan LeadershipTransferTimeout { get; init; } = TimeSpan.FromMilliseconds(2000);

    /// <summary>The time without a response from the follower after which a snapshot transfer is abandoned.</summary>
    public TimeSpan SnapshotTransferTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The maximum time for which a read waits for its confirmation.</summary>
    public TimeSpan ReadTimeout { get; init; } = TimeSpan.FromMilliseconds(2000);

    /// <summary>The maximum size of a command.</summary>
    public int MaxCommandBytes { get; init; } = 1 << 20;

    /// <summary>The maximum number of entries in one append.</summary>
    public int MaxAppendEntries { get; init; } = 256;

    /// <summary>The maximum size of one append, unless a single entry is larger.</summary>
    public int MaxAppendBytes { get; init; } = 64 * 1024;

    /// <summary>The maximum number of entries in flight to one follower.</summary>
    public int MaxInflightEntries { get; init; } = 4096;

    /// <summary>The maximum number of bytes in flight to one follower, unless a single append is larger.</summary>
    public int MaxInflightBytes { get; init; } = 4 << 20;

    /// <summary>The maximum number of appends in flight to one follower.</summary>
    public int MaxInflightAppends { get; init; } = 64;

    /// <summary>The maximum number of entries in one journal record.</summary>
    public int MaxRecordEntries { get; init; } = 4096;

    /// <summary>The maximum size of one journal record, unless a single entry is larger.</summary>
    public int MaxRecordBytes { get; init; } = 1 << 20;

    /// <summary>The maximum number of uncommitted entries on a leader. Further commands are refused.</summary>
    public int MaxUncommittedEntries { get; init; } = 65_536;

    /// <summary>The maximum total size of the uncommitted entries on a leader.</summary>
    public long MaxUncommittedBytes { get; init; } = 64L << 20;

    /// <summary>The maximum size of the log in memory. Further commands are refused until a snapshot has freed space.</summary>
    public long MaxLogBytes { get; init; } = 256L << 20;

    /// <summary>A snapshot is taken when the log after the last snapshot has this many bytes.</summary>
    public long SnapshotAfterBytes { get; init; } = 64L << 20;

    /// <summary>A snapshot is taken when the log after the last snapshot has this many entries.</summary>
    public long SnapshotAfterEntries { get; init; } = 1_000_000;

    /// <summary>The number of entries before a snapshot that stay in memory for followers that lag slightly.</summary>
    public int TrailingEntries { get; init; } = 4096;

    /// <summary>The maximum total size of the <see cref="TrailingEntries"/>.</summary>
    public long TrailingBytes { get; init; } = 64L << 20;

    /// <summary>The maximum number of entries that are issued to the state machine but not yet applied.</summary>
    public int MaxApplyingEntries { get; init; } = 8192;

    /// <summary>The maximum number of reads that wait for confirmation. Each request from a follower counts as one.</summary>
    public int MaxPendingReads { get; init; } = 65_536;

    /// <summary>
    /// The maximum number of messages that are held until the record they depend on is durable. Beyond it, the oldest are dropped. Must be
    /// at least 32, so that a candidate's requests to all members fit. If the same request were dropped in every election, the group might
    /// never elect a leader.
    /// </summary>
    public int MaxHeldMessages { get; init; } = 256;

    /// <summary>The maximum number of voting witnesses in each half of a configuration.</summary>
    public int MaxWitnesses { get; init; } = 1;

    /// <summary>Throws <see cref="ArgumentException"/>, naming the option, when a limit is out of its range.</summary>
    public void Validate()
    {
        Require(HeartbeatInterval > TimeSpan.Zero, nameof(HeartbeatInterval), "must be positive");
        Require(ElectionTimeoutMin >= 2 * HeartbeatInterval, nameof(ElectionTimeoutMin), "must be at least two heartbeat intervals");
        Require(ElectionTimeoutMax > ElectionTimeoutMin, nameof(ElectionTimeoutMax), "must exceed ElectionTimeoutMin");
        Require(PriorityDelay >= TimeSpan.Zero, nameof(PriorityDelay), "must not be negative");
        Require(CommitNewsDelay >= TimeSpan.Zero, nameof(CommitNewsDelay), "must not be negative");
        Require(MaxAppendHold >= TimeSpan.Zero, nameof(MaxAppendHold), "must not be negative");
        Require(SpareFollowerDelay >= TimeSpan.Zero, nameof(SpareFollowerDelay), "must not be negative");
        Require(SleepAfter >= TimeSpan.Zero, nameof(SleepAfter), "must not be negative");
        Require(LeadershipTransferTimeout > TimeSpan.Zero, nameof(LeadershipTransferTimeout), "must be positive");
        Require(SnapshotTransferTimeout > TimeSpan.Zero, nameof(SnapshotTransferTimeout), "must be positive");
        Require(ReadTimeout > TimeSpan.Zero, nameof(ReadTimeout), "must be positive");
        RequirePositive(MaxCommandBytes, nameof(MaxCommandBytes));
        RequirePositive(MaxAppendEntries, nameof(MaxAppendEntries));
        RequirePositive(MaxAppendBytes, nameof(MaxAppendBytes));
        RequirePositive(MaxInflightEntries, nameof(MaxInflightEntries));
        RequirePositive(MaxInflightBytes, nameof(MaxInflightBytes));
        RequirePositive(MaxInflightAppends, nameof(MaxInflightAppends));
        RequirePositive(MaxRecordEntries, nameof(MaxRecordEntries));
        RequirePositive(MaxRecordBytes, nameof(MaxRecordBytes));
        RequirePositive(MaxUncommittedEntries, nameof(MaxUncommittedEntries));
        RequirePositive(MaxUncommittedBytes, nameof(MaxUncommittedBytes));
        RequirePositive(MaxLogBytes, nameof(MaxLogBytes));
        RequirePositive(SnapshotAfterBytes, nameof(SnapshotAfterBytes));
        RequirePositive(SnapshotAfterEntries, nameof(SnapshotAfterEntries));
        Require(SnapshotAfterBytes <= MaxLogBytes, nameof(SnapshotAfterBytes), "must not exceed MaxLogBytes");
        Require(TrailingEntries >= 0, nameof(TrailingEntries), "must not be negative");
        Require(TrailingBytes >= 0, nameof(TrailingBytes), "must not be negative");
        RequirePositive(MaxApplyingEntries, nameof(MaxApplyingEntries));
        RequirePositive(MaxPendingReads, nameof(MaxPendingReads));
        Require(MaxHeldMessages >= Configuration.MaxMembers, nameof(MaxHeldMessages), $"must be at least {Configuration.MaxMembers}");
        Require(MaxWitnesses is >= 0 and < Configuration.MaxVoters, nameof(MaxWitnesses), "must be between 0 and 6");
    }

    private static void RequirePositive(long value, string option) => Require(value > 0, option, "must be positive");

    private static void Require(bool condition, string option, string rule)
    {
        if (!condition)
            throw new ArgumentException($"{option} {rule}.", option);
    }
}
