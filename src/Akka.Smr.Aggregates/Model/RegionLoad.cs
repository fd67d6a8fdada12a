using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates.Placement;

/// <summary>What the shards of a region hold and do, as they were last weighed.</summary>
/// <param name="Shards">By number. One without slices is missing, and so is one whose slices have just changed.</param>
public sealed record RegionLoad(IReadOnlyList<ShardLoad> Shards) : IRegionMessage;

/// <summary>What one shard holds and does.</summary>
/// <param name="Shard">The number of its group.</param>
/// <param name="Slices">How many it has.</param>
/// <param name="Aggregates">How many there are.</param>
/// <param name="Bytes">An estimate of what they take on each of its nodes, serialized, with their sessions.</param>
/// <param name="Commands">How many it has run in a second, on average between the last two weighings. Queries don't count.</param>
public sealed record ShardLoad(int Shard, int Slices, long Aggregates, long Bytes, long Commands);
