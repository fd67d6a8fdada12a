using Akka.Configuration;
using Akka.Smr.Model.Settings;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Sessions;

namespace Akka.Smr;

/// <summary>
/// All settings of one group on one node: <c>akka.smr.groups.NAME</c>, with the defaults from <c>akka.smr.group</c>. The comments in
/// <c>reference.conf</c> give the valid range and the consequences of each setting. Most limits and intervals can be set only in HOCON, so
/// start from <see cref="Create"/> to change a setting in code.
/// </summary>
public sealed record GroupSettings
{
    internal const int DefaultMaxInflightBatches = 8;
    internal const long DefaultSnapshotAfterRecords = 50_000;

    /// <summary>The group's name: at most 64 letters, digits, '-', '_' and '.'.</summary>
    public required string Name { get; init; }

    /// <summary>
    /// The member name of this node. If empty, the name that <see cref="Members"/> lists for the node's address is used, or else its host
    /// and port.
    /// </summary>
    public string NodeName { get; init; } = "";

    /// <summary>
    /// The members that bootstrap the group. The list must be the same on all of them. May be empty if <see cref="BootstrapExpect"/> is
    /// set.
    /// </summary>
    public IReadOnlyList<MemberAddress> Members { get; init; } = [];

    /// <summary>The action of a replica that starts with empty storage.</summary>
    public BootstrapMode Bootstrap { get; init; } = BootstrapMode.New;

    /// <summary>
    /// An alternative to a member list: this many of the oldest cluster nodes bootstrap the group. Zero means that the list is used.
    /// </summary>
    public int BootstrapExpect { get; init; }

    /// <summary>Only cluster nodes with this role count for <see cref="BootstrapExpect"/>. If empty, all nodes count.</summary>
    public string Role { get; init; } = "";

    /// <summary>
    /// If true, the nodes need no lasting names or disks, and <see cref="BootstrapExpect"/> is the number of members. Nodes claim the
    /// members in a shared PostgreSQL database, or the members move between the nodes' folders.
    /// </summary>
    public bool FollowCluster { get; init; }

