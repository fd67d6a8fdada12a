using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates.Protocol;

/// <summary>To a shard, as a query: what does it hold, and how busy is it?</summary>
internal sealed record GetShardStats : IRegionMessage;

/// <summary>The answer to <see cref="GetShardStats"/>, by one replica. Others may say a little more or less.</summary>
/// <param name="Slices">How many it serves.</param>
/// <param name="Aggregates">How many there are.</param>
/// <param name="Bytes">About how many bytes they take, serialized, with their sessions.</param>
/// <param name="Commands">How many commands this replica has run since it started: two answers tell how many a second.</param>
/// <param name="At">The group's time.</param>
internal sealed record ShardStats(int Slices, long Aggregates, long Bytes, long Commands, TimeSpan At) : IRegionMessage;
