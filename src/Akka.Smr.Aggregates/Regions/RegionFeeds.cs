using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Clients;
using Akka.Smr.Retries;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>Finds the shards of a region that may have events.</summary>
internal static class RegionFeeds
{
    /// <summary>Returns their numbers. The group of an unused shard may never be bootstrapped.</summary>
    public static IEnumerable<int> Used(RegionPlan plan) =>
        plan.Shards.Where(static group => !group.IsUnused).Select(static group => group.Number).Except(plan.AbandonedShards);

    /// <summary>Returns their clients by number, according to the latest plan. Throws if that is unavailable.</summary>
    public static async Task<Dictionary<int, SmrClient>> Of(Smr smr, string region, CancellationToken cancellation)
    {
        var groups = RegionExtension.Of(smr.System).GroupsOf(region);
        var request = PlanRequest.Ask<RegionPlan>(smr.Client(groups.NameOf(0)), new ShowPlan(), MessageKind.Query, cancellation);
        var plan = (await request.ConfigureAwait(false)).ValueOrThrow()!;
        return plan.IsFounded
            ? Used(plan).ToDictionary(static number => number, number => groups.ClientOf(number, plan))
            : throw new SmrRejectedException(SmrRejection.Unavailable, $"The region \"{region}\" has not started yet. Try again later.");
    }
}
