using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;

namespace Akka.Smr.Aggregates.Plans;

/// <summary>To be done outside: bring slices of a handover from the one shard to the other, and close it. It may be begun any number of times.</summary>
/// <param name="What">Which slices, from where to where.</param>
/// <param name="FromAt">Where the members of the one that gives are.</param>
/// <param name="ToAt">Where the members of the one that takes are.</param>
internal sealed record RunHandover(RegionHandover What, IReadOnlyList<string> FromAt, IReadOnlyList<string> ToAt) : IRegionMessage;

/// <summary>The answer to <see cref="RunHandover"/>: it is closed.</summary>
/// <param name="Number">Of the handover.</param>
/// <param name="Slices">Those that have moved. All others are served where they were.</param>
internal sealed record HandedOver(long Number, IReadOnlyList<int> Slices) : IRegionMessage;

/// <summary>A node's: what the shards hold that it is to lead. It also shows that the node is of a version whose shards can split and merge.</summary>
internal sealed record ShardStatsReport(string Node, GrowthSettings Limits, IReadOnlyList<ShardLoad> Loads) : IRegionMessage;

/// <summary>An operator asks what the shards hold. The answer is a <see cref="RegionLoad"/>.</summary>
internal sealed record ShowLoad : IRegionMessage;

/// <summary>An operator's: half of a shard's slices are to go to one that has none. The answer is the plan.</summary>
internal sealed record SplitShard(int Shard) : IRegionMessage;

/// <summary>An operator's: all of a shard's slices are to go to another. The answer is the plan.</summary>
internal sealed record MergeShard(int Shard, int Into) : IRegionMessage;
