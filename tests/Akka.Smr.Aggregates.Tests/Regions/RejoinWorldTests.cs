using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>
/// Restarted nodes find their region again, even if their addresses or the coordinator group's members have changed. Runs on simulated
/// nodes.
/// </summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class RejoinWorldTests
{
    private const string WithoutList =
        "akka { actor.provider = cluster, smr.regions.orders { members = [], expect-nodes = 3, replace-after = 1 h } }";

    private static readonly TimeSpan Long = TimeSpan.FromMinutes(5);

    [Theory]
    [MemberData(nameof(RegionWorldTests.Seeds), MemberType = typeof(RegionWorldTests))]
    public void Region_recovers_when_all_nodes_restart_at_new_addresses(ulong seed) => SimulatedWorld.Run(seed, world =>
    {
        var region = new SimulatedRegion(world, nodes: 3).StartAll();
        region.Ask<int>("order", new Add(1));

        region.MoveTo(port: 3000);
        region.RestartAll();
        world.RunFor(TimeSpan.FromSeconds(30));

        Assert.Equal(2, region.Ask<int>("order", new Add(2)));
    });

    [Theory]
    [MemberData(nameof(RegionWorldTests.Seeds), MemberType = typeof(RegionWorldTests))]
    [Trait("Category", "Long")]
    public void Without_a_member_list_each_node_rejoins_after_a_restart(ulong seed) => SimulatedWorld.Run(seed, world =>
    {
        var region = InCluster(world, nodes: 6);

        foreach (var (place, node) in region.Nodes.Index())
        {
            world.RunUntil(world[node].Leave(), Long);
            region.Start(node);
            world.RunFor(TimeSpan.FromSeconds(30));
            Assert.Equal(place + 2, region.Ask<int>("order", new Add(1), node));
        }
    });

    [Fact]
    public void Without_a_member_list_the_region_recovers_when_coordinators_restart_last() => SimulatedWorld.Run(1, world =>
    {
        var region = InCluster(world, nodes: 6);
        foreach (var node in region.Nodes)
            region.Kill(node);

        StartInTurn(world, region, region.Nodes.Reverse());
        world.RunFor(TimeSpan.FromSeconds(30));

        Assert.All(region.Nodes, (node, place) => Assert.Equal(place + 2, region.Ask<int>("order", new Add(1), node)));
    });

    [Theory]
    [MemberData(nameof(RegionWorldTests.Seeds), MemberType = typeof(RegionWorldTests))]
    public void A_proxy_follows_the_plan_while_all_nodes_of_its_list_are_replaced(ulong seed) => SimulatedWorld.Run(seed, world =>
    {
        var region = new SimulatedRegion(world, nodes: 7, "replace-after = 1 h");
        StartInTurn(world, region, region.Nodes.Take(6));
        region.StartProxy("n7");
        region.Ask<int>("order", new Add(1), "n7");

        foreach (var node in region.Nodes.Take(3))
        {
            region.RunAdmin(region => region.Drain(node));
            region.Until(plan => !plan.IsMoving && !plan.Groups.Any(group => group.Members.Contains(node)), Long);
            world.RunFor(TimeSpan.FromSeconds(3));
            region.Kill(node);
        }

        world.RunFor(TimeSpan.FromSeconds(10));
        Assert.Null(world.RunUntil(region.Operator("n7").Plan(), Long).Detail);
        Assert.Equal(2, region.Ask<int>("order", new Add(2), "n7"));
    });

    internal static SimulatedRegion InCluster(SimulatedWorld world, int nodes)
    {
        var region = new SimulatedRegion(world, nodes, ofSystems: WithoutList);
        StartInTurn(world, region, region.Nodes);
        region.Until(plan => plan is { IsFounded: true, IsMoving: false } && plan.Nodes.Count == nodes, Long);
        region.Ask<int>("order", new Add(1));
        return region;
    }

    private static void StartInTurn(SimulatedWorld world, SimulatedRegion region, IEnumerable<string> nodes)
    {
        foreach (var node in nodes)
        {
            region.Start(node);
            world.RunFor(TimeSpan.FromSeconds(5));
        }
    }
}
