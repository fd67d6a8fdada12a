using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.Runtime.Platforms;

namespace Akka.Smr;

/// <summary>One replica's view of its group at one point in time.</summary>
public sealed record GroupStatus
{
    /// <summary>The group's name.</summary>
    public required string Group { get; init; }

    /// <summary>The member's name.</summary>
    public required string Node { get; init; }

    /// <summary>The member's zone; empty if it has none or its version does not report it.</summary>
    public string Zone { get; init; } = "";

    /// <summary>The member's <see cref="GroupSettings.LeaderZone"/>; empty if it has none or its version does not report it.</summary>
    public string LeaderZone { get; init; } = "";

    /// <summary>For the leader: the reason why its <see cref="LeaderZone"/> cannot take effect; null if there is none.</summary>
    public string? LeaderZoneWarning { get; init; }

    /// <summary>
    /// Names a member whose storage is in use at two addresses, and both addresses; null if there is none. It ends a few seconds after the
    /// node on the copy has stopped.
    /// </summary>
    public string? CopyWarning { get; init; }

    /// <summary>Says why a package's work for the group fails on this node, such as signing a ledger; otherwise null.</summary>
    public string? PackageWarning { get; init; }

    /// <summary>Null unless the node is a validator. Such a node has no remoting, so this is never serialized.</summary>
    internal ExternalHealth? Validators { get; init; }

    /// <summary>
    /// For a shard: describes the parts of transactions that it has lost in a restore or a recovery, until that is accepted; null for none.
    /// </summary>
    public string? PartialTransactions { get; init; }

    /// <summary>
    /// The replica's Raft role, or "Recovering" (reading its storage), "Founding" (bootstrapping), "Standby" (following the other site),
    /// "Resting" (waiting to restart after a fault) or "Stopped".
    /// </summary>
    public required string Role { get; init; }

    /// <summary>The replica's current term.</summary>
    public long Term { get; init; }

    /// <summary>The name of the leader, if the replica knows it.</summary>
    public string? Leader { get; init; }

    /// <summary>True if the replica is quiesced because its group is idle; see <see cref="Raft.RaftOptions.SleepAfter"/>.</summary>
    public bool IsAsleep { get; init; }

    /// <summary>The highest log index that the replica knows to be committed.</summary>
    public long CommitIndex { get; init; }

    /// <summary>The highest log index that its state machine has applied.</summary>
    public long AppliedIndex { get; init; }

    /// <summary>
    /// True while its state machine loads a snapshot, or has yet to apply an entry that is older than <c>raft.election-timeout-max</c>.
    /// False if the member's version does not report it.
    /// </summary>
    public bool IsReplaying { get; init; }

    /// <summary>
    /// For the leader: the names of the members that have been silent, or have owed an acknowledgement, for an election timeout. A quiesced
    /// shard lists those that were so when it quiesced. Empty if its version does not report them. For a follower that is asked for the
    /// group's health: the other voters whose nodes it cannot reach.
    /// </summary>
    public IReadOnlyList<string> UnreachableMembers { get; init; } = [];

    /// <summary>True while a follower cannot tell yet whether it reaches all other voters.</summary>
    internal bool IsCheckingLinks { get; init; }

    /// <summary>
    /// For the leader: the names of the members that have not acknowledged an entry that is older than <c>raft.election-timeout-max</c>.
    /// Witnesses are not listed. Empty if its version does not report them.
    /// </summary>
    public IReadOnlyList<string> LaggingMembers { get; init; } = [];

    /// <summary>The index of the last entry in its log.</summary>
    public long LastLogIndex { get; init; }

    /// <summary>The index of the first entry that it retains.</summary>
    public long FirstLogIndex { get; init; }

    /// <summary>The size of the retained entries, in bytes. Also 0 if the member's version does not report it.</summary>
    public long LogBytes { get; init; }

    /// <summary>The index of the last entry that its snapshot covers.</summary>
    public long SnapshotIndex { get; init; }

    /// <summary>The size of its snapshot, in bytes; 0 if it has none or its version does not report it.</summary>
    public long SnapshotBytes { get; init; }

