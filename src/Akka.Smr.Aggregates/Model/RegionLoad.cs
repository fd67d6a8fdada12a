using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates.Placement;

/// <summary>The size and load of a region's shards, as last measured.</summary>
/// <param name="Shards">Sorted by number. Omits shards without slices and shards whose slices have just changed.</param>
public sealed record RegionLoad(IReadOnlyList<ShardLoad> Shards) : IRegionMessage;

/// <summary>The size and load of one shard.</summary>
/// <param name="Shard">The number of its group.</param>
/// <param name="Slices">The number of slices.</param>
/// <param name="Aggregates">The number of aggregates.</param>
/// <param name="Bytes">The estimated serialized size of the aggregates and their sessions on each replica.</param>
/// <param name="Commands">The average number of commands per second between the last two measurements. Queries are not counted.</param>
public sealed record ShardLoad(int Shard, int Slices, long Aggregates, long Bytes, long Commands)
{
    /// <summary>True if the shard is busy enough to split, but does not, because a further shard would find no idle core.</summary>
    [OmittedWhileEmpty]
    public bool LacksIdleCore { get; init; }
}
