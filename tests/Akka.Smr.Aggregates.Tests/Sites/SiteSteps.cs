using Akka.Actor;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Sites.TwoSites;

namespace Akka.Smr.Aggregates.Tests.Sites;

/// <summary>The steps that the tests of one region on two sites share.</summary>
internal static class SiteSteps
{
    public const string Orders = "orders";

    public static readonly string[] Ids = [.. Enumerable.Range(0, 12).Select(static number => $"purse-{number}")];
    public static readonly SmrQuery Local = new(new GetBookings(), ReadConsistency.Local);

    public static List<string> HostsOf(TwoSites sites, string site, int shard) =>
        [.. sites.Running(site).Where(node => sites.On(node).HasReplica($"{Orders}.{shard}"))];

    public static void BookAll(TwoSites sites, string node, int operation)
    {
        foreach (var id in Ids)
        {
            object? reply = null;
            sites.Until(
                $"{id} takes a command", () => $"{reply}",
                () => (reply = sites.Ask(node, Orders, id, new SmrCommand(new Book(operation, 0), $"test {operation}", 1))) is int);
        }
    }

    public static void Split(SimulatedWorld world, TwoSites sites, string site)
    {
        SmrResult<RegionPlan> started = default;
        var shard = sites.PlanOf(site, Orders).Slices[Slices.Of(Ids[0])];
        var before = sites.PlanOf(site, Orders).SlicesOf(shard).Count;
        sites.Until(
            "the split starts", () => $"{started.Detail}",
            () => (started = world.RunUntil(sites.On(sites.Running(site)[0]).Region(Orders).Split(shard), Long)).IsDone);
        sites.Until("the split ends", () => "", () => sites.PlanOf(site, Orders).Handovers.Count == 0);
        Assert.Equal(before / 2, sites.PlanOf(site, Orders).SlicesOf(shard).Count);
    }

    public static void AssertLocalReads(TwoSites sites, string site, int[] operations)
    {
        foreach (var (node, id) in sites.Running(site).SelectMany(static node => Ids.Select(id => (node, id))))
        {
            object? reply = null;
            sites.Until(
                $"{node} reads {id}", () => $"{reply}",
                () => (reply = sites.Ask(node, Orders, id, Local)) is Bookings found
                    && found.All.Select(static book => book.Operation).SequenceEqual(operations));
        }
    }

    public static void AssertRejectsAllButLocalReads(SimulatedWorld world, TwoSites sites, string node)
    {
        var began = world.Now;
        AssertNotPrimary(sites.Ask(node, Orders, Ids[0], new Book(9, 0)));
        AssertNotPrimary(sites.Ask(node, Orders, Ids[0], new GetBookings()));
        AssertNotPrimary(sites.Ask(node, Orders, Ids[0], new SmrBoundedQuery(new GetBookings(), ReadBound.AtLeast(1))));
        var transaction = sites.On(node).Transaction("test", 1)
            .Execute(Orders, Ids[0], new Book(9, 1)).Execute(Orders, Ids[1], new Book(9, -1));
        Assert.Equal(SmrRejection.NotPrimary, world.RunUntil(transaction.Commit(), Long).Rejection);
        Assert.InRange(world.Now - began, TimeSpan.Zero, TimeSpan.FromSeconds(1));
    }

    public static void AssertNotPrimary(object reply) =>
        Assert.Equal(SmrRejection.NotPrimary, Assert.IsType<SmrRejectedException>(Assert.IsType<Status.Failure>(reply).Cause).Reason);
}