    /// <summary>With <see cref="FollowCluster"/>, the time for which a new node must be up in the cluster before it is ready.</summary>
    internal TimeSpan ReadyAfter { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The mechanism of <see cref="FollowCluster"/>. It is filled in when the group starts.</summary>
    internal FollowMode FollowMode { get; init; }

    /// <summary>The slot under which this node runs the member; null without slots.</summary>
    internal Model.Settings.ISlotAccess? Slot { get; init; }

    /// <summary>The addresses of the nodes that were seen to hold slots in this very database. It is no copy of theirs.</summary>
    internal IReadOnlyList<string> FencedNodes { get; init; } = [];

    /// <summary>
    /// The assembly-qualified class name of the state machine, for a group that is started by configuration alone; otherwise empty.
    /// </summary>
    public string StateMachine { get; init; } = "";

    /// <summary>The journal plugin. Empty: the actor system's default.</summary>
    public string JournalPluginId { get; init; } = "";

    /// <summary>The snapshot store plugin. Empty: the actor system's default.</summary>
    public string SnapshotPluginId { get; init; } = "";

    /// <summary>
    /// Groups with the same storage name share one journal instance and one snapshot store instance on a node. This saves memory and
    /// flushes, but a write failure can then affect all of them. If empty, the group has its own instances, except that groups on the
    /// embedded journal share theirs if they have the same folder and plugin settings.
    /// </summary>
    internal string StorageName { get; init; } = "";

    /// <summary>The dispatcher of replica and proxy. Empty: <c>akka.smr.dispatchers.replicas</c>.</summary>
    internal string UseDispatcher { get; init; } = "";

    /// <summary>Repairs corrupt storage without an operator. If false, a replica with a corrupt journal or snapshot stops.</summary>
    public bool Repair { get; init; } = true;

    /// <summary>The time between two scrubs, each of which reads and checks all of a replica's stored data. Zero disables them.</summary>
    internal TimeSpan ScrubInterval { get; init; } = TimeSpan.FromHours(24);

    /// <summary>The bytes per second that all scrubs of a node read together.</summary>
    internal long ScrubRate { get; init; } = 8 << 20;

    /// <summary>The free bytes that commands may not use. Zero selects the snapshot's size plus at most 128 MiB.</summary>
    internal long DiskReserve { get; init; }

    /// <summary>Allows an in-memory journal.</summary>
    internal bool AllowVolatileJournal { get; init; }

    /// <summary>Allows a new group on a journal plugin or database that is not tested.</summary>
    internal bool AllowUntestedJournal { get; init; }

    /// <summary>Allows Akka.NET's default snapshot store, which writes to a folder below the working directory.</summary>
    internal bool AllowLocalSnapshotStore { get; init; }

    /// <summary>The zone of this node in this group. If empty, the node's zone is used; see <see cref="SmrSettings.Zone"/>.</summary>
    public string Zone { get; init; } = "";

    /// <summary>
    /// The zone to which leadership moves while a voter there is healthy and has caught up. Empty for none. Outside regions, <c>auto</c>
    /// chooses the zone that sends two thirds of the commands.
    /// </summary>
    public string LeaderZone { get; init; } = "";

    /// <summary>The time for which a voter in <see cref="LeaderZone"/> must be healthy and caught up before it gets leadership.</summary>
    internal TimeSpan LeaderZoneDelay { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The time for which <see cref="LeaderZone"/> does not undo <see cref="SmrClient.TransferLeadership"/>.</summary>
    internal TimeSpan LeaderZonePause { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>
    /// Lets a follower on the caller's node or in its zone answer commands, which saves a round trip to a distant leader. The two must be a
    /// commit quorum. Linearizable and lease reads may wait one round trip longer.
    /// </summary>
    public bool FollowerReplies { get; init; }

    /// <summary>If true, each batch that a replica applies starts a trace of its own, with the span <c>smr.apply</c>.</summary>
    internal bool TraceApply { get; init; } = true;

    /// <summary>The consistency level of queries that do not specify one.</summary>
    public ReadConsistency Read { get; init; } = ReadConsistency.Linearizable;

    /// <summary>
    /// The parameters of lease reads; null disables them. The group adopts the value of the member that bootstraps it. After that, only
    /// <see cref="SmrClient.ChangeLease"/> changes it.
    /// </summary>
    public LeaseTerms? Lease { get; init; }

    /// <summary>The setting <c>lease.max-drift</c>, also if leases are off.</summary>
    internal TimeSpan LeaseMaxDrift { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// The number of voters that must store a command, from 2 to a majority; zero for a majority. The group adopts the value of the member
    /// that bootstraps it. After that, only <see cref="SmrClient.ChangeCommitQuorum"/> changes it.
    /// </summary>
    public int CommitQuorum { get; init; }

    /// <summary>The time for which a proxy retries a request before it reports failure.</summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(4);

    /// <summary>
    /// The time after which an aggregate's asynchronous command handler is cancelled and its command fails. It must be less than
    /// <see cref="RequestTimeout"/>. Zero means three quarters of that.
    /// </summary>
    internal TimeSpan CommandAsyncTimeout { get; init; }

    internal TimeSpan EffectiveCommandAsyncTimeout => CommandAsyncTimeout > TimeSpan.Zero ? CommandAsyncTimeout : RequestTimeout * 0.75;

    /// <summary>True if a shard's replica takes no part in a bootstrap until its region has checked that the shard is new.</summary>
    internal bool AwaitsPlan { get; init; }

    /// <summary>Set for the replica of a validator.</summary>
    internal ExternalOrder? ExternalOrder { get; init; }

    /// <summary>The time for which a proxy waits for any response from a replica before it tries another replica.</summary>
    internal TimeSpan RetryInterval { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>The maximum number of batches that a proxy has in flight to the leader. With the default, queries have two.</summary>
    internal int MaxInflightBatches { get; init; } = DefaultMaxInflightBatches;

    /// <summary>The maximum number of requests in one batch.</summary>
    internal int MaxBatchRequests { get; init; } = 1024;

    /// <summary>The maximum size of one batch, in bytes. It must fit in a remoting frame. A larger request is sent alone.</summary>
    internal int MaxBatchBytes { get; init; } = 64 * 1024;

    /// <summary>The maximum number of pending requests in one proxy. Further requests are rejected as overloaded.</summary>
    internal int MaxPendingRequests { get; init; } = 65_536;

    /// <summary>
    /// The expected wait in a saturated group at which a proxy starts to reject excess commands as overloaded. Zero means
    /// <see cref="RequestTimeout"/>.
    /// </summary>
    internal TimeSpan MaxQueueDelay { get; init; }

    /// <summary>
    /// The maximum serialized size of the pending requests in one proxy, at least <see cref="MaxCommandBytes"/>. Further requests are
    /// rejected as overloaded.
    /// </summary>
    internal long MaxPendingBytes { get; init; } = 64L << 20;

    /// <summary>
    /// The maximum size of a serialized command or query. With its envelope it must fit in a remoting frame. Zero means the largest size
    /// that fits.
    /// </summary>
    internal int MaxCommandBytes { get; init; }

    /// <summary>
    /// The session limits. The group adopts those of the member that bootstraps it. After that, only <see cref="SmrClient.ChangeSessions"/>
    /// changes them. A group bootstrapped by a version that did not replicate these limits adopts its leader's, once all members can read
    /// them.
    /// </summary>
    public SessionOptions Sessions { get; init; } = new();

    /// <summary>How long an idempotency key is kept after its first use. The value of the leader at that time applies.</summary>
    internal TimeSpan IdempotencyKeyRetention { get; init; } = TimeSpan.FromHours(24);

    /// <summary>Settings for executing the state machine's side effects; see <see cref="StateMachines.ReplicatedEffects"/>.</summary>
    public EffectOptions Effects { get; init; } = new();

    /// <summary>
    /// The backup file from which the group is bootstrapped; see <see cref="SmrClient.Backup(string, CancellationToken)"/>. The file must
    /// exist on each bootstrapping member. Empty for a new group. Ignored if the member's storage already has data.
    /// </summary>
    public string RestoreFrom { get; init; } = "";

    /// <summary>True if these settings were parsed with a <c>restore-from</c>, even if code has cleared it since.</summary>
    internal bool HasParsedRestoreFrom { get; init; }

    /// <summary>The log index to restore, within the range that the backup covers; zero for the last index.</summary>
    public long RestoreAt { get; init; }

    /// <summary>
    /// The time to restore, if <c>restore-at</c> is a timestamp; otherwise null. <see cref="RestoreFrom"/> must then name an archive.
    /// </summary>
    public DateTimeOffset? RestoreAtTime { get; init; }

    /// <summary>For a restore of the coordination group, see <see cref="RecoveryOptions.Revision"/>.</summary>
    public long RestoreRevision { get; init; }

    /// <summary>
    /// The highest state machine version that this node accepts; zero for the highest that its code supports. The group does not move to a
    /// version until every member accepts it. See <see cref="StateMachines.StateMachineVersionAttribute"/>.
    /// </summary>
    internal int StateMachineVersionLimit { get; init; }

    /// <summary>The schedule and the limits of backups.</summary>
    public BackupSettings Backup { get; init; } = new();

    /// <summary>The storage of a state that is on disk.</summary>
    public TableSettings Tables { get; init; } = new();

    /// <summary>The retention of published events. The leader's settings apply.</summary>
    public FeedOptions Feed { get; init; } = new();

    /// <summary>
    /// While a timer is pending, the leader writes the cluster time to the log at least this often. It bounds the elapsed time that
    /// timers lose when all members stop. Zero disables these writes.
    /// </summary>
    internal TimeSpan TimerCheckpointInterval { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>Time-outs and limits of the Raft protocol.</summary>
    public RaftOptions Raft { get; init; } = RaftDefaults.Options;

    /// <summary>The size of the chunks in which a snapshot is stored and sent. Must fit in a remoting frame.</summary>
    internal int SnapshotChunkBytes { get; init; } = 64 * 1024;

    /// <summary>The maximum number of snapshot chunks in flight to one follower.</summary>
    internal int SnapshotWindowChunks { get; init; } = 8;

    /// <summary>The delay before an unacknowledged snapshot chunk is resent.</summary>
    internal TimeSpan SnapshotRetryInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// A snapshot is taken after this many journal records since the last one. This limits the records that a restart must read. With the
    /// default, the records must also have half the size of the last snapshot.
    /// </summary>
    internal long SnapshotAfterRecords { get; init; } = DefaultSnapshotAfterRecords;

    /// <summary>
    /// The minimum number of recent log entries for which queries with a <see cref="StateAt"/> can be answered. With zero, they reach back
    /// only as far as the data that is retained anyway.
    /// </summary>
    internal long PastEntries { get; init; }

    /// <summary>
    /// The number of journal records that a recovering replica reads at a time. They are held in memory in addition to the log.
    /// </summary>
    internal int ReplayRecords { get; init; } = 64;

    /// <summary>The number of journal records that are deleted at a time.</summary>
    internal int TrimRecords { get; init; } = 1000;

    /// <summary>When a write takes longer than this, the replica gives up leadership.</summary>
    internal TimeSpan JournalStallTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>When a write takes longer than this, the replica abandons the journal instance and restarts it.</summary>
    internal TimeSpan JournalWriteTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The delay before a replica restarts after its journal or state machine has failed. It doubles with each further failure, up to 32
    /// times this value.
    /// </summary>
    internal TimeSpan JournalRestartInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>A handler that has not returned after this time is reported as <see cref="ReplicaFault.HandlerStuck"/>.</summary>
    internal TimeSpan StuckHandlerReportAfter { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// A handler whose message is not in the log, such as a query, is abandoned after this time. The replica then restarts with a new state
    /// machine.
    /// </summary>
    internal TimeSpan StuckHandlerTimeout { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>Random delay, at most this, between losing the leader's connection and considering an election.</summary>
    internal TimeSpan FaultHintJitter { get; init; } = TimeSpan.FromMilliseconds(20);

    /// <summary>
    /// While a group has no receipts, replicas compare digests whenever the applied index is a multiple of this. Zero disables both checks.
    /// </summary>
    internal long DigestIntervalEntries { get; init; } = 10_000;

    /// <summary>The interval at which a replica with empty storage sends its bootstrap hello to the listed members.</summary>
    internal TimeSpan IntroductionInterval { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// Used only with <see cref="BootstrapExpect"/>. To detect a second group with the same name, members probe other cluster nodes for
    /// their group id. This is the probe interval for a node that has replied. Until it replies, it is probed after
    /// <see cref="IntroductionInterval"/> and then with increasing delays.
    /// </summary>
    internal TimeSpan EncounterInterval { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The maximum size of the in-memory checkpoint that is used to roll back failed commands. A larger checkpoint is read from the
    /// snapshot store.
    /// </summary>
    internal int RollbackCheckpointBytes { get; init; } = 1 << 20;

    /// <summary>
    /// A new checkpoint is taken after this many bytes of commands. Rolling back a failed command replays the commands since the last
    /// checkpoint.
    /// </summary>
    internal int RollbackLogBytes { get; init; } = 4 << 20;

    /// <summary>The number of workers that run the compute steps of handlers early. With zero, all steps run in place.</summary>
    public int ComputeThreads { get; init; }

    /// <summary>The size of the commands and rows at which a replica stops reading ahead for those workers.</summary>
    internal int ComputeBytes { get; init; } = 16 << 20;

    /// <summary>The average duration below which a compute step is not worth a worker.</summary>
    internal TimeSpan MinComputeTime { get; init; } = TimeSpan.FromMicroseconds(50);

    /// <summary>Determines whether a state that loses content in serialization is stored anyway.</summary>
    internal LossyStateHandling LossyState { get; init; }

    /// <summary>
    /// If true, a replica that lacks a property which this node's request fills rejects it as <see cref="SmrRejection.NotYetHandled"/>,
    /// instead of ignoring the value. It applies to JSON. A node that hosts the group or region always does so.
    /// </summary>
    internal bool StrictRequests { get; init; } = true;

    /// <summary>
    /// Reads <c>akka.smr.groups.NAME</c> from a complete configuration, falling back to <c>akka.smr.group</c> and then to the reference
    /// configuration. Values that depend on the actor system (the default node name and the default maximum command size) are filled in
    /// when the group starts, and all settings are validated then. Throws a <see cref="ConfigurationException"/> that names the key if a
    /// value is malformed or a key is unknown.
    /// </summary>
    public static GroupSettings Create(string name, Config config) =>
        GroupSettingsParser.Read(name, config.SafeWithFallback(SmrSettings.Reference));

    /// <summary>
    /// If true, the group's ref keeps serving while its node leaves, until the actor system terminates. Other groups start rejecting
    /// requests before singletons and shards stop, but those actors must still release the leases that they hold in this group.
    /// </summary>
    internal bool AnswersWhileLeaving { get; init; }

    /// <summary>If true, the group is a shard of a region, which logs one line for many shards instead of one for each.</summary>
    internal bool IsShard { get; init; }

    /// <summary>True for a region's coordinator group, whose state machine is not the application's.</summary>
    internal bool IsCoordinator => Region.Length > 0 && !IsShard;

    /// <summary>The messages that may exceed <see cref="MaxCommandBytes"/>; null for none.</summary>
    internal ExemptMessages? ExemptMessages { get; init; }

    /// <summary>The commands that change permissions; null if the state has none.</summary>
    internal AccessChangeFilter? AccessChanges { get; init; }

    /// <summary>The name of the group's region; empty for a group outside regions.</summary>
    internal string Region { get; init; } = "";

    /// <summary>The name under which a site knows the group: that of its region, or its own.</summary>
    internal string Owner => Region.Length > 0 ? Region : Name;

    /// <summary>This node's entry in the member list; null if it has none.</summary>
    internal MemberAddress? OwnEntry => Members.FirstOrDefault(member => member.Name == NodeName);

    /// <summary>Compares the settings by value, including the member list.</summary>
    internal bool IsSameAs(GroupSettings other) => (this with { Members = other.Members }) == other && Members.SequenceEqual(other.Members);
}
