namespace Akka.Smr.Aggregates;

/// <summary>When the shards of a region split and merge by themselves: the section <c>growth</c>. Those of the node that was heard last count.</summary>
public sealed record GrowthSettings
{
    /// <summary>How often shards are weighed; 100 ms to 1 h.</summary>
    public TimeSpan WeighInterval { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>A shard splits whose aggregates and sessions have more bytes. Zero: none splits for its size.</summary>
    public long SplitAboveBytes { get; init; } = 64L << 20;

    /// <summary>A shard splits that runs more commands a second. Zero: none splits for its work.</summary>
    public int SplitAboveCommands { get; init; } = 5000;

    /// <summary>Two shards merge that have both been below a quarter of these limits for so long; at most 30 d. Zero: none merge.</summary>
    public TimeSpan MergeAfter { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>No merge leaves fewer shards with slices; at most <see cref="MaxShards"/>. Zero: as many as the region was founded with.</summary>
    public int MinShards { get; init; }

    /// <summary>No split makes more shards with slices; 1 to 1024.</summary>
    public int MaxShards { get; init; } = 256;
}
