using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Aggregates.Testing;
using Akka.Smr.Product.Simulation.Runner;

namespace Akka.Smr.Product.Simulation.Checks;

/// <summary>Checks that each plan lists only the primary's nodes, and that each slice is served by exactly the shard it names.</summary>
internal static class SliceCheck
{
    public static void Verify(ProductRun run) =>
        run.Regions.ForEach(region => run.Admin.Until("each slice is served once", () => ProblemOf(run, region)));

    private static string? ProblemOf(ProductRun run, string region)
    {
        var plan = run.Admin.PlanOf(region);
        if (SettledRegion.FindUnrest(region, plan) is { } unrest)
            return unrest;
        if (run.Fleet.Standbys.Find(host => plan.Find(host.Name) is not null) is { } foreign)
            return $"The plan of {region} lists {foreign}.";
        foreach (var shard in plan.Shards.Where(static group => !group.IsUnused).Select(static group => group.Number))
        {
            var held = run.Admin.Done(
                "read a shard's slices",
                host => RegionExtension.Of(host.System).GroupsOf(region).ClientOf(shard, plan).Query<Holdings>(new GetHoldings()));
            if (SettledRegion.FindWrongSlices(region, plan, shard, held) is { } wrong)
                return wrong;
        }

        return null;
    }
}
