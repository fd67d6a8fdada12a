using System.Text.Json.Serialization;
using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates.Placement;

/// <summary>
/// Where the aggregates of a region live. It is itself replicated: all nodes come to the same one, and an older one never takes the place of a newer.
/// </summary>
public sealed record RegionPlan : IRegionMessage
{
    /// <summary>Grows with every change.</summary>
    public long Version { get; init; }

    /// <summary>How many members each group is to have.</summary>
    public int Replicas { get; init; }

    /// <summary>Whether an operator holds it: nothing moves then by itself.</summary>
    public bool IsHeld { get; init; }

    /// <summary>The nodes that may have members, sorted by name.</summary>
    public IReadOnlyList<RegionNode> Nodes { get; init; } = [];

    /// <summary>
    /// The groups, by number. Number 0 keeps this plan and has no aggregates; the others are the shards. Without shards the region still waits for
    /// its first nodes. A shard that was merged into another stays, without slices: it keeps its events, and serves the next split.
    /// </summary>
    public IReadOnlyList<RegionGroup> Groups { get; init; } = [];

    /// <summary>For each of the 1,024 slices the number of the group that holds its aggregates; empty while there are no shards.</summary>
    public IReadOnlyList<int> Slices { get; init; } = [];

    /// <summary>The slices that are on their way from one shard to another. Until their handover is over they stand in <see cref="Slices"/> where they were.</summary>
    [OmittedWhileEmpty]
    public IReadOnlyList<RegionHandover> Handovers { get; init; } = [];

    /// <summary>With how many shards it was founded; zero until the first handover, for they can be counted until then.</summary>
    [JsonInclude]
    [OmittedWhileEmpty]
    internal int FoundedWith { get; init; }

    /// <summary>With how many shards it was founded.</summary>
    internal int FirstShards => FoundedWith > 0 ? FoundedWith : Groups.Count - 1;

    /// <summary>Whether there are shards.</summary>
    internal bool IsFounded => Slices.Count > 0;

    /// <summary>Whether members or slices are on their way.</summary>
    internal bool IsMoving => Handovers.Count > 0 || Groups.Any(static group => group.IsMoving);

    /// <summary>The node of a name; null if the region has none.</summary>
    internal RegionNode? Find(string node) => Nodes.FirstOrDefault(known => known.Name == node);

    /// <summary>The group of a number; null if the region has none.</summary>
    internal RegionGroup? Find(int number) => Groups.FirstOrDefault(group => group.Number == number);

    /// <summary>The slices of a shard, in order.</summary>
    internal IReadOnlyList<int> SlicesOf(int shard) => [.. Enumerable.Range(0, Slices.Count).Where(slice => Slices[slice] == shard)];

    /// <summary>Whether a shard gives or takes slices. It takes part in one handover at a time.</summary>
    internal bool IsHandingOver(int shard) => Handovers.Any(handover => handover.From == shard || handover.To == shard);

    /// <summary>Where the members of a group are.</summary>
    internal IReadOnlyList<string> AddressesOf(RegionGroup group) => [.. group.Members.Select(Find).OfType<RegionNode>().Select(static node => node.Address)];

    /// <summary>Where the members of a group are; nowhere if there is no such group.</summary>
    internal IReadOnlyList<string> AddressesOf(int number) => Find(number) is { } group ? AddressesOf(group) : [];

    /// <summary>The same with another form of one group.</summary>
    internal RegionPlan With(RegionGroup changed) =>
        this with { Version = Version + 1, Groups = [.. Groups.Select(group => group.Number == changed.Number ? changed : group)] };
}

/// <summary>A node that may have members of a region's groups.</summary>
/// <param name="Name">Its member's name in all groups.</param>
/// <param name="Address">Where it is.</param>
/// <param name="Zone">What it shares the fate of; empty for nobody's. No two members of a group are in one zone if it can be avoided.</param>
public sealed record RegionNode(string Name, string Address, string Zone)
{
    /// <summary>Whether it was told to give up its members.</summary>
    public bool IsLeaving { get; init; }

    /// <summary>When it was last heard, in the time of the region's own group.</summary>
    public TimeSpan HeardAt { get; init; }
}

/// <summary>One group of a region.</summary>
/// <param name="Number">0 for the one that keeps the plan.</param>
/// <param name="Members">The names of its members' nodes. Of a new group the first one leads, if it can.</param>
public sealed record RegionGroup(int Number, IReadOnlyList<string> Members)
{
    /// <summary>The node that is on its way to become a member; null for none.</summary>
    public string? Joining { get; init; }

    /// <summary>The member that goes as soon as nobody is on its way; null for none.</summary>
    public string? Leaving { get; init; }

    /// <summary>Whether its members are no longer those that have founded it.</summary>
    public bool HasMoved { get; init; }

    /// <summary>Whether it was made for a split, and no slice is known to have come to it yet.</summary>
    [JsonInclude]
    [OmittedWhileEmpty]
    internal bool IsUnused { get; init; }

    internal bool IsMoving => Joining is not null || Leaving is not null;

    /// <summary>Whether a node has a replica of it, or is to have one.</summary>
    internal bool Needs(string node) => Joining == node || Members.Contains(node);

    /// <summary>Whether a node may have had a replica of it, and has nothing to do with it any more.</summary>
    internal bool HasLeft(string node) => HasMoved && !Needs(node) && Leaving != node;
}
