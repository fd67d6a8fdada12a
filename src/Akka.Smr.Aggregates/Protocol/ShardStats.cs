using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates.Protocol;

/// <summary>Queries a shard for its size and load.</summary>
internal sealed record GetShardStats : IRegionMessage
{
    /// <summary>True to get only <see cref="ShardStats.HasImportGap"/>, which leaves the measurement of the load alone.</summary>
    [OmittedWhileEmpty]
    public bool IsForGaps { get; init; }
}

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

    /// <summary>The part of <see cref="Bytes"/> that is sessions.</summary>
    [OmittedWhileEmpty]
    public long SessionBytes { get; init; }

    /// <summary>The time that this replica's state machine has spent on commands and queries since it started.</summary>
    [OmittedWhileEmpty]
    public long BusyTicks { get; init; }

    /// <summary>True if one slice has taken most of that time since the previous reply.</summary>
    [OmittedWhileEmpty]
    public bool HasHotSlice { get; init; }

    /// <summary>True if the shard's feed lacks events that an imported snapshot has replaced.</summary>
    [OmittedWhileEmpty]
    public bool HasImportGap { get; init; }

    public static ShardStats OfGaps(bool hasImportGap) => new(0, 0, 0, 0, default) { HasImportGap = hasImportGap };
}
