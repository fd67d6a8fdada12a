using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Clients;
using Akka.Smr.Retries;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>Finds the shards of a region that may have events.</summary>
internal static class RegionFeeds
{
    /// <summary>Returns those that a plan knows of. The group of an unused shard may never be bootstrapped.</summary>
    public static IEnumerable<int> Used(RegionPlan plan) =>
        plan.Shards.Where(static group => !group.IsUnused).Select(static group => group.Number).Except(plan.AbandonedShards);

    /// <summary>
    /// Returns the clients of all shards that have acknowledged an event, by number. The new shard of a split does so before the plan shows
    /// it as used. Throws if the plan or the source of such a split is unavailable.
    /// </summary>
    public static async Task<Dictionary<int, SmrClient>> Of(Smr smr, string region, CancellationToken cancellation)
    {
        var groups = RegionExtension.Of(smr.System).GroupsOf(region);
        var request = PlanRequest.Ask<RegionPlan>(smr.Client(groups.NameOf(0)), new ShowPlan(), MessageKind.Query, cancellation);
        var result = await request.ConfigureAwait(false);
        cancellation.ThrowIfCancellationRequested();
        if (result.ValueOrThrow() is not { IsFounded: true } plan)
            throw new SmrRejectedException(SmrRejection.Unavailable, $"The region \"{region}\" has not started yet. Try again later.");
        var withData = await ShardsWithData.Read(groups, plan, cancellation).ConfigureAwait(false);
        return withData.Shards.Select(static shard => shard.Number).Except(plan.AbandonedShards)
            .ToDictionary(static number => number, number => groups.ClientOf(number, plan));
    }
}