    /// <summary>The members in the current configuration.</summary>
    public required IReadOnlyList<GroupMember> Members { get; init; }

    /// <summary>
    /// The target membership while a change is in progress; otherwise empty. A member that is being added appears here with its final kind,
    /// and in <see cref="Members"/> as a learner until it has caught up.
    /// </summary>
    public IReadOnlyList<GroupMember> IntendedMembers { get; init; } = [];

    /// <summary>The active parameters of lease reads; null if they are disabled.</summary>
    public LeaseTerms? Lease { get; init; }

    /// <summary>The number of voters that must store a command; zero if the group uses majorities.</summary>
    public int CommitQuorum { get; init; }

    /// <summary>The number of voters that an election needs; zero if the group uses majorities.</summary>
    public int ElectionQuorum { get; init; }

    /// <inheritdoc cref="Raft.Membership.Configuration.IncomingCommitQuorum" />
    internal int IncomingCommitQuorum { get; init; }

    /// <summary>The active session limits; null if the group has not replicated any, in which case each member uses its own.</summary>
    public SessionOptions? Sessions { get; init; }

    /// <summary>The active state machine version; zero if unknown. See <see cref="StateMachines.StateMachineVersionAttribute"/>.</summary>
    public int StateMachineVersion { get; init; }

    /// <summary>True if the replica participates in the group. Otherwise <see cref="Fault"/> gives the reason.</summary>
    public bool IsHealthy { get; init; }

    /// <summary>A description of the fault; null if there is none.</summary>
    public string? Fault { get; init; }

    /// <summary>The kind of fault.</summary>
    public ReplicaFault FaultKind { get; init; }

    /// <summary>
    /// The reason why this replica's last snapshot failed; null if it did not fail. The replica keeps running and retains its log. When the
    /// log reaches <c>raft.max-log-bytes</c>, a leader rejects commands.
    /// </summary>
    public string? SnapshotFault { get; init; }

    /// <summary>
    /// The last member of a state or message that this replica found not to survive serialization, with the consequence and the remedy;
    /// null if it has found none since it started. See <see cref="LossyStateHandling"/>.
    /// </summary>
    public string? SerializationLoss { get; init; }

    /// <summary>
    /// The culture under which this replica runs handlers, with a number and a date in its formats: "en-US (-1,234.5; 12/31/2000)". Empty
    /// for a version before 1.2.0. A member whose culture differs from the leader's makes the group's health degraded.
    /// </summary>
    public string Culture { get; init; } = "";

    /// <summary>
    /// Says that this replica's node has no time zones or no ICU; null if it has both, and before version 1.3.0. It makes the group's
    /// health degraded only if another member has what this one lacks.
    /// </summary>
    public string? PlatformWarning => MissingPlatformData is { } missing and not PlatformData.None
        ? $"The node lacks {NodePlatform.NameOf(missing)}, so a handler that looks up a time zone or culture, or sorts text, may give "
            + $"other results than on a complete node. {NodePlatform.RemedyFor(missing)}"
        : null;

    /// <summary>The data that this replica's node lacks; null before version 1.3.0.</summary>
    internal PlatformData? MissingPlatformData { get; init; }

    /// <summary>
    /// The number of published events that this replica must still fetch from other members, for example after installing a snapshot.
    /// Preserve the other members' storage until this is zero.
    /// </summary>
    public long MissingEvents { get; init; }

    /// <summary>The sequence number of the last of the <see cref="MissingEvents"/>, if there are any. Zero before version 1.2.0.</summary>
    internal long LastMissingEvent { get; init; }

    /// <summary>
    /// True if <see cref="MissingEvents"/> may be temporarily too low, because the replica is reading a snapshot or checking which events
    /// it has. False if the member's version does not report it.
    /// </summary>
    public bool IsCountingEvents { get; init; }

    /// <summary>True if the group is a shard whose leader runs the command handlers and replicates their decisions.</summary>
    public bool ReplicatesDecisions { get; init; }

