using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates.Protocol;

/// <summary>Queries a shard for its size and load.</summary>
internal sealed record GetShardStats : IRegionMessage;

/// <summary>One replica's reply to <see cref="GetShardStats"/>. Other replicas may report slightly different values.</summary>
/// <param name="Slices">The number of slices served.</param>
/// <param name="Aggregates">The number of aggregates.</param>
/// <param name="Bytes">The approximate serialized size of the aggregates and their sessions.</param>
/// <param name="Commands">The number of commands that this replica has run since it started. The rate is computed from two replies.</param>
/// <param name="At">The group's cluster time.</param>
internal sealed record ShardStats(int Slices, long Aggregates, long Bytes, long Commands, TimeSpan At) : IRegionMessage
{
    /// <summary>The number of aggregates that transactions have locked.</summary>
    [OmittedWhileEmpty]
    public int Locks { get; init; }
}
