using Akka.Configuration;
using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates;

/// <summary>
/// All settings of one region on one node: <c>akka.smr.regions.NAME</c>, over the defaults in <c>akka.smr.region</c>. The comments of
/// <c>reference.conf</c> say the bounds of each, and what depends on it.
/// </summary>
public sealed record RegionSettings
{
    /// <summary>The region's name: letters, digits, '-' and '_', at most 48.</summary>
    public required string Name { get; init; }

    /// <summary>The nodes that found the region, the same list on all of them. May be empty with <see cref="ExpectNodes"/>.</summary>
    public IReadOnlyList<MemberAddress> Members { get; init; } = [];

    /// <summary>Without a list: the region begins when so many nodes of the cluster have come. Zero: the list counts.</summary>
    public int ExpectNodes { get; init; }

    /// <summary>Only cluster nodes with this role have aggregates. Empty: all.</summary>
    public string Role { get; init; } = "";

    /// <summary>What this node shares the fate of. Empty: the node's first cluster role that begins with <see cref="ZoneRole"/>.</summary>
    public string Zone { get; init; } = "";

    /// <summary>How the cluster roles begin that are zones.</summary>
    public string ZoneRole { get; init; } = "zone-";

    /// <summary>How many shards a new region has.</summary>
    public int Shards { get; init; } = 32;

    /// <summary>How many members each shard has.</summary>
    public int Replicas { get; init; } = 3;

    /// <summary>How many shards may change their members at the same time, and how many may split or merge.</summary>
    public int MovesAtOnce { get; init; } = 2;

    /// <summary>How often a node says that it is there, and asks whether anything has moved.</summary>
    public TimeSpan BeaconInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>A node that was not heard for so long gets no members.</summary>
    public TimeSpan AwayAfter { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>A node that was not heard for so long is replaced by others.</summary>
    public TimeSpan ReplaceAfter { get; init; } = TimeSpan.FromMinutes(30);

    /// <summary>So long after a shard has moved away from a node, what it has stored there is erased. Zero for never; at most 30 days.</summary>
    public TimeSpan EraseAfter { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>How many aggregates of a shard are kept as objects on each node.</summary>
    public int AwakeAggregates { get; init; } = 1000;

    /// <summary>When shards split and merge.</summary>
    public GrowthSettings Growth { get; init; } = new();

    /// <summary>The settings of each shard. Its name, members and beginning are the region's business.</summary>
    /// <remarks>All events are retained unless <see cref="GroupSettings.Feed"/> is set.</remarks>
    public required GroupSettings Group { get; init => field = RegionRetention.UnlessSet(value); }

    /// <summary>The embedded reference configuration.</summary>
    internal static Config Reference { get; } = ConfigurationFactory.FromResource<RegionSettings>("Akka.Smr.Aggregates.reference.conf");

    /// <summary>The name of this node's member in all groups; known once the region starts.</summary>
    internal string NodeName => Group.NodeName;

    /// <summary>With how many nodes the region is founded.</summary>
    internal int FoundingNodes => Members.Count > 0 ? Members.Count : ExpectNodes;

    /// <summary>How many of them found the group that keeps the plan: an odd number, for one more would make nothing safer.</summary>
    internal int KeeperCount => FoundingNodes switch { >= 5 => 5, >= 3 => 3, var few => few };

    /// <summary>Those who do, where there is a list.</summary>
    internal IReadOnlyList<MemberAddress> Keepers => [.. Members.Take(KeeperCount)];

    /// <summary>Whether these settings say the same, list of members included.</summary>
    internal bool IsSameAs(RegionSettings other) =>
        (this with { Members = other.Members, Group = other.Group }) == other && Members.SequenceEqual(other.Members) && Group.IsSameAs(other.Group);

    /// <summary>
    /// Reads <c>akka.smr.regions.NAME</c> of a whole configuration, over <c>akka.smr.region</c>, over the reference. Throws
    /// <see cref="ConfigurationException"/>, naming the key, for a value of the wrong form and for a key that does not exist; ranges are judged when the region starts.
    /// </summary>
    /// <param name="name">The region's name.</param>
    /// <param name="config">The whole configuration.</param>
    public static RegionSettings Create(string name, Config config) => RegionSettingsParser.Read(name, config);
}
