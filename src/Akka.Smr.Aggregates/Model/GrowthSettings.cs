namespace Akka.Smr.Aggregates;

/// <summary>
/// Controls automatic shard splits and merges: the <c>growth</c> section. The settings of the node that reported last apply.
/// The plan stores them as JSON, so the properties must stay public.
/// </summary>
internal sealed record GrowthSettings
{
    internal const long DefaultSplitBytes = 64L << 20;
    internal const long LargeSplitBytes = 512L << 20;

    /// <summary>The interval at which shard size and load are measured; 100 ms to 1 h.</summary>
    public TimeSpan WeighInterval { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>
    /// A shard splits when its aggregates and sessions exceed this size. Zero disables splitting by size. The default stands for 512 MiB in
    /// a region that was bootstrapped with <see cref="AggregateStorage.Disk"/> at feature level 9 or later.
    /// </summary>
    public long SplitAboveBytes { get; init; } = DefaultSplitBytes;

    /// <summary>
    /// A shard splits when it runs more commands per second than this, and at any rate when its state machine is the limit. Both need an
    /// idle core for the new shard. Zero disables both.
    /// </summary>
    public int SplitAboveCommands { get; init; } = 5000;

    /// <summary>
    /// Two shards merge when both have been below a quarter of the split limits for this long; at most 30 d. Zero disables merging.
    /// </summary>
    public TimeSpan MergeAfter { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// The minimum number of non-empty shards that merges leave; at most <see cref="MaxShards"/>. Zero means the region's initial shard
    /// count.
    /// </summary>
    public int MinShards { get; init; }

    /// <summary>The maximum number of non-empty shards that splits create; 1 to 1024.</summary>
    public int MaxShards { get; init; } = 256;

    /// <summary>Returns true if a shard's load is a reason to split it.</summary>
    internal bool IsOverloaded(bool isSaturated, double rate) => SplitAboveCommands > 0 && (isSaturated || rate > SplitAboveCommands);
}
