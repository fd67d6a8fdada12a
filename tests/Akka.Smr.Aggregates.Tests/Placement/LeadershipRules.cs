using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Placement;

/// <summary>Tests the choice of each shard's preferred leader.</summary>
public sealed class LeadershipRules
{
    [Fact]
    public void Balanced_leaders_are_not_changed()
    {
        var plan = PlacementRules.InitialPlan(PlacementRules.Nodes(3), 12, 3);

        Assert.Same(plan, LeaderBalancer.Balance(plan, _ => NodeLiveness.Available));
    }

    [Fact]
    public void Unreachable_node_leads_no_shard_and_regains_its_share_when_it_returns()
    {
        var plan = PlacementRules.InitialPlan(PlacementRules.Nodes(3), 12, 3);

        var without = LeaderBalancer.Balance(plan, node => node.Name == "n1" ? NodeLiveness.Away : NodeLiveness.Available);
        var again = LeaderBalancer.Balance(without, _ => NodeLiveness.Available);

        Assert.Equal([0, 6, 6], Leads(without));
        Assert.Equal([4, 4, 4], Leads(again));
        Assert.All(again.Groups.Zip(plan.Groups), pair => Assert.Equal(pair.First.Members.Order(), pair.Second.Members.Order()));
    }

    [Fact]
    public void Moving_group_keeps_its_preferred_leader()
    {
        var plan = PlacementRules.InitialPlan(PlacementRules.Nodes(3), 1, 3);
        var first = plan.Groups[1].Members[0];
        plan = plan.With(plan.Groups[1] with { Joining = "n9" });

        Assert.Equal(
            first,
            LeaderBalancer.Balance(plan, node => node.Name == first ? NodeLiveness.Away : NodeLiveness.Available).Groups[1].Members[0]);
    }

    [Fact]
    public void Busy_shards_get_different_leaders_and_keep_them_under_small_load_changes()
    {
        var plan = PlacementRules.InitialPlan(PlacementRules.Nodes(3), 12, 3);
        var busy = plan.Groups.Skip(1).Where(group => group.Members[0] == "n1").Take(3).Select(group => group.Number).ToList();

        var spread = LeaderBalancer.Balance(plan, _ => NodeLiveness.Available, Loads(1000, 1000, 1000));

        Assert.Equal(["n1", "n2", "n3"], busy.Select(shard => spread.Groups[shard].Members[0]).Order());
        Assert.Same(spread, LeaderBalancer.Balance(spread, _ => NodeLiveness.Available, Loads(950, 1050, 1000)));

        Dictionary<int, ShardLoad> Loads(params int[] commands) =>
            busy.Zip(commands).ToDictionary(pair => pair.First, pair => new ShardLoad(pair.First, 1, 1, 1, pair.Second));
    }

    private static int[] Leads(RegionPlan plan) =>
        [.. plan.Nodes.Select(node => plan.Groups.Skip(1).Count(group => group.Members[0] == node.Name))];
}