    /// <summary>
    /// For a shard: the reason why this member may still run the command handlers of past commands again, so that a deployment must not
    /// change them. Null if there is none.
    /// </summary>
    public string? HandlerChangeWarning { get; init; }

    /// <summary>
    /// For the leader: describes work that the deployed code cannot run, effects that keep failing, or else the work that is set aside.
    /// Null if there is none.
    /// </summary>
    public string? ScheduledWorkFault { get; init; }

    /// <summary>For the leader: the number of timers that wait for an operator, because their handlers keep failing.</summary>
    public int SetAsideTimers { get; init; }

    /// <summary>Like <see cref="SetAsideTimers"/>, for effects and their results.</summary>
    public int SetAsideResults { get; init; }

    /// <summary>
    /// Describes the last timer or effect's result that was lost because it could not be set aside. Null if this member has seen none
    /// since its start.
    /// </summary>
    public string? ScheduledWorkLoss { get; init; }

    /// <summary>
    /// Describes why this member's trial of the state machine's <c>Upgrade</c> has failed, with both versions and the stack trace. The
    /// group keeps running its active version meanwhile. Null if no trial has failed.
    /// </summary>
    public string? UpgradeWarning { get; init; }

    /// <summary>The version of Akka.Smr that the member runs; empty before 1.3.0.</summary>
    public string Version { get; init; } = "";

    /// <summary>
    /// The feature level of the group, as far as this replica has applied the log: 7 for the formats of 1.2.0, 8 for those of 1.3.0,
    /// 9 for those of 1.4.0, 10 for those of 2.0.0, and 11 for those of 2.1.0. Zero if it is unknown, as on a witness and before 1.3.0.
    /// </summary>
    public int FeatureLevel { get; init; }

    /// <summary>The highest feature level that the member's version supports; zero before 1.3.0.</summary>
    public int SupportedFeatureLevel { get; init; }

    /// <summary>The member's <see cref="SmrSettings.HeldFeatureLevel"/>; zero if it holds none.</summary>
    public int HeldFeatureLevel { get; init; }

    /// <summary>
    /// For the leader: names the hold, the members or the nodes of the standby because of which the group still writes the formats of an
    /// earlier version. Null if there are none. In a Byzantine group, every validator reports it.
    /// </summary>
    public string? FormatWarning { get; init; }

    /// <summary>
    /// For the leader: the reasons for which it currently rejects commands as <see cref="SmrRejection.NotYetHandled"/> on behalf of other
    /// members. Each names the type, the member and any property. They are normal during a deployment, and do not affect the health.
    /// </summary>
    public IReadOnlyList<string> Objections { get; init; } = [];

    /// <summary>Names the members or standby nodes that this replica refuses for their version, with the remedy; otherwise null.</summary>
    public string? VersionWarning { get; init; }

    /// <summary>For the leader: true while timers and effects wait for <c>ResumeAfterRestore</c>.</summary>
    public bool IsScheduledWorkSuspended { get; init; }

    /// <summary>Tells whether the group was bootstrapped empty, restored, or recovered or promoted.</summary>
    public GroupOriginKind Origin { get; init; }

    /// <summary>The last index of the earlier group that the restore, recovery or promotion has kept; zero if unknown.</summary>
    public long OriginIndex { get; init; }

    /// <summary>
    /// The first eight digits of the <see cref="BackupInfo.Id"/> of the backup from which the group was last restored. Null if it was never
    /// restored, or by a version before 1.2.0.
    /// </summary>
    public string? RestoredFrom { get; init; }

    /// <summary>The reason why a restore setting on this node has no effect on the group or its region; null if there is none.</summary>
    public string? RestoreWarning { get; init; }

    /// <summary>The reason why an archive of the group is overdue or unusable, as this node sees it; null if none is.</summary>
    public string? ArchiveWarning { get; init; }

    /// <summary>The reason why the group's scheduled backups fail or are overdue, as this node sees it; null if they are current.</summary>
    public string? BackupWarning { get; init; }

    /// <summary>The step of the restore that this replica is running, such as "replaying entry 5 of 90"; null if it runs none.</summary>
    public string? RestoreProgress { get; init; }

