using Akka.Actor;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Aggregates.Tests.Observability;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.InCluster.ClusterWorld;

namespace Akka.Smr.Aggregates.Tests.InCluster;

/// <summary>Tests rollouts that replace the nodes of a living cluster by new ones with empty storage.</summary>
[Trait("Category", "Slow")]
public sealed class RolloutTests
{
    private static readonly TimeSpan Settle = TimeSpan.FromSeconds(15);

    [Fact]
    public void Group_and_region_are_not_bootstrapped_again_after_two_rollouts() => SimulatedWorld.Run(1, world =>
    {
        var cluster = new ClusterWorld(world, size: 2).Add("n1", "n2").Use("n1");

        for (var old = 1; old <= 4; old++)
            cluster.Add($"n{old + 2}").Leave($"n{old}");
        world.RunFor(Settle);

        AssertRefuses(cluster, "n5");
        AssertRefuses(cluster, "n6");
        Assert.Contains("restore-from", cluster.Increase("n6").Detail, StringComparison.Ordinal);
    });

    [Fact]
    public void Proxy_remembers_a_group_and_region_whose_members_have_all_gone() => SimulatedWorld.Run(1, world =>
    {
        const string ofMembers = $"akka.smr {{ groups.{Group}.role = data, regions.{Region}.role = data }}\n";
        var cluster = new ClusterWorld(world, size: 1);
        cluster.AddPlain("web", ofMembers);
        cluster["web"].StartProxy(Group);
        cluster["web"].StartAggregatesProxy(Region);
        AddMember("n1");
        cluster.Use("n1").Leave("n1");

        AddMember("n2");
        world.RunFor(Settle);

        AssertRefuses(cluster, "n2");

        void AddMember(string node)
        {
            cluster.AddPlain(node, ofMembers + "akka.cluster.roles = [data]");
            cluster.StartGroups(node);
        }
    });

    [Fact]
    public void Listed_group_is_not_bootstrapped_again_on_wiped_storage() => SimulatedWorld.Run(1, world =>
    {
        var listed = $"akka.smr.groups.{Group} {{ bootstrap-expect = 0, members = [\"n1={SimulatedGroup.AddressOf("n1")}\", "
            + $"\"n2={SimulatedGroup.AddressOf("n2")}\"] }}";
        var cluster = new ClusterWorld(world);
        string[] nodes = ["n1", "n2"];
        foreach (var node in nodes)
            Smr.Get(cluster.AddPlain(node, listed)).Start(Group, Props.Create<GroupLogTests.Sum>());
        Assert.True(cluster.Increase("n1").IsDone);

        foreach (var node in nodes.Concat(nodes))
        {
            cluster.Leave(node);
            world.RunFor(TimeSpan.FromSeconds(5));
            Smr.Get(world[node].Restart(wiped: true)).Start(Group, Props.Create<GroupLogTests.Sum>());
            cluster.ClusterOf(node).Join(cluster.ClusterOf(node == "n1" ? "n2" : "n1").SelfAddress);
            world.RunFor(Settle);
        }

        Assert.Contains("has existed", cluster.Await(cluster["n2"].Status(Group)).Fault, StringComparison.Ordinal);
    });

    [Fact]
    public void New_node_is_not_ready_until_a_voter_that_has_left_is_replaced() => SimulatedWorld.Run(1, world =>
    {
        var cluster = new ClusterWorld(world).Add("n1", "n2", "n3").Use("n1");
        Assert.Null(ObstacleOn(world, cluster.Add("n4"), "n4"));
        cluster.Leave("n1");

        Assert.Contains($"smr region drain {Region} n1", ObstacleOn(world, cluster.Add("n5"), "n5"), StringComparison.Ordinal);
        Assert.Null(ObstacleOn(world, cluster, "n2"));
        Assert.Null(ObstacleOn(world, cluster, "n4"));
        Assert.True(cluster.Transact("n5").IsDone);

        Assert.True(cluster.Await(cluster["n2"].Region(Region).Drain("n1")).IsDone);
        world.RunUntil(() => !RegionExtension.Find(world["n5"].System, Region)!.Plan.Groups.Any(group => group.Needs("n1")), Long);
        Assert.Null(ObstacleOn(world, cluster, "n5"));
    });

    [Fact]
    public void New_node_is_ready_while_a_voter_has_crashed() => SimulatedWorld.Run(1, world =>
    {
        var cluster = new ClusterWorld(world).Add("n1", "n2", "n3").Use("n1");
        var address = cluster.ClusterOf("n1").SelfAddress;
        world["n1"].Kill();
        cluster.ClusterOf("n2").Down(address);

        Assert.Null(ObstacleOn(world, cluster.Add("n4"), "n4"));
    });

    private static void AssertRefuses(ClusterWorld cluster, string node) => Assert.All(
        [Group, $"{Region}.0"],
        group => Assert.Contains("has existed", cluster.Await(cluster[node].Status(group)).Fault, StringComparison.Ordinal));

    private static string? ObstacleOn(SimulatedWorld world, ClusterWorld cluster, string node)
    {
        var region = RegionExtension.Of(world[node].System).Find(Region)!;
        world.RunUntil(() => region.Metrics.Plan.IsFounded, Long);
        return cluster.Await(region.FirstReadiness.FindObstacle(CancellationToken.None));
    }
}
