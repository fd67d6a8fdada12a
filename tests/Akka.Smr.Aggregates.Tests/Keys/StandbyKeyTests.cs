using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Tests.Sites;
using Akka.Smr.Aggregates.Tests.Transactions;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Sites.TwoSites;

namespace Akka.Smr.Aggregates.Tests.Keys;

/// <summary>Idempotency keys of a region with a standby. Runs on simulated nodes.</summary>
[Trait("Category", "Slow")]
public sealed class StandbyKeyTests
{
    private const string Orders = "orders";

    [Fact]
    public void Keys_are_accepted_while_the_standby_is_silent_and_survive_a_promotion() => SimulatedWorld.Run(1, world =>
    {
        var sites = new TwoSites(world, size: 1, more: "shards = 1, replicas = 1");
        sites.StartAll();
        object Send(string node) => sites.Ask(node, Orders, "ann", new SmrKeyedCommand(new Book(1, 10), "key"));
        TransactionResult Commit(string node, string id) =>
            world.RunUntil(sites.On(node).Transaction("session", 1).Execute(Orders, id, new Book(2, 5)).Commit(), Long);

        world.RunFor(TimeSpan.FromSeconds(15));
        sites.CrashSite(West);
        world.RunFor(TimeSpan.FromSeconds(12));
        sites.CrashSite(East);
        sites.StartSite(East);
        world.RunFor(TimeSpan.FromSeconds(30));
        Assert.True(Commit("e1", "ann").IsDone);
        Assert.Equal(0, Send("e1"));

        // The new shard has never heard the standby, and takes keys all the same.
        string[] ids = [AccountRegions.Ann, AccountRegions.Bob];
        Assert.All(ids, id => Assert.Equal(0, sites.Ask("e1", Orders, id, new SmrKeyedCommand(new Book(1, 10), "key"))));
        Assert.True(world.RunUntil(sites.On("e1").Region(Orders).Split(1), Long).IsDone);
        world.RunFor(TimeSpan.FromSeconds(30));
        Assert.Distinct(ids.Select(id => sites.PlanOf(East, Orders).Slices[Slices.Of(id)]));

        sites.StartSite(West);
        sites.UntilFollowed(West);
        sites.CrashSite(East);
        sites.Promote(West);
        Assert.Equal(0, Send("w1"));
        Assert.Equal(SmrRejection.KeyReused, Commit("w1", "bob").Rejection);
        Assert.Equal(2, Assert.IsType<Bookings>(sites.Ask("w1", Orders, "ann", new GetBookings())).All.Count);
    });
}
