using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Model;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.InCluster.ClusterWorld;

namespace Akka.Smr.Aggregates.Tests.InCluster;

/// <summary>Tests a region on folders whose nodes come and go.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class FollowingRegionTests
{
    [Fact]
    public void Two_surge_rollouts_fail_no_call_and_leave_only_the_new_nodes() => SimulatedWorld.Run(1, world =>
    {
        using var region = new FollowingRegion(world);

        for (var old = 1; old <= 6; old++)
        {
            region.Add($"n{old + 3}").Leave($"n{old}");
            Assert.All(region.Plan.Groups, static group => Assert.Equal(3, group.Members.Count));
        }

        region.AwaitMembers("n7", "n8", "n9");
        region.Verify(isOrderly: true);
    });

    [Fact]
    public void Many_shards_wait_for_the_departure_and_then_move_together() => SimulatedWorld.Run(2, world =>
    {
        using var region = new FollowingRegion(world, "shards = 12").Add("n4");
        world.RunFor(TimeSpan.FromSeconds(11));
        Assert.DoesNotContain(region.Plan.Groups, static group => group.Needs("n4"));
        Assert.Equal([SimulatedGroup.AddressOf("n4")], StatusOn(world, "n2").Spares);
        Assert.True(region.Cluster.Await(region.Cluster["n2"].Region(Region).PauseRebalancing()).IsDone);
        world.Network.Around("n4").Delay(Latency.Of(TimeSpan.FromMilliseconds(100)));

        region.Leave("n1");

        Assert.All(region.Plan.Groups, static group => Assert.Equal(["n2", "n3", "n4"], group.Members.Order()));
        region.Verify(isOrderly: true);
    });

    [Fact]
    public void Region_scales_from_three_nodes_to_five_to_one_and_back() => SimulatedWorld.Run(3, world =>
    {
        using var region = new FollowingRegion(world, "shards = 4, away-after = 15 s, group.ready-after = 0 s").Add("n4", "n5");
        region.Until(static plan => !plan.IsMoving && plan.Nodes.All(node => plan.Groups.Count(group => group.Needs(node.Name)) > 1));

        region.Leave("n1", "n2", "n3", "n4");
        region.AwaitMembers("n5");

        region.Add("n6", "n7").AwaitMembers("n5", "n6", "n7");
        region.Verify(isOrderly: true);
    });

    [Fact]
    public void Departing_node_is_removed_in_time_while_a_copy_is_stuck() => SimulatedWorld.Run(4, world =>
    {
        using var region = new FollowingRegion(world).Add("n4");
        var left = world["n1"].Leave();
        world.Network.Around("n4").Delay(Latency.Of(TimeSpan.FromMilliseconds(100)));
        while (region.Cluster.Await(region.Cluster["n2"].Status($"{Region}.1")).IntendedMembers.Count == 0)
            world.RunFor(TimeSpan.FromMilliseconds(10));
        world["n4"].Disk.Stall();
        Assert.Contains("from n1 to n4", StatusOn(world, "n2").Move, StringComparison.Ordinal);

        world.RunUntil(left, Long);

        Assert.Null(region.Plan.Find("n1"));
        Assert.Equal("n4", region.Plan.Find(1)!.Joining);
        world["n4"].Disk.Resume();
        region.AwaitMembers("n2", "n3", "n4");
        region.Verify(isOrderly: true);
    });

    [Fact]
    public void Silent_node_is_replaced_once_the_cluster_has_removed_it_and_never_just_removed() => SimulatedWorld.Run(5, world =>
    {
        using var region = new FollowingRegion(world, "beacon-interval = 1 s, away-after = 3 s");
        world["n1"].Kill();
        world.RunFor(TimeSpan.FromSeconds(10));
        Assert.False(region.Plan.Find("n1")!.IsLost);

        region.Down("n1");
        region.Until(static plan => plan.Find("n1")!.IsLost);
        world.RunFor(TimeSpan.FromSeconds(3));
        Assert.All(region.Plan.Groups, static group => Assert.Contains("n1", group.Members));

        region.Add("n4").AwaitMembers("n2", "n3", "n4");

        // An empty folder has another name, also at the same address.
        region.Restart("n2", "akka.smr.node-name = n5", wiped: true);
        region.AwaitMembers("n3", "n4", "n5");
        region.Verify(isOrderly: false);
    });

    [Theory]
    [InlineData("n1", "n2", "n3")]
    [InlineData("n3", "n1", "n2")]
    public void Shards_are_bootstrapped_although_one_of_the_first_nodes_is_lost(string lost, string one, string other) =>
        SimulatedWorld.Run(10, world =>
        {
            using var region = new FollowingRegion(world, "beacon-interval = 1 s, away-after = 3 s", starting =>
            {
                starting.Add("n1", "n2", "n3");
                world[lost].Kill();
                starting.Down(lost);
                starting.Until(plan => plan.Find(lost)!.IsLost);
                Assert.DoesNotContain(starting.Plan.Shards, static shard => shard.IsBootstrapped);
                starting.Add("n4").AwaitMembers(one, other, "n4");
            });

            region.Verify(isOrderly: true);
        });

    [Fact]
    public void Rolling_updates_opt_out_and_in_and_a_restart_clears_the_departure() => SimulatedWorld.Run(6, world =>
    {
        string[] nodes = ["n1", "n2", "n3"];
        var list = string.Join(", ", nodes.Select(static node => $"\"{node}={SimulatedGroup.AddressOf(node)}\""));
        using var region = new FollowingRegion(world, "beacon-interval = 1 s");

        Roll($"members = [{list}], expect-nodes = 0, group.follow-cluster = off");
        Roll("members = [], expect-nodes = 3, group.follow-cluster = on");

        region.Add("n4").Leave("n1");
        region.AwaitMembers("n2", "n3", "n4");
        region.Verify(isOrderly: true);

        void Roll(string settings)
        {
            foreach (var node in nodes)
            {
                region.Cluster.Leave(node);
                region.Restart(node, $"akka.smr.regions.{Region} {{ {settings} }}");
                world.RunUntil(() => region.Cluster.ClusterOf(node).SelfMember.Status == Cluster.MemberStatus.Up, Long);
                region.AwaitMembers(nodes);
            }
        }
    });

    [Fact]
    public void Region_that_stops_as_a_whole_keeps_its_members() => SimulatedWorld.Run(9, world =>
    {
        string[] nodes = ["n1", "n2", "n3"];
        using var region = new FollowingRegion(world);
        List<Task> stops = [];
        foreach (var node in nodes)
        {
            stops.Add(world[node].Leave());
            world.RunFor(TimeSpan.FromMilliseconds(200));
        }

        world.RunUntil(Task.WhenAll(stops), Long);
        foreach (var node in nodes)
            region.Restart(node);

        region.AwaitMembers(nodes);
        Assert.DoesNotContain(region.Plan.Groups, static group => group.HasMoved);
        region.Verify(isOrderly: false);
    });

    [Fact]
    public void Member_that_the_plan_does_not_list_is_removed() => SimulatedWorld.Run(8, world =>
    {
        using var region = new FollowingRegion(world, "beacon-interval = 1 s, away-after = 3 s, group.ready-after = 10 m").Add("n4");
        var groups = RegionExtension.Of(world["n4"].System).GroupsOf(Region);
        var plan = region.Plan;
        world.RunFor(TimeSpan.FromSeconds(2));
        groups.Node.StartReplica(groups.ForReplica(plan.Find(0)!, plan), groups.CoordinatorProps(), ReplicaMoveExecutor.Props(groups));
        var coordinator = region.Cluster["n1"].Client($"{Region}.0");

        Assert.Null(region.Cluster.Await(coordinator.AddMember("n4", SimulatedGroup.AddressOf("n4"))).Detail);

        region.Until(_ => region.Cluster.Await(coordinator.Status()).Members.Count == 3);
    });

    private static FollowStatus StatusOn(SimulatedWorld world, string node) => FollowReports.Of(world[node].System).Find(Region)!;
}
