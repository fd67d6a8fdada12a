using Akka.Configuration;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Observability;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>Tests a region with <c>leader-zone</c> and zones on simulated nodes.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class LeaderZoneWorldTests
{
    private const string Settings = "shards = 6\nreplace-after = 1 h\ngroup.leader-zone-delay = 3 s\ngroup.raft.sleep-after = 1 s\n";

    private readonly List<(string Group, string Node)> _elections = [];

    [Fact]
    public void Leaders_are_spread_within_the_zone_leave_it_when_it_fails_and_return() => SimulatedWorld.Run(1, world =>
    {
        var region = Start(world, "a a b", "leader-zone = a");
        Assert.Equal([3, 3, 0], Settle(world));
        Assert.NotEqual("n3", _elections.Last(static election => election.Group == "orders.0").Node);

        region.Kill("n1");
        Assert.Equal([0, 6, 0], Settle(world));
        region.Ask<int>("x", new Add(1));

        region.Start("n1");
        Assert.Equal([3, 3, 0], Settle(world));
    });

    [Fact]
    public void Leaders_are_balanced_over_the_other_zones_while_the_zone_is_down() => SimulatedWorld.Run(2, world =>
    {
        var region = Start(world, "a b c", "group.leader-zone = a");
        Assert.Equal([6, 0, 0], Settle(world));

        region.Kill("n1");
        Assert.Equal([0, 3, 3], Settle(world));

        region.Start("n1");
        Assert.Equal([6, 0, 0], Settle(world));
    });

    [Fact]
    public void Nodes_with_different_leader_zones_or_none_stop_moving_leaders() => SimulatedWorld.Run(3, world =>
    {
        var region = Start(world, "a b c", "", node => node switch
        {
            "n1" => "akka.smr.regions.orders.leader-zone = a",
            "n2" => "akka.smr.regions.orders.leader-zone = c",
            _ => "",
        });

        Settle(world);

        region.Ask<int>("x", new Add(1));
    });

    [Fact]
    public void Draining_node_gets_no_leadership_and_none_moves_while_rebalancing_is_paused() => SimulatedWorld.Run(4, world =>
    {
        // There is no spare node, so the draining node keeps its replicas.
        var region = Start(world, "a a b", "leader-zone = a");
        region.RunAdmin(static admin => admin.Drain("n1"));
        Assert.Equal([0, 6, 0], Settle(world));

        region.RunAdmin(static admin => admin.PauseRebalancing());
        region.RunAdmin(static admin => admin.Undrain("n1"));
        Assert.Equal([0, 6, 0], Settle(world));

        region.RunAdmin(static admin => admin.ResumeRebalancing());
        Assert.Equal([3, 3, 0], Settle(world));
    });

    [Fact]
    public void Zone_of_the_region_takes_precedence_over_the_zone_of_the_node() => SimulatedWorld.Run(5, world =>
    {
        var region = Start(world, "a b c", "", static node => node == "n3" ? "akka.smr.regions.orders.zone = x" : "");

        Assert.Equal(["a", "b", "x"], region.RunAdmin(static admin => admin.Plan()).Nodes.Select(static node => node.Zone));
        Assert.Equal(["a", "b", "x"], region.Nodes.Select(node => region.StatusOf(1, node).Zone));
    });

    [Fact]
    public void Region_refuses_a_commit_quorum() => SimulatedWorld.Run(8, world =>
    {
        var error = Assert.Throws<ConfigurationException>(() => Start(world, "a b c", "group.commit-quorum = 2"));
        Assert.Contains("by majorities", error.Message, StringComparison.Ordinal);
    });

    [Fact]
    public void Proxy_reads_a_shard_in_its_zone() => SimulatedWorld.Run(6, world =>
    {
        var distance = TimeSpan.FromMilliseconds(20);
        var region = new SimulatedRegion(world, 4, Settings + "leader-zone = a");
        foreach (var (node, zone) in region.Nodes.Zip("abcc"))
            world[node].Reconfigure($"akka.smr.zone = {zone}");
        world.Network.Across(["n1"], ["n2"], ["n3", "n4"]).Delay(Latency.Of(distance));
        foreach (var node in region.Nodes.Take(3))
            region.Start(node);
        region.StartProxy("n4");
        world.RunFor(TimeSpan.FromSeconds(20));
        region.Ask<int>("x", new Add(7), "n4");
        world.RunFor(TimeSpan.FromSeconds(1));

        var start = world.Now;
        var history = region.Ask<History>("x", new SmrQuery(new GetHistory(), ReadConsistency.Local), "n4");

        Assert.Equal([7], history.Numbers);
        Assert.InRange(world.Now - start, TimeSpan.Zero, distance);
    });

    [Fact]
    public void Follower_answers_an_aggregates_command_in_one_round_trip() => SimulatedWorld.Run(7, world =>
    {
        var roundTrip = TimeSpan.FromMilliseconds(40);
        var region = Start(world, "a b c", "shards = 1\nleader-zone = a\ngroup.follower-replies = on");
        world.Network.All.Delay(Latency.Of(roundTrip / 2));
        world.RunFor(TimeSpan.FromSeconds(20));
        for (var i = 0; i < 3; i++)
            region.Ask<int>("x", new Add(i), "n2");

        var start = world.Now;
        region.Ask<int>("x", new Add(7), "n2");

        Assert.InRange((world.Now - start) / roundTrip, 1, 1.15);
    });

    [Fact]
    public void Shards_with_one_member_in_the_zone_count_towards_its_nodes_share()
    {
        var plan = new RegionPlan
        {
            Nodes = [new("a1", "", "a"), new("a2", "", "a"), new("b1", "", "b")],
            Groups = [new(0, ["a1"]), new(1, ["a1", "a2"]), new(2, ["a2", "a1"]), new(3, ["b1", "a1"]), new(4, ["a1"]), new(5, ["b1"])],
            Slices = [1, 2, 3, 4, 5],
        };

        var leaders = LeaderBalancer.WithinZone(plan, "a");

        Assert.Equal(["1 a2", "2 a2", "3 a1", "4 a1"], leaders.Select(static pair => $"{pair.Key} {pair.Value}").Order());
    }

    private SimulatedRegion Start(SimulatedWorld world, string zones, string settings, Func<string, string>? ofNode = null)
    {
        var region = new SimulatedRegion(world, 3, Settings + settings, "akka.loglevel = ERROR")
        {
            Observer = (node, published) =>
            {
                if (published is SmrRoleChanged { Role: "Leader" })
                    _elections.Add((published.Group, node));
            },
        };
        foreach (var (node, zone) in region.Nodes.Zip(zones.Split(' ')))
            world[node].Reconfigure($"akka.smr.zone = {zone}\n{ofNode?.Invoke(node)}");
        return region.StartAll();
    }

    /// <summary>Checks that leaders stop moving, and returns the number of shards that each node leads.</summary>
    private int[] Settle(SimulatedWorld world)
    {
        world.RunFor(TimeSpan.FromSeconds(30));
        var settled = _elections.Count;
        world.RunFor(TimeSpan.FromSeconds(20));
        Assert.Empty(_elections.Skip(settled));
        var leaders = _elections.Where(static election => election.Group != "orders.0").GroupBy(static election => election.Group)
            .Select(static shard => shard.Last().Node).ToList();
        return [.. world.Nodes.Select(node => leaders.Count(leader => leader == node.Name))];
    }
}
