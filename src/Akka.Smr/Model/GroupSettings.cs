using Akka.Configuration;
using Akka.Smr.Model.Settings;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Sessions;

namespace Akka.Smr;

/// <summary>
/// All settings of one group on one node: <c>akka.smr.groups.NAME</c>, over the defaults in <c>akka.smr.group</c>. The comments of
/// <c>reference.conf</c> say the bounds of each, and what depends on it.
/// </summary>
public sealed record GroupSettings
{
    /// <summary>The group's name: letters, digits, '-', '_' and '.', at most 64.</summary>
    public required string Name { get; init; }

    /// <summary>The name of this node's member. Empty: the name that <see cref="Members"/> gives to the node's own address, or else its host and port.</summary>
    public string NodeName { get; init; } = "";

    /// <summary>The members that found the group, the same list on all of them. May be empty with <see cref="BootstrapExpect"/>.</summary>
    public IReadOnlyList<MemberAddress> Members { get; init; } = [];

    /// <summary>What a replica with an empty disk does.</summary>
    public BootstrapMode Bootstrap { get; init; } = BootstrapMode.New;

    /// <summary>Without a list of members: the oldest nodes of the cluster found the group, as many as this says. Zero: the list counts.</summary>
    public int BootstrapExpect { get; init; }

    /// <summary>Only cluster nodes with this role count for <see cref="BootstrapExpect"/>. Empty: all.</summary>
    public string Role { get; init; } = "";

    /// <summary>The class of the state machine with its assembly, for a group that starts without code; empty otherwise.</summary>
    public string StateMachine { get; init; } = "";

    /// <summary>The journal plugin. Empty: the actor system's default.</summary>
    public string JournalPluginId { get; init; } = "";

    /// <summary>The snapshot store plugin. Empty: the actor system's default.</summary>
    public string SnapshotPluginId { get; init; } = "";

    /// <summary>
    /// Groups that say the same here share one instance of the journal and of the snapshot store on a node, for the sake of its memory and flushes,
    /// and with it the fate of their writes. Empty: the group has instances of its own.
    /// </summary>
    public string StorageName { get; init; } = "";

    /// <summary>The dispatcher of replica and proxy. Empty: <c>akka.smr.dispatchers.replicas</c>.</summary>
    public string UseDispatcher { get; init; } = "";

    /// <summary>Whether a journal in memory is allowed.</summary>
    public bool AllowVolatileJournal { get; init; }

    /// <summary>Whether Akka's default snapshot store is allowed, which writes to a folder below the working directory.</summary>
    public bool AllowLocalSnapshotStore { get; init; }

    /// <summary>The consistency of queries that name none.</summary>
    public ReadConsistency Read { get; init; } = ReadConsistency.Linearizable;

    /// <summary>
    /// The terms of lease reads; null for none. The group agrees on its founder's when it is founded. Later only
    /// <see cref="SmrClient.ChangeLease"/> changes them.
    /// </summary>
    public LeaseTerms? Lease { get; init; }

    /// <summary>How long a proxy tries before it answers that it failed.</summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(4);