    /// <summary>True on a node of the primary site that acknowledges nothing, because it does not hold the site's lease.</summary>
    internal bool LacksSiteLease { get; init; }

    /// <summary>Null unless the replica runs, and its group moves its members between folders.</summary>
    internal Model.MoveReport? Moves { get; init; }

    /// <summary>The cause of <see cref="Fault"/>, where <see cref="FaultKind"/> is not precise enough.</summary>
    internal ReasonCode FaultCode { get; init; }

    /// <summary>The condition of its stored data and its disk; null for a version before 1.2.0.</summary>
    public SmrStorageStatus? Storage { get; init; }

    /// <summary>
    /// The slots, spares and moves of the group or its region, as the replica's node sees them; null without
    /// <see cref="GroupSettings.FollowCluster"/>.
    /// </summary>
    public FollowStatus? Following { get; init; }
}

/// <summary>A member in a group's current configuration.</summary>
/// <param name="Name">The member's name.</param>
/// <param name="Address">The address of its node.</param>
/// <param name="Kind">"voter", "learner", "witness", or in a joint configuration "incoming" or "outgoing".</param>
public sealed record GroupMember(string Name, string Address, string Kind)
{
    /// <summary>
    /// The election priority, from 0 to 3. For each step below the highest priority in the group, the member waits longer before it starts
    /// an election.
    /// </summary>
    public int Priority { get; init; }

    /// <summary>
    /// For a witness that is a learner or part of a joint configuration: the <see cref="Kind"/> that a member with data would have in its
    /// place. Otherwise null.
    /// </summary>
    internal string? WitnessVote { get; init; }
}

/// <summary>The kinds of fault that a replica reports.</summary>
public enum ReplicaFault : byte
{
    /// <summary>No fault.</summary>
    None = 0,

    /// <summary>The replica's storage is corrupt or incomplete. It does not participate until it is repaired or replaced.</summary>
    StorageDamaged = 1,

    /// <summary>The replica's storage fails or stalls. The replica recovers automatically.</summary>
    DiskFault = 2,

    /// <summary>A peer has quarantined the replica's actor system. The process must be restarted.</summary>
    Quarantined = 3,

    /// <summary>
    /// The state machine has failed on this replica only, its version does not support a command in the log, or the process has run out of
    /// memory.
    /// </summary>
    MachineFailed = 4,

    /// <summary>
    /// The replica is not a member: the group does not know its storage id, so it waits to be added, or the group has removed it.
    /// </summary>
    NotAMember = 5,

    /// <summary>Two different groups with the same name were detected.</summary>
    TwoGroups = 6,

    /// <summary>An internal invariant was violated. This is a bug, and continuing could lose data.</summary>
    InvariantBroken = 7,

    /// <summary>
    /// The replica has computed another result than the leader or the other replicas: its code has changed without a new state machine
    /// version, or is not deterministic.
    /// </summary>
    Diverged = 8,

    /// <summary>
    /// A handler or callback of the state machine has not returned for <see cref="GroupSettings.StuckHandlerReportAfter"/>. The fault ends
    /// when it returns.
    /// </summary>
    HandlerStuck = 9,

    /// <summary>The replica has stopped for a recovery of its group that has not finished.</summary>
    Fenced = 20,

    /// <summary>The group was recovered without this replica. It keeps its data until that is known to be safe to drop.</summary>
    Superseded = 21,

    /// <summary>The replica cannot found its group from the backup that <c>restore-from</c> names. It keeps trying.</summary>
    RestoreFailed = 22,

    /// <summary>
    /// Another member contradicts what this replica has committed, because members have lost acknowledged data. The replica keeps its data,
    /// and stays stopped after a restart.
    /// </summary>
    TwoHistories = 30,

    /// <summary>The replica runs on a copy of the storage of a member that is at another address. It has stopped.</summary>
    CopiedStorage = 40,

    /// <summary>
    /// This node has skipped a release in a rolling upgrade: the other members are too old to run with it. The fault ends when enough of
    /// them are upgraded.
    /// </summary>
    UnsupportedUpgrade = 50,
}
