using Akka.Actor;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Regions.Purging;
using Akka.Smr.Aggregates.Regions.Transactions;
using Akka.Smr.Clients;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>Finds out whether all shards of a region serve this node. Its reads take the route of a command. Thread-safe.</summary>
internal sealed class ServiceProbe(Smr smr, RegionExtension.Running region)
{
    private const int ShardsAskedAtOnce = 32;

    /// <summary>Returns the reason why a shard does not serve, or null.</summary>
    public async Task<string?> FindObstacle(CancellationToken cancellationToken)
    {
        // The region holds this read until it has bootstrapped.
        if (await Read(slice: 0, cancellationToken).ConfigureAwait(false) is { IsDone: false } first)
            return first.Detail ?? "";
        var plan = region.Metrics.Plan;
        if (!plan.IsFounded)
            return RegionWait.Describe(region.Groups, plan);
        if (plan.AwaitsErasures)
            return RestoreGate.Describe(region.Groups.Settings.Name);
        foreach (var slices in OneSliceOfEachShard(plan).Skip(1).Chunk(ShardsAskedAtOnce))
        {
            var reads = await Task.WhenAll(slices.Select(slice => Read(slice, cancellationToken))).ConfigureAwait(false);
            if (Array.FindIndex(reads, static read => !read.IsDone) is var failed and >= 0)
                return $"Shard {plan.Slices[slices[failed]]}: {reads[failed].Detail}";
        }

        return null;
    }

    /// <summary>Reads from the leader of a slice's shard.</summary>
    public Task<SmrResult<object?>> Read(int slice, CancellationToken cancellationToken)
    {
        var (_, caller, result) = smr.Client(region.Groups.NameOf(0)).NewCall<object?>(cancellationToken);
        var query = new SmrQuery(new GetHoldings(), ReadConsistency.Linearizable);
        region.Region.Tell(new RouteUnordered(slice, query, caller), ActorRefs.NoSender);
        return result;
    }

    private static IEnumerable<int> OneSliceOfEachShard(RegionPlan plan) =>
        Enumerable.Range(0, plan.Slices.Count).DistinctBy(slice => plan.Slices[slice]);
}
