using System.Collections.Immutable;
using Akka.Smr.Aggregates.Placement;

namespace Akka.Smr.Aggregates.Plans;

/// <summary>What the keepers of a plan know for splits and merges.</summary>
/// <param name="Limits">What was said last.</param>
internal sealed record GrowthState(GrowthSettings Limits)
{
    // Two such shards together are still far from splitting again.
    private const double Small = 0.25;

    /// <summary>The nodes that have weighed their shards. All others may be of a version that knows no handovers.</summary>
    public IReadOnlyList<string> Able { get; init; } = [];

    /// <summary>By shard. Invariant: each is of the slices that its shard has now, and none is of a shard in a handover.</summary>
    public ImmutableSortedDictionary<int, ShardLoad> Loads { get; init; } = ImmutableSortedDictionary<int, ShardLoad>.Empty;

    /// <summary>Of these, since when each has been small enough to merge.</summary>
    public ImmutableSortedDictionary<int, TimeSpan> SmallSince { get; init; } = ImmutableSortedDictionary<int, TimeSpan>.Empty;

    /// <summary>No number is given to two handovers.</summary>
    public long LastHandover { get; init; }

    /// <summary>Nor to two groups: the disks of the first may still be there.</summary>
    public int LastShard { get; init; }

    /// <summary>How much of the nearer limit a shard has reached; above 1 it is to split.</summary>
    public double FillOf(ShardLoad load) => Math.Max(
        Limits.SplitAboveBytes > 0 ? (double)load.Bytes / Limits.SplitAboveBytes : 0,
        Limits.SplitAboveCommands > 0 ? (double)load.Commands / Limits.SplitAboveCommands : 0);

    /// <summary>Takes a node's report in, but for what it has weighed before slices moved.</summary>
    public GrowthState Hear(ShardStatsReport report, RegionPlan plan, TimeSpan now)
    {
        var next = this with { Limits = report.Limits, Able = [.. plan.Nodes.Select(static node => node.Name).Where(node => node == report.Node || Able.Contains(node))] };
        var slices = plan.Slices.CountBy(static shard => shard).ToDictionary();
        foreach (var load in report.Loads.Where(load => slices.GetValueOrDefault(load.Shard, -1) == load.Slices && !plan.IsHandingOver(load.Shard)))
        {
            next = next with
            {
                Loads = next.Loads.SetItem(load.Shard, load),
                SmallSince = next.FillOf(load) < Small ? next.SmallSince.SetItem(load.Shard, SmallSince.GetValueOrDefault(load.Shard, now)) : next.SmallSince.Remove(load.Shard),
            };
        }

        return next;
    }
}
