using Akka.Configuration;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;

namespace Akka.Smr.Aggregates;

/// <summary>
/// The settings of one region on one node: <c>akka.smr.regions.NAME</c>, with defaults from <c>akka.smr.region</c>. The comments in
/// <c>reference.conf</c> give the range and effect of each setting.
/// </summary>
public sealed record RegionSettings
{
    internal const long DefaultPastStateBytes = 128 << 20;


    private const int AwakePerRegion = 32_000;
    private const int MinAwakePerShard = 1000;

    /// <summary>The region's name: letters, digits, '-' and '_', at most 48.</summary>
    public required string Name { get; init; }

    /// <summary>
    /// The nodes that bootstrap the region. The list must be the same on all of them. May be empty if <see cref="ExpectNodes"/> is set.
    /// </summary>
    public IReadOnlyList<MemberAddress> Members { get; init; } = [];

    /// <summary>
    /// Used instead of a member list: the region starts when this many cluster nodes are present. Zero means that the list is used.
    /// </summary>
    public int ExpectNodes { get; init; }

    /// <summary>
    /// The backup file from which the region is bootstrapped. It must exist on every node that bootstraps the region. Empty for a new
    /// region. Ignored once the region exists.
    /// </summary>
    public string RestoreFrom { get; init; } = "";

    /// <summary>The time in <c>restore-at</c>; null for none. <see cref="RestoreFrom"/> must then name an archive.</summary>
    public DateTimeOffset? RestoreAtTime { get; init; }

    /// <summary>True if a restore brings back the aggregates that were purged after its backup.</summary>
    public bool RestorePurged { get; init; }

    /// <summary>Only cluster nodes with this role host aggregates. Empty means all nodes.</summary>
    public string Role { get; init; } = "";

    /// <summary>
    /// The failure domain of this node in this region. Empty means the node's zone; see <see cref="SmrSettings.Zone"/>.
    /// </summary>
    public string Zone { get; init; } = "";

    /// <summary>
    /// The prefix of the cluster roles that name zones. Any value but the default replaces <see cref="SmrSettings.ZoneRole"/>.
    /// </summary>
    internal string ZoneRole { get; init; } = "zone-";

    /// <summary>
    /// The zone in which the shards' leaders are placed. Empty means <see cref="GroupSettings.LeaderZone"/> of <see cref="Group"/>.
    /// </summary>
    public string LeaderZone { get; init; } = "";

    /// <summary>
    /// The number of shards of a new region. Unless it is set to a value other than zero, it is the number of nodes that bootstrap the
    /// region, divided by <see cref="Replicas"/> and rounded up. An existing region keeps its shards; see <see cref="RegionClient.Plan"/>.
    /// </summary>
    public int Shards
    {
        get => ExplicitShards != 0 ? ExplicitShards : DefaultShards;
        init => ExplicitShards = value;
    }

    /// <summary>The number of members of each shard.</summary>
    public int Replicas { get; init; } = 3;

    /// <summary>The maximum number of concurrent replica moves, and separately of concurrent splits and merges.</summary>
    internal int MovesAtOnce { get; init; } = 2;

