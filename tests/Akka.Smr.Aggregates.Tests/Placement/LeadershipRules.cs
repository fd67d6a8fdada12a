using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Placement;

/// <summary>Tests the choice of each shard's preferred leader.</summary>
public sealed class LeadershipRules
{
    [Fact]
    public void What_is_spread_stays_as_it_is()
    {
        var plan = PlacementRules.Found(PlacementRules.Nodes(3), 12, 3);

        Assert.Same(plan, LeaderBalancer.Spread(plan, _ => NodeLiveness.Here));
    }

    [Fact]
    public void Who_is_away_leads_nothing_and_has_its_share_again_when_it_is_back()
    {
        var plan = PlacementRules.Found(PlacementRules.Nodes(3), 12, 3);

        var without = LeaderBalancer.Spread(plan, node => node.Name == "n1" ? NodeLiveness.Away : NodeLiveness.Here);
        var again = LeaderBalancer.Spread(without, _ => NodeLiveness.Here);

        Assert.Equal([0, 6, 6], Leads(without));
        Assert.Equal([4, 4, 4], Leads(again));
        Assert.All(again.Groups.Zip(plan.Groups), pair => Assert.Equal(pair.First.Members.Order(), pair.Second.Members.Order()));
    }

    [Fact]
    public void A_group_on_the_move_keeps_its_first_member()
    {
        var plan = PlacementRules.Found(PlacementRules.Nodes(3), 1, 3);
        var first = plan.Groups[1].Members[0];
        plan = plan.With(plan.Groups[1] with { Joining = "n9" });

        Assert.Equal(first, LeaderBalancer.Spread(plan, node => node.Name == first ? NodeLiveness.Away : NodeLiveness.Here).Groups[1].Members[0]);
    }

    [Fact]
    public void Busy_shards_get_leaders_of_their_own_and_keep_them_while_their_loads_waver()
    {
        var plan = PlacementRules.Found(PlacementRules.Nodes(3), 12, 3);
        var busy = plan.Groups.Skip(1).Where(group => group.Members[0] == "n1").Take(3).Select(group => group.Number).ToList();

        var spread = LeaderBalancer.Spread(plan, _ => NodeLiveness.Here, Loads(1000, 1000, 1000));

        Assert.Equal(["n1", "n2", "n3"], busy.Select(shard => spread.Groups[shard].Members[0]).Order());
        Assert.Same(spread, LeaderBalancer.Spread(spread, _ => NodeLiveness.Here, Loads(950, 1050, 1000)));

        Dictionary<int, ShardLoad> Loads(params int[] commands) => busy.Zip(commands).ToDictionary(pair => pair.First, pair => new ShardLoad(pair.First, 1, 1, 1, pair.Second));
    }

    private static int[] Leads(RegionPlan plan) => [.. plan.Nodes.Select(node => plan.Groups.Skip(1).Count(group => group.Members[0] == node.Name))];
}
