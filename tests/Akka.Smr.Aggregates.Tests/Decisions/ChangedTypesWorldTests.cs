using Akka.Smr.TestKit;
using Akka.Smr.TestKit.Clusters;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Decisions.ShopReleases;

namespace Akka.Smr.Aggregates.Tests.Decisions;

/// <summary>Rolling deployments in which the first upgraded node leads, and both an event and the state have a new member.</summary>
[Trait("Category", "Slow")]
[Trait("Clock", "Virtual")]
public sealed class ChangedTypesWorldTests
{
    [Theory]
    [InlineData("unrelated members", false)]
    [InlineData("optional text", true)]
    [InlineData("enum in a shared type", true)]
    public void Only_a_value_that_old_members_would_lose_makes_one_of_them_decide(string change, bool isKept) =>
        SimulatedWorld.Run(1, world =>
        {
            var (old, next) = Named(change);
            var shops = new WalletRegion(world, aggregate: old.StateMachine);
            shops.Region.Ask<int>("a", new Buy(1));
            foreach (var node in shops.Region.Nodes)
            {
                Deploy(world, shops, next, node);
                shops.MakeLeader("n1");

                var term = shops.Region.StatusOf(1, "n1").Term;
                Buy[] commands = [new(2), new(3, "note"), new(4)];
                var replies = commands.Select(command => shops.Send("a", command, "n1")).ToList().ConvertAll(shops.Await);

                Assert.Equal([2, 3, 4], replies);
                Assert.Equal(isKept && node != "n3" ? term + 1 : term, shops.Region.StatusOf(1, "n1").Term);
                world.RunFor(TimeSpan.FromSeconds(1));
                shops.AssertHealthy();
            }

            AssertSameStates(shops);
        });

    [Fact]
    public void Member_that_was_unreachable_stops_at_a_value_that_it_would_lose_until_it_is_upgraded() => SimulatedWorld.Run(1, world =>
    {
        var (old, next) = Named("optional zero");
        var shops = new WalletRegion(world, "replace-after = 1 h", aggregate: old.StateMachine);
        Deploy(world, shops, next, "n1");
        Deploy(world, shops, next, "n2");
        shops.MakeLeader("n1");
        shops.Region.Kill("n3");
        world.RunFor(TimeSpan.FromSeconds(3));
        shops.Region.Ask<int>("a", new Buy(1, "note"));

        Deploy(world, shops, old, "n3");
        Assert.Contains("does not read \"Note\"", shops.Region.StatusOf(1, "n3").Fault, StringComparison.Ordinal);

        Deploy(world, shops, next, "n3");
        shops.AssertHealthy();
        AssertSameStates(shops);
    });

    private static void Deploy(SimulatedWorld world, WalletRegion shops, SimulatedRelease release, string node)
    {
        if (world[node].State == NodeState.Running)
            shops.Region.Kill(node);
        world[node].Install(overrides: null, ChangedTypeBinder.SetupFor(release));
        shops.Region.Aggregate = release.StateMachine;
        shops.Region.Start(node);
        world.RunFor(TimeSpan.FromSeconds(10));
    }

    private static void AssertSameStates(WalletRegion shops) => Assert.Single(
        shops.Region.Nodes.Select(node => shops.Region.Ask<string>("a", new SmrQuery(new Show(), ReadConsistency.Local), node)).Distinct());
}
