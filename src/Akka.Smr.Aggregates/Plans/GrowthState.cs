using System.Collections.Immutable;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;

namespace Akka.Smr.Aggregates.Plans;

/// <summary>The coordinator's state for deciding splits and merges.</summary>
/// <param name="Limits">The most recently reported settings.</param>
internal sealed record GrowthState(GrowthSettings Limits)
{
    // The fill level below which a shard may merge. Two such shards together are still far from splitting again.
    private const double MergeThreshold = 0.25;

    /// <summary>The nodes that have reported shard statistics. Any other node may run a version without handovers.</summary>
    public IReadOnlyList<string> Able { get; init; } = [];

    /// <summary>
    /// The load of each shard. Invariant: each entry was measured for the shard's current slices, and no shard in a handover has one.
    /// </summary>
    public ImmutableSortedDictionary<int, ShardLoad> Loads { get; init; } = ImmutableSortedDictionary<int, ShardLoad>.Empty;

    /// <summary>For the shards in <see cref="Loads"/> that are small enough to merge, the time since when they have been.</summary>
    public ImmutableSortedDictionary<int, TimeSpan> SmallSince { get; init; } = ImmutableSortedDictionary<int, TimeSpan>.Empty;

    /// <summary>The last handover number. Numbers are never reused.</summary>
    public long LastHandover { get; init; }

    /// <summary>The last shard number. Numbers are never reused, because the data of a removed group may still be stored.</summary>
    public int LastShard { get; init; }

    /// <summary>The numbers that a split skips, in ascending order. They stay reserved for the same reason.</summary>
    [OmittedWhileEmpty]
    public IReadOnlyList<int> ReservedNumbers { get; init; } = [];

    public GrowthState Reserve(IEnumerable<int> numbers) => this with { ReservedNumbers = [.. ReservedNumbers.Union(numbers).Order()] };

    /// <summary>Returns a shard's size or load as a fraction of the nearest limit.</summary>
    public double FillOf(ShardLoad load) => Math.Max(SizeFillOf(load), LoadFillOf(load));

    /// <summary>
    /// Returns a shard's size as a fraction of its limit. The sessions of a large shard have the limit of an ordinary one, so that it
    /// splits before its session table is full.
    /// </summary>
    public double SizeFillOf(ShardLoad load) => Limits.SplitAboveBytes > 0
        ? Math.Max((double)load.Bytes / Limits.SplitAboveBytes, (double)load.SessionBytes / GrowthSettings.DefaultSplitBytes)
        : 0;

    public bool IsOverloaded(ShardLoad load) => Limits.IsOverloaded(load.IsSaturated, load.Commands);

    /// <summary>Applies a node's report, ignoring measurements taken before slices moved.</summary>
    public GrowthState WithReport(ShardStatsReport report, RegionPlan plan, TimeSpan now)
    {
        var next = this with
        {
            Limits = report.Limits,
            Able = [.. plan.Nodes.Select(static node => node.Name).Where(node => node == report.Node || Able.Contains(node))]
        };
        var slices = plan.Slices.CountBy(static shard => shard).ToDictionary();
        foreach (var load in report.Loads.Where(
            load => slices.GetValueOrDefault(load.Shard, -1) == load.Slices && !plan.IsHandingOver(load.Shard)))
        {
            next = next with
            {
                Loads = next.Loads.SetItem(load.Shard, load),
                SmallSince = next.FillOf(load) < MergeThreshold
                    ? next.SmallSince.SetItem(load.Shard, SmallSince.GetValueOrDefault(load.Shard, now))
                    : next.SmallSince.Remove(load.Shard),
            };
        }

        return next;
    }

    private double LoadFillOf(ShardLoad load) => Limits.SplitAboveCommands > 0
        ? Math.Max((double)load.Commands / Limits.SplitAboveCommands, (double)load.BusyPercent / ShardLoad.SaturatedPercent)
        : 0;
}
