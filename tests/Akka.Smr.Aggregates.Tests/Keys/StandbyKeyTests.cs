using Akka.Actor;
using Akka.Smr.Aggregates.Tests.Sites;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Sites.TwoSites;

namespace Akka.Smr.Aggregates.Tests.Keys;

/// <summary>Idempotency keys of a region with a standby. Runs on simulated nodes.</summary>
public sealed class StandbyKeyTests
{
    private const string Orders = "orders";

    [Fact]
    public void Keys_are_refused_for_an_old_standby_but_not_for_a_silent_one_and_survive_a_promotion() => SimulatedWorld.Run(1, world =>
    {
        var sites = new TwoSites(world, size: 1, more: "shards = 1, replicas = 1").StartAll();
        object Send(string node) => sites.Ask(node, Orders, "ann", new SmrKeyedCommand(new Book(1, 10), "key"));
        TransactionResult Commit(string node, int amount) =>
            world.RunUntil(sites.On(node).Transaction("session", 1).Execute(Orders, "ann", new Book(2, amount)).Commit(), Long);
        sites.CrashSite(West);
        world.RunFor(TimeSpan.FromSeconds(1));
        var versions = SiteContext.Of(world["e1"].System).EntryVersions;

        versions[versions.Keys.Single()] = 0;
        var refused = Assert.IsType<Status.Failure>(Send("e1")).Cause;
        Assert.Equal(SmrRejection.NotYetHandled, Assert.IsType<SmrRejectedException>(refused).Reason);

        versions.Clear();
        Assert.True(Commit("e1", 5).IsDone);
        Assert.Equal(0, Send("e1"));

        sites.StartSite(West);
        sites.UntilFollowed(West);
        sites.CrashSite(East);
        sites.Promote(West);
        Assert.Equal(0, Send("w1"));
        Assert.Equal(SmrRejection.KeyReused, Commit("w1", 6).Rejection);
        Assert.Equal(2, Assert.IsType<Bookings>(sites.Ask("w1", Orders, "ann", new GetBookings())).All.Count);
    });
}