    /// <summary>The interval at which a node sends a heartbeat to the coordinator group and checks for a new plan.</summary>
    internal TimeSpan BeaconInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>A node that has sent no heartbeat for this long receives no new replicas.</summary>
    internal TimeSpan AwayAfter { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>The replicas of a node that has sent no heartbeat for this long are moved to other nodes.</summary>
    internal TimeSpan ReplaceAfter { get; init; } = TimeSpan.FromMinutes(30);

    /// <summary>The delay after which a node erases the data of a shard that has moved away. Zero means never; at most 30 days.</summary>
    internal TimeSpan EraseAfter { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// The maximum number of active aggregates, which are kept as objects, per shard and node. Zero means 32,000 divided by the number of
    /// shards when the replica starts, but at least 1,000. On disk it means 1,000, because a checkpoint
    /// serializes the changed ones at once, or fewer in a process with less than 2 GiB.
    /// </summary>
    internal int AwakeAggregates { get; init; }

    /// <summary>
    /// The place where the shards keep their aggregates. The region moves to disk when all its nodes have that setting, and stays there.
    /// </summary>
    public AggregateStorage State { get; init; }

    /// <summary>
    /// The time for which a node keeps the replaced states of aggregates in memory, for the reads in <see cref="SmrStampExtensions"/>.
    /// Zero turns those reads off.
    /// </summary>
    public TimeSpan PastStates { get; init; }

    /// <summary>The estimated memory that past states may take on a node. The node's shards of this region get equal shares.</summary>
    public long MaxPastStateBytes { get; init; } = DefaultPastStateBytes;

    /// <summary>The name of the replicated journal into which the region's events are archived. Empty for none.</summary>
    public string History { get; init; } = "";

    /// <summary><see cref="Shards"/> as it was set; zero for a default, which may have changed since the bootstrap.</summary>
    internal int ExplicitShards { get; private init; }

    /// <summary>The thresholds for shard splits and merges.</summary>
    internal GrowthSettings Growth { get; init; } = new();

    /// <summary>True if HOCON gives <see cref="GrowthSettings.SplitAboveBytes"/> a size, which may equal the default.</summary>
    internal bool HasExplicitSplitBytes { get; init; }

    /// <summary>True if the size at which a shard splits depends on how the region was bootstrapped.</summary>
    internal bool DerivesSplitBytes => !HasExplicitSplitBytes && Growth.SplitAboveBytes == GrowthSettings.DefaultSplitBytes;

    /// <summary>The settings of transactions.</summary>
    internal TransactionSettings Transactions { get; init; } = new();

    /// <summary>The group settings of each shard. The region sets the name, members and bootstrap mode itself.</summary>
    /// <remarks>Of the limits in <see cref="GroupSettings.Feed"/>, only those that were set explicitly apply.</remarks>
    public required GroupSettings Group { get; init => field = RegionRetention.UnlessSet(value); }

    /// <summary>The embedded reference configuration.</summary>
    internal static Config Reference { get; } = ConfigurationFactory.FromResource<RegionSettings>("Akka.Smr.Aggregates.reference.conf");

    /// <summary>The name of this node's member in all groups; known once the region starts.</summary>
    internal string NodeName => Group.NodeName;

    /// <summary>The number of nodes that bootstrap the region.</summary>
    internal int BootstrapNodes => Members.Count > 0 ? Members.Count : ExpectNodes;

    /// <summary>
    /// The fewest shards that give each of those nodes a replica. The bootstrap reads the number from a heartbeat in the coordinator
    /// group's log, so nodes with another default still create one plan.
    /// </summary>
    private int DefaultShards => 1 + (Math.Max(0, BootstrapNodes - 1) / Math.Max(1, Replicas));

    /// <summary>
    /// The number of those nodes that bootstrap the coordinator group. It is odd from three on, because one more member would not improve
    /// fault tolerance.
    /// </summary>
    internal int CoordinatorCount => BootstrapNodes switch { >= 5 => 5, >= 3 => 3, var few => few };

    /// <summary>The initial members of the coordinator group, if there is a member list.</summary>
    internal IReadOnlyList<MemberAddress> CoordinatorMembers => [.. Members.Take(CoordinatorCount)];

    /// <summary>Returns the limit on active aggregates for a shard that starts while the region has this many shards.</summary>
    internal int AwakeAggregatesAmong(int shards) => AwakeAggregates > 0 ? AwakeAggregates
        : State == AggregateStorage.Disk ? MinAwakePerShard
        : Math.Max(MinAwakePerShard, AwakePerRegion / Math.Max(1, shards));

    /// <summary>Returns <see cref="Growth"/> with the default size for the region that has this plan.</summary>
    internal GrowthSettings GrowthIn(RegionPlan plan) =>
        plan.HasLargeShards && DerivesSplitBytes ? Growth with { SplitAboveBytes = GrowthSettings.LargeSplitBytes } : Growth;

    /// <summary>Compares settings by value, including the member list.</summary>
    internal bool IsSameAs(RegionSettings other) =>
        (this with { Members = other.Members, Group = other.Group }) == other && Members.SequenceEqual(other.Members)
            && Group.IsSameAs(other.Group);

    /// <summary>
    /// Reads <c>akka.smr.regions.NAME</c>, falling back to <c>akka.smr.region</c> and then to the reference configuration. Throws a
    /// <see cref="ConfigurationException"/> that names the key for a malformed value or an unknown key. Ranges are validated when the
    /// region starts.
    /// </summary>
    /// <param name="name">The region's name.</param>
    /// <param name="config">The whole configuration.</param>
    public static RegionSettings Create(string name, Config config) => RegionSettingsParser.Read(name, config);
}
