using Akka.Smr.Aggregates.Placement;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>Tests the coordinator group on simulated nodes. It stores the plan, which also lists the group's own members.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class CoordinatorWorldTests
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(5);

    [Theory]
    [MemberData(nameof(RegionWorldTests.Seeds), MemberType = typeof(RegionWorldTests))]
    public void Plan_lists_all_coordinator_members_even_if_other_nodes_register_first(ulong seed) => SimulatedWorld.Run(seed, world =>
    {
        var region = new SimulatedRegion(world, nodes: 6);
        foreach (var node in region.Nodes)
            region.Start(node);

        var coordinators = region.Until(plan => plan.IsFounded && !plan.IsMoving, Long).Groups[0];

        Assert.Equal(["n1", "n2", "n3"], coordinators.Members.Order());
        Assert.False(coordinators.HasMoved);
    });

    [Theory]
    [SoakData(2, 100_000)]
    [InlineData(2, 10)]
    [InlineData(3, 100_000)]
    [Trait("Category", "Long")]
    public void Region_recovers_from_a_full_restart_after_its_initial_members_were_replaced(int replaced, int entriesOfSnapshot) =>
        SimulatedWorld.Run(1, world =>
    {
        var region = StartRegion(world, nodes: 3 + replaced, $"group.raft.snapshot-after-entries = {entriesOfSnapshot}");
        foreach (var node in region.Nodes.Take(replaced))
        {
            Dismiss(region, node);
            region.Kill(node);
        }

        RestartAll(region);

        Assert.Equal(2, region.Ask<int>("order", new Add(2)));
    });

    [Fact]
    public void Stale_plan_in_a_snapshot_does_not_stop_a_replica_that_rejoined_the_coordinator_group() => SimulatedWorld.Run(2, world =>
    {
        var region = StartRegion(world, nodes: 4, "group.raft.trailing-entries = 0");
        Dismiss(region, "n1");
        foreach (var node in region.Nodes.Skip(1))
            Assert.True(world.RunUntil(Smr.Get(world[node].System).Client("orders.0").TakeSnapshot(), Long).IsDone);
        region.RunAdmin(region => region.Undrain("n1"));
        Dismiss(region, "n4");
        region.Kill("n4");
        region.Kill("n3");

        RestartAll(region);

        Assert.Equal(2, region.Ask<int>("order", new Add(2)));
    });

    [Fact]
    public void Standby_coordinator_replica_stops_when_it_is_not_needed() => SimulatedWorld.Run(3, world =>
    {
        var region = new SimulatedRegion(world, nodes: 4);
        region.Start("n4");
        var smr = Smr.Get(world["n4"].System);
        world.RunUntil(() => smr.HasReplica("orders.0"), Long);

        foreach (var node in region.Nodes.Take(3))
            region.Start(node);
        world.RunUntil(() => !smr.HasReplica("orders.0"), Long);

        Assert.Contains("n4", Dismiss(region, "n1").Groups[0].Members);
    });

    [Fact]
    [Trait("Category", "Long")]
    public void Member_list_still_locates_the_plan_after_each_listed_node_was_wiped() => SimulatedWorld.Run(4, world =>
    {
        var region = StartRegion(world, nodes: 6, "");
        foreach (var (founder, other) in region.Nodes.Zip(region.Nodes.Skip(3)))
        {
            region.Until(plan => plan is { IsMoving: false, Nodes.Count: 6 }, Long);
            region.RunAdmin(region => region.Move(0, founder, other));
            region.Until(plan => !plan.Groups[0].Members.Contains(founder), Long);
            region.Kill(founder);
            region.Start(founder, wiped: true);
            world.RunFor(TimeSpan.FromSeconds(30));
        }

        RestartAll(region);

        Assert.All(region.Nodes, node => region.RunAdmin(_ => region.Operator(node).Plan()));
        world.RunFor(TimeSpan.FromSeconds(5));
        Assert.All(region.Nodes, node => Assert.Equal([1], region.Ask<History>("order", new GetHistory(), node).Numbers));
    });

    [Theory]
    [InlineData(1)]
    [SoakData(2)]
    [InlineData(3)]
    [Trait("Category", "Long")]
    public void Shards_that_lost_an_initial_member_bootstrap_when_an_empty_node_takes_its_name(int lost) => SimulatedWorld.Run(5, world =>
    {
        var region = new SimulatedRegion(world, nodes: 4);
        foreach (var node in region.Nodes.Take(3))
            region.Start(node);
        world.RunUntil(() => region.Nodes.Take(3).Any(node => region.HasReplica(1, node)), Long);
        region.Kill($"n{lost}");
        region.Start("n4");
        world.RunFor(TimeSpan.FromMinutes(3));
        Assert.Throws<SmrRejectedException>(() => region.Ask<int>("order", new Add(1)));

        region.Start($"n{lost}", wiped: true);

        region.Until(plan => !plan.IsMoving && plan.Groups.All(group => group.Members.Count == 3), Long);
        Assert.Equal(1, region.Ask<int>("order", new Add(1)));
    });

    [Fact]
    [Trait("Category", "Long")]
    public void One_of_five_coordinator_members_can_be_dismissed_without_a_replacement() => SimulatedWorld.Run(6, world =>
    {
        var list = string.Join(", ", Enumerable.Range(1, 5).Select(number => $"\"n{number}=akka.tcp://sim@n{number}:2552\""));
        var region = new SimulatedRegion(world, nodes: 5, ofSystems: $"akka.smr.regions.orders.members = [{list}]").StartAll();

        Assert.Equal(4, Dismiss(region, "n5").Groups[0].Members.Count);
        Assert.Equal(3, Dismiss(region, "n1").Groups[0].Members.Count);

        region.RunAdmin(region => region.Drain("n2"));
        world.RunFor(TimeSpan.FromSeconds(20));
        Assert.Equal(["n2", "n3", "n4"], region.StatusOf(0, "n3").Members.Select(member => member.Name).Order());
    });

    [Fact]
    public void Drained_pod_that_starts_late_or_returns_gets_no_replica_until_it_is_undrained() => SimulatedWorld.Run(9, world =>
    {
        var region = new SimulatedRegion(world, nodes: 5);
        foreach (var node in region.Nodes.Take(4))
            region.Start(node);
        region.Until(plan => Hosts(plan, "n4"), Long);
        region.RunAdmin(region => region.DrainPods(["n4", "n5"], isLeaving: true));
        region.Until(plan => !plan.IsMoving && !Hosts(plan, "n4"), Long);

        RegisterAgain("n4");
        region.Start("n5");
        var joined = region.Until(plan => plan.Nodes.Count == 5, Long);

        Assert.Equal(["n4", "n5"], joined.Nodes.Where(node => node.IsLeaving && !Hosts(joined, node.Name)).Select(node => node.Name));
        region.RunAdmin(region => region.DrainPods(["n4"], isLeaving: false));
        Assert.False(Hosts(region.Until(plan => Hosts(plan, "n4"), Long), "n5"));

        // Undraining the node also clears the record of its pod.
        region.RunAdmin(region => region.Undrain("n5"));
        Dismiss(region, "n5");
        RegisterAgain("n5");
        region.Until(plan => Hosts(plan, "n5"), Long);

        static bool Hosts(RegionPlan plan, string node) => plan.Groups.Any(group => group.Needs(node));

        void RegisterAgain(string node)
        {
            region.Kill(node);
            region.Until(plan => plan.Find(node) is null, Long);
            region.Start(node);
        }
    });

    [Fact]
    public void Moves_of_lost_shards_do_not_block_other_moves() => SimulatedWorld.Run(7, world =>
    {
        var region = StartRegion(world, nodes: 4, "shards = 8, replicas = 1");
        region.Until(plan => plan is { Nodes.Count: 4, IsMoving: false }, Long);
        region.RunAdmin(region => region.Drain("n4"));
        region.Kill("n4");

        region.RunAdmin(region => region.Drain("n2"));

        var plan = region.Until(plan => !plan.Groups.Skip(1).Any(group => group.Members.Contains("n2")), Long);
        Assert.InRange(plan.Groups.Count(group => group.Leaving == "n4" || group.Members.Contains("n4")), 2, 8);
    });

    [Fact]
    public void Member_list_of_one_node_logs_a_warning_once_the_coordinator_group_grows() => SimulatedWorld.Run(
        8,
        world =>
        {
            var region = new SimulatedRegion(
                world, nodes: 2, ofSystems: """akka.smr.regions.orders.members = ["n1=akka.tcp://sim@n1:2552"]""").StartAll();

            region.Until(plan => plan.Groups[0].Members.Count == 2 && !plan.IsMoving, Long);
            world.RunFor(TimeSpan.FromSeconds(5));

            Assert.Single(world.Trace.Lines, line => line.Contains("would bootstrap a second region", StringComparison.Ordinal));
        },
        keepsText: true);

    private static SimulatedRegion StartRegion(SimulatedWorld world, int nodes, string more)
    {
        var region = new SimulatedRegion(world, nodes, $"replace-after = 1 h, {more}");
        foreach (var node in region.Nodes.Take(3))
            region.Start(node);
        region.Until(plan => plan.IsFounded, Long);
        region.Ask<int>("order", new Add(1));
        foreach (var node in region.Nodes.Skip(3))
            region.Start(node);
        return region;
    }

    private static RegionPlan Dismiss(SimulatedRegion region, string node)
    {
        region.RunAdmin(region => region.Drain(node));
        return region.Until(plan => !plan.IsMoving && !plan.Groups.Any(group => group.Members.Contains(node)), Long);
    }

    private static void RestartAll(SimulatedRegion region)
    {
        region.RestartAll();
        region.RunAdmin(region => region.Plan());
    }
}
