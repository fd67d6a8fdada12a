using Akka.Event;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Protocol.Messages;

/// <summary>The steps of a recovery.</summary>
internal enum RecoveryStep : byte
{
    /// <summary>Changes nothing.</summary>
    Inspect = 0,

    /// <summary>Stops the replica durably, so that its log no longer changes.</summary>
    Fence = 1,

    /// <summary>Makes a fenced replica found the successor from its log.</summary>
    Found = 2,

    /// <summary>Tells a fenced replica that the successor exists without it.</summary>
    Supersede = 3,

    /// <summary>For a switch-over: makes the leader change the group's members to those of the request. No successor is founded.</summary>
    Move = 4,

    /// <summary>Makes a superseded or corrupt replica give up its log for the successor.</summary>
    Discard = 5,
}

/// <summary>
/// Asks a replica to start a step of a recovery unless it has done so. The replica always answers at once with a
/// <see cref="SurvivorReport"/>, and the sender repeats the request until a report shows that the step is complete.
/// </summary>
internal sealed record RecoveryRequest(string GroupName, RecoveryStep Step) : ISmrMessage, IDeadLetterSuppression
{
    /// <summary>The successor's id.</summary>
    public GroupId Successor { get; init; }

    /// <inheritdoc cref="RecoveryFence.Round" />
    public ulong Round { get; init; }

    /// <summary>The successor's configuration, or the target of a move.</summary>
    public Raft.Membership.Configuration? Configuration { get; init; }

    /// <summary>For a promotion, the last entry that the successor keeps; null to keep the whole log.</summary>
    public EntryId? UpTo { get; init; }

    /// <inheritdoc cref="RecoveryOptions.Revision" />
    public long Revision { get; init; }

    /// <summary>True if other members of the successor may have published events that the founder lacks.</summary>
    public bool KeepsMissingEvents { get; init; }

    /// <summary>Identifies one call, so that the founder repeats a failed attempt only when the operator repeats the call.</summary>
    public ulong Attempt { get; init; }

    /// <summary>The sender, if it is a replica of <see cref="Successor"/> that waits for data to replace its corrupt storage.</summary>
    public Member? Repairing { get; init; }

    /// <summary>The storage id in whose place the leader is to put <see cref="Repairing"/>; the default for none.</summary>
    public StorageId Replaces { get; init; }

    /// <summary>True to request <see cref="SurvivorReport.Ancestry"/>.</summary>
    public bool WantsAncestry { get; init; }
}

/// <summary>The stages of a replica that matter to a recovery.</summary>
internal enum SurvivorStage : byte
{
    /// <summary>It is reading or changing its storage, and cannot tell yet what it holds.</summary>
    Starting = 0,

    /// <summary>Its storage is empty, and it is looking for its group.</summary>
    Bootstrapping = 1,

    /// <summary>It takes part in its group.</summary>
    Running = 2,

    /// <summary>It has stopped for a fault that leaves its log readable.</summary>
    Stopped = 3,

    /// <summary>Its <see cref="RecoveryFence"/> is durable.</summary>
    Fenced = 4,

    /// <summary>It is fenced, and is building the successor's state.</summary>
    Founding = 5,

    /// <summary>It is fenced, and could not build the successor's state.</summary>
    FoundingFailed = 6,

    /// <summary>It cannot read its storage, or cannot reach the other members.</summary>
    Unusable = 7,
}

/// <summary>The answer to a <see cref="RecoveryRequest"/>.</summary>
/// <param name="Self">The replica's name, address and kind. The storage id is zero while it is unknown.</param>
/// <param name="Stage">What the replica is doing.</param>
internal sealed record SurvivorReport(Member Self, SurvivorStage Stage) : ISmrMessage
{
    /// <summary>The group that its storage belongs to; the default for none.</summary>
    public GroupId Group { get; init; }

    public RecoveryFence RecoveryFence { get; init; }

    /// <summary>The last entry of its log.</summary>
    public EntryId Last { get; init; }

    /// <summary>The wall-clock time of that entry; zero if only a snapshot covers it.</summary>
    public long LastUtcTicks { get; init; }

    public long CommitIndex { get; init; }

    /// <summary>The last entry that it knows to be committed, applied or not; the default if it is fenced.</summary>
    public EntryFingerprint LastCommitted { get; init; }

    /// <summary>The terms of its log, if it reports <see cref="LastCommitted"/>.</summary>
    public LogLineage Lineage { get; init; } = LogLineage.Unknown;

    /// <summary>The last configuration in its log, committed or not; null if it has none.</summary>
    public Raft.Membership.Configuration? Configuration { get; init; }

    public long MissingEvents { get; init; }

    /// <summary>The indexes that the group's last restore or recovery skipped, once the state machine has reported them.</summary>
    public RestoreIndexGap Gap { get; init; }

    /// <summary>The forks of a running replica, if they were requested.</summary>
    public LogAncestry? Ancestry { get; init; }

    public string? Fault { get; init; }

    public bool IsLeader { get; init; }

    /// <summary>The feature level of the replica's release; zero before version 1.3.0.</summary>
    public int SupportedLevel { get; init; } = FeatureLevels.Newest;

    /// <summary>True if the replica's release is before <see cref="FeatureLevels.Previous"/>.</summary>
    public bool IsOutdated => SupportedLevel < FeatureLevels.Previous;

    /// <summary>The feature level that a reader of its log needs; zero or too low if it is unknown.</summary>
    public int LoggedLevel { get; init; }

    /// <summary>The highest epoch for which a rejoin has let either site discard its logs.</summary>
    public long DiscardEpoch { get; init; }

    /// <inheritdoc cref="Raft.RaftReplica.VoteFloor" />
    public EntryId VoteFloor { get; init; }

    /// <summary>True if the replica runs, and has an intact log and state from which another can be repaired.</summary>
    public bool CanRepair { get; init; }

    /// <inheritdoc cref="StoredRecord.MayBeClone" />
    public bool MayBeClone { get; init; }

    /// <summary>True if the replica holds any part of a group's log.</summary>
    public bool HasData => Configuration is not null || Last.Index > LogIndex.Zero;
}
