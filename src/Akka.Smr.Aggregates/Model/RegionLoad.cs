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
    /// <summary>The <see cref="BusyPercent"/> from which a state machine counts as the limit of its shard.</summary>
    internal const int SaturatedPercent = 75;

    /// <summary>True if the shard is busy enough to split, but does not, because a further shard would find no idle core.</summary>
    [OmittedWhileEmpty]
    public bool LacksIdleCore { get; init; }

    /// <summary>
    /// The share of the time between the last two measurements that the state machine has spent on commands and queries, from 0 to 100.
    /// It omits the time for which asynchronous handlers wait.
    /// </summary>
    [OmittedWhileEmpty]
    public int BusyPercent { get; init; }

    /// <summary>True if the state machine is the limit: it was busy for at least 75 % of two consecutive intervals.</summary>
    [OmittedWhileEmpty]
    public bool IsSaturated { get; init; }

    /// <summary>True if the shard is busy enough to split, but does not, because one slice has most of its load.</summary>
    [OmittedWhileEmpty]
    public bool HasHotSlice { get; init; }

    /// <summary>
    /// The part of <see cref="Bytes"/> that is sessions, if they have a limit of their own. That is so in a region whose shards split at
    /// 512 MiB by default. Zero in any other region.
    /// </summary>
    [OmittedWhileEmpty]
    public long SessionBytes { get; init; }
}
