using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Model.Health;
using Akka.Smr.Observability;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Health;

/// <summary>Tests the verdict and the choice of a new leader on the replicas of a simulated shard.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class HealthWorldTests
{
    private const string Settings = "shards = 1, replace-after = 10 m, group.raft.sleep-after = 5 s";

    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [Hazard(103)]
    public void Member_with_a_one_way_cut_to_its_leader_does_not_count(bool losesAcknowledgements, bool isQuiesced) =>
        SimulatedWorld.Run(1, world =>
    {
        var (region, leader, others) = Start(world);
        if (isQuiesced)
            region.RunFor(TimeSpan.FromSeconds(10));
        Assert.Equal(isQuiesced, region.StatusOf(1, leader).IsAsleep);
        Assert.Equal(("healthy", 1), (Judge(region).Health, Judge(region).MayFail));

        (losesAcknowledgements ? world.Network.OneWay(others[0], leader) : world.Network.OneWay(leader, others[0])).Partition();
        region.RunFor(TimeSpan.FromSeconds(4));

        var verdict = Judge(region);
        Assert.Equal(("degraded", 0, ProblemKind.CutOff), (verdict.Health, verdict.MayFail, verdict.ProblemOf(others[0])?.Kind));
    });

    [Fact]
    [Hazard(103)]
    public void Quiesced_leader_that_hears_nothing_from_a_member_is_not_reported_as_tolerant() => SimulatedWorld.Run(1, world =>
    {
        var (region, leader, others) = Start(world);
        region.RunFor(TimeSpan.FromSeconds(10));

        // The member's pre-votes wake only the other follower, so an election may follow.
        world.Network.OneWay(others[0], leader).Partition();
        region.RunFor(TimeSpan.FromSeconds(4));

        Assert.InRange(JudgeWithLinks(world, region).MayFail, -1, 0);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Hazard(103)]
    public void No_member_may_fail_while_two_followers_cannot_reach_each_other(bool isQuiesced) => SimulatedWorld.Run(4, world =>
    {
        var (region, _, others) = Start(world);
        if (isQuiesced)
            region.RunFor(TimeSpan.FromSeconds(10));
        world.Network.OneWay(others[0], others[1]).Partition();

        var first = region.Nodes.Select(node => StatusWithLinks(world, region, node)).ToList();
        Assert.Equal(0, HealthRules.Judge(new GroupObservation(first[0].Members, first)).MayFail);
        var broken = JudgeWithLinks(world, region);
        world.Network.OneWay(others[0], others[1]).Heal();
        region.RunFor(TimeSpan.FromSeconds(10));
        var healed = JudgeWithLinks(world, region);

        Assert.Equal(("degraded", 0, ProblemKind.BrokenLink), (broken.Health, broken.MayFail, broken.ProblemOf(others[1])?.Kind));
        Assert.Equal(("healthy", 1), (healed.Health, healed.MayFail));
    });

    [Fact]
    public void Preferred_leader_gets_leadership_back_only_after_it_has_loaded_its_state() => SimulatedWorld.Run(2, world =>
    {
        var slow = new SlowStart(world);
        var (region, preferred, others) = Start(world, slow);

        slow.Restart(region, preferred);

        for (var second = 0; second < 15; second++)
        {
            region.RunFor(TimeSpan.FromSeconds(1));
            Assert.Contains(region.StatusOf(1, others[0]).Leader, others);
        }

        Assert.Equal(ProblemKind.Replaying, Judge(region).ProblemOf(preferred)?.Kind);
        world[preferred].Disk.ReadLatency = Latency.None;
        region.RunFor(Minute);
        Assert.Equal(("healthy", preferred), (Judge(region).Health, Judge(region).Leader));
    });

    [Theory]
    [InlineData(0, true)]
    [InlineData(1, true)]
    [InlineData(0, false)]
    [InlineData(1, false)]
    [Trait("Category", "Long")]
    public void Leader_that_leaves_or_is_told_to_choose_passes_over_a_replaying_member(int replaying, bool isLeaving) =>
        SimulatedWorld.Run(3, world =>
    {
        var slow = new SlowStart(world);
        var (region, leader, others) = Start(world, slow);
        slow.Restart(region, others[replaying]);
        slow.Leaders.Clear();

        _ = isLeaving ? world[leader].Leave() : Smr.Get(world[leader].System).Client("orders.1").TransferLeadership("");

        world.RunUntil(() => slow.Leaders.Count > 0, Minute);
        Assert.Equal(others[1 - replaying], slow.Leaders[0]);
    });

    [Fact]
    public void Named_member_gets_leadership_only_after_it_has_loaded_its_state() => SimulatedWorld.Run(5, world =>
    {
        var slow = new SlowStart(world);
        var (region, leader, others) = Start(world, slow);
        slow.Restart(region, others[0]);
        slow.Leaders.Clear();
        var client = Smr.Get(world[leader].System).Client("orders.1");

        var refused = world.RunUntil(client.TransferLeadership(others[0]), Minute);

        Assert.Equal(SmrRejection.Unavailable, refused.Rejection);
        Assert.Contains("has applied its log", refused.Detail, StringComparison.Ordinal);
        Assert.Empty(slow.Leaders);
        world[others[0]].Disk.ReadLatency = Latency.None;
        Assert.True(world.RunUntil(client.TransferLeadership(others[0]), Minute).IsDone);
    });

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Leadership_that_a_stalled_leader_gives_up_does_not_stay_with_a_replaying_member(int replaying) =>
        SimulatedWorld.Run(3, world =>
    {
        var slow = new SlowStart(world);
        var (region, leader, others) = Start(world, slow);
        slow.Restart(region, others[replaying]);
        slow.Leaders.Clear();

        world[leader].Disk.Stall();
        region.Ask<int>("order", new Add(1), others[1 - replaying]);

        Assert.Equal(others[1 - replaying], slow.Leaders[^1]);
        Assert.True(region.StatusOf(1, others[replaying]).IsReplaying);
    });

    private static (SimulatedRegion Region, string Leader, string[] Others) Start(SimulatedWorld world, SlowStart? slow = null)
    {
        var region = new SimulatedRegion(world, nodes: 3, Settings) { Observer = slow is null ? null : slow.Observe }.StartAll();
        region.RunFor(TimeSpan.FromSeconds(10));
        region.Ask<int>("order", new Add(1));
        var leader = region.StatusOf(1, "n1").Leader!;
        return (region, leader, [.. region.Nodes.Where(node => node != leader)]);
    }

    private static GroupStatus StatusWithLinks(SimulatedWorld world, SimulatedRegion region, string node)
    {
        var member = region.StatusOf(1, node).Members.Single(member => member.Name == node);
        return world.RunUntil(Smr.Get(world[node].System).Client("orders.1").StatusWithLinksOf(member), Minute);
    }

    /// <summary>The first requests start the followers' probes.</summary>
    private static GroupVerdict JudgeWithLinks(SimulatedWorld world, SimulatedRegion region)
    {
        foreach (var node in region.Nodes)
            StatusWithLinks(world, region, node);
        region.RunFor(TimeSpan.FromSeconds(2.4));
        var statuses = region.Nodes.Select(node => StatusWithLinks(world, region, node)).ToList();
        return HealthRules.Judge(new GroupObservation(statuses[0].Members, statuses));
    }

    private static GroupVerdict Judge(SimulatedRegion region)
    {
        var statuses = region.Refs.Select(at => region.StatusOf(1, at.Node)).ToList();
        return HealthRules.Judge(new GroupObservation(statuses[0].Members, statuses));
    }

    /// <summary>Restarts a node whose disk becomes slow once its replica follows, so that it takes long to load its snapshot.</summary>
    private sealed class SlowStart(SimulatedWorld world)
    {
        private string? _node;

        /// <summary>The nodes that have become the shard's leader, in order.</summary>
        public List<string> Leaders { get; } = [];

        public void Observe(string node, SmrEvent happened)
        {
            if (happened is SmrRoleChanged { Group: "orders.1", Role: "Leader" })
                Leaders.Add(node);
            if (happened.Group != "orders.1" || node != _node)
                return;
            (world[node].Disk.ReadLatency, _node) = (Latency.Of(TimeSpan.FromSeconds(9)), null);
        }

        public void Restart(SimulatedRegion region, string node)
        {
            Assert.True(world.RunUntil(Smr.Get(world[node].System).Client("orders.1").TakeSnapshot(), Minute).IsDone);
            region.Kill(node);
            region.RunFor(TimeSpan.FromSeconds(3));
            region.Ask<int>("order", new Add(1));
            _node = node;
            region.Start(node);
            world.RunUntil(() => _node is null, Minute);
            region.RunFor(TimeSpan.FromSeconds(2));
            Assert.True(region.StatusOf(1, node) is { Role: "Follower", IsReplaying: true }, $"{region.StatusOf(1, node)}");
        }
    }
}