    /// <summary>How long a proxy waits for a word from a replica before it tries another one.</summary>
    public TimeSpan RetryInterval { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>How many batches a proxy may have on their way to the leader.</summary>
    public int MaxInflightBatches { get; init; } = 2;

    /// <summary>The most requests in one batch.</summary>
    public int MaxBatchRequests { get; init; } = 1024;

    /// <summary>The most bytes in one batch, which must fit a frame; a single larger request goes alone.</summary>
    public int MaxBatchBytes { get; init; } = 64 * 1024;

    /// <summary>The most requests that may wait in one proxy. More are refused as overloaded.</summary>
    public int MaxPendingRequests { get; init; } = 65_536;

    /// <summary>The most bytes of serialized requests that may wait in one proxy, at least the largest command. More are refused as overloaded.</summary>
    public long MaxPendingBytes { get; init; } = 64L << 20;

    /// <summary>The largest serialized command or query; with its envelope it must fit a frame. Zero: as large as a frame allows.</summary>
    public int MaxCommandBytes { get; init; }

    /// <summary>
    /// The limits of sessions. The group agrees on its founder's when it is founded. Later only <see cref="SmrClient.ChangeSessions"/> changes
    /// them. A group that was founded by a version without this agreement takes its leader's, once all members can read them.
    /// </summary>
    public SessionOptions Sessions { get; init; } = new();

    /// <summary>How what the state machine has done outside is done; see <see cref="StateMachines.ReplicatedEffects"/>.</summary>
    public EffectOptions Effects { get; init; } = new();

    /// <summary>
    /// The backup from which the group is founded, a file on each member that founds it, see <see cref="SmrClient.Backup"/>; empty for a new group.
    /// On a disk that was used before it has no effect.
    /// </summary>
    public string RestoreFrom { get; init; } = "";

    /// <summary>The index that is restored, of those that the backup reaches over; zero for the last.</summary>
    public long RestoreAt { get; init; }

    /// <summary>
    /// The newest version of the state machine that this node agrees to; zero for the newest that its code has. As long as one member holds it
    /// back, the group stays where it is. See <see cref="StateMachines.StateMachineVersionAttribute"/>.
    /// </summary>
    public int StateMachineVersionLimit { get; init; }

    /// <summary>How long published events are kept. The settings of the leader count.</summary>
    public FeedOptions Feed { get; init; } = FeedOptions.Unset;

    /// <summary>
    /// While a timer is pending, the leader writes the cluster time to the log at least this often. It bounds the elapsed time that
    /// timers lose when all members stop. Zero disables these writes.
    /// </summary>
    public TimeSpan TimerCheckpointInterval { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>Time-outs and limits of the Raft protocol.</summary>
    public RaftOptions Raft { get; init; } = new() { CommitNewsDelay = TimeSpan.FromMilliseconds(10) };

    /// <summary>The size of the pieces in which a snapshot is stored and sent. Must fit a frame.</summary>
    public int SnapshotChunkBytes { get; init; } = 64 * 1024;

    /// <summary>How many pieces of a snapshot may be on their way to one follower.</summary>
    public int SnapshotWindowChunks { get; init; } = 8;

    /// <summary>How long to wait before a piece that was not acknowledged is sent again.</summary>
    public TimeSpan SnapshotRetryInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>A snapshot is taken when there are this many journal records since the last one: a restart reads them all.</summary>
    public long SnapshotAfterRecords { get; init; } = 50_000;

    /// <summary>How many entries back queries with a <see cref="StateAt"/> can be answered at least; zero for as far as what is there happens to reach.</summary>
    public long PastEntries { get; init; }

    /// <summary>How many journal records a starting replica reads at a time. They are in memory beside the log.</summary>
    public int ReplayRecords { get; init; } = 64;

    /// <summary>How many journal records are deleted at a time.</summary>
    public int TrimRecords { get; init; } = 1000;

    /// <summary>When a write takes longer than this, the replica gives up leadership.</summary>
    public TimeSpan JournalStallTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>When a write takes longer than this, the replica gives up the journal and starts it anew.</summary>
    public TimeSpan JournalWriteTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How long a replica rests after its journal or state machine has failed. After each further failure it rests twice as long, up to 32 times as long.</summary>
    public TimeSpan JournalRestartInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Random delay, at most this, between losing the leader's connection and considering an election.</summary>
    public TimeSpan FaultHintJitter { get; init; } = TimeSpan.FromMilliseconds(20);

    /// <summary>Replicas compare digests of their states whenever the applied index is a multiple of this. Zero: never.</summary>
    public long DigestIntervalEntries { get; init; } = 10_000;

    /// <summary>How often a replica with an empty disk introduces itself to the members of its list.</summary>
    public TimeSpan IntroductionInterval { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// Only with <see cref="BootstrapExpect"/>. Members ask other nodes of the cluster which group of this name they belong to. This is how often
    /// a node is asked that has answered; until it does, it is asked after <see cref="IntroductionInterval"/>, then less and less often.
    /// </summary>
    public TimeSpan EncounterInterval { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>The largest checkpoint that a state machine keeps in memory, to undo failed commands; a larger one is read from the snapshot store.</summary>
    public int RollbackCheckpointBytes { get; init; } = 1 << 20;

    /// <summary>After this many bytes of commands there is a new checkpoint. Undoing a failed command runs the commands since the last one again.</summary>
    public int RollbackLogBytes { get; init; } = 4 << 20;

    /// <summary>
    /// Reads <c>akka.smr.groups.NAME</c> of a whole configuration, over <c>akka.smr.group</c>, over the reference. What depends on the
    /// actor system (the node's name if none is set, the largest command if it is derived) is filled in when the group starts, and all
    /// of it is validated then. Throws <see cref="ConfigurationException"/>, naming the key, for a value of the wrong form and for a
    /// key that does not exist.
    /// </summary>
    public static GroupSettings Create(string name, Config config) =>
        GroupSettingsParser.Read(name, ByteOrderMark.Over(config, SmrSettings.Reference));

    /// <summary>
    /// Whether the group's ref goes on while its node leaves, until the actor system ends. Others begin to refuse before singletons and shards stop, and what those
    /// hold by this group is to be given back.
    /// </summary>
    internal bool AnswersWhileLeaving { get; init; }

    /// <summary>This node's own line in the list of members; null if it has none.</summary>
    internal MemberAddress? OwnLine => Members.FirstOrDefault(member => member.Name == NodeName);

    /// <summary>Whether these settings say the same, list of members included.</summary>
    internal bool IsSameAs(GroupSettings other) => (this with { Members = other.Members }) == other && Members.SequenceEqual(other.Members);
}

/// <summary>A member's name and the address of its node.</summary>
/// <param name="Name">As in <c>node-name</c> there.</param>
/// <param name="Address">As in "akka.tcp://store@10.0.0.1:4051".</param>
public sealed record MemberAddress(string Name, string Address)
{
    /// <summary>
    /// Whether the member votes and keeps no data. Each node reads this in its own line only, when the group is founded or the node is added.
    /// </summary>
    public bool IsWitness { get; init; }

    /// <summary>
    /// From 0 to 3. A member with a lower priority asks later whether it should lead. Each node reads this in its own line only, when the group
    /// is founded or the node is added; later <see cref="SmrClient.ChangePriority"/> changes it.
    /// </summary>
    public int Priority { get; init; }
}

/// <summary>What a replica with an empty disk does.</summary>
public enum BootstrapMode : byte
{
    /// <summary>It founds the group together with the others, if there is none yet.</summary>
    New = 0,

    /// <summary>It waits until it is added to the group.</summary>
    Join = 1,
}
