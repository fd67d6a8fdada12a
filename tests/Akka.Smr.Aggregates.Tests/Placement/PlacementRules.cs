using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Placement;

/// <summary>Tests the initial placement of shards, and the moves made when nodes join and leave.</summary>
public sealed class PlacementRules
{
    [Theory]
    [InlineData(1, 3)]
    [InlineData(2, 3)]
    [InlineData(3, 3)]
    [InlineData(5, 3)]
    [InlineData(7, 5)]
    public void New_region_spreads_replicas_and_leaders_evenly(int nodes, int replicas)
    {
        var plan = InitialPlan(Nodes(nodes), shards: 32, replicas);

        Assert.All(plan.Groups.Skip(1), group => Assert.Equal(Math.Min(nodes, replicas), group.Members.Distinct().Count()));
        var members = plan.Nodes.Select(node => plan.Groups.Count(group => group.Members.Contains(node.Name))).ToList();
        Assert.InRange(members.Max() - members.Min(), 0, 1);
        var leads = plan.Nodes.Select(node => plan.Groups.Skip(1).Count(group => group.Members[0] == node.Name)).ToList();
        Assert.InRange(leads.Max() - leads.Min(), 0, 2);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(32)]
    [InlineData(1024)]
    public void Every_slice_has_a_shard_and_every_shard_its_share(int shards)
    {
        var plan = InitialPlan(Nodes(3), shards, 3);

        Assert.Equal(Slices.Count, plan.Slices.Count);
        var shares = plan.Slices.GroupBy(number => number).ToDictionary(share => share.Key, share => share.Count());
        Assert.Equal(Enumerable.Range(1, shards), shares.Keys.Order());
        Assert.InRange(shares.Values.Max() - shares.Values.Min(), 0, 1);
    }

    [Fact]
    public void Initial_members_are_in_different_zones_if_there_are_enough_zones()
    {
        var plan = InitialPlan(
            [Node("a1", "a"), Node("a2", "a"), Node("a3", "a"), Node("b1", "b"), Node("c1", "c"), Node("c2", "c")], 32, 3);

        Assert.All(plan.Groups.Skip(1), group => Assert.Equal(3, group.Members.Select(member => member[0]).Distinct().Count()));
    }

    [Fact]
    public void Balanced_plan_needs_no_move() => Assert.Null(Rebalancer.Of(InitialPlan(Nodes(5), 32, 3), _ => NodeLiveness.Available));

    [Fact]
    public void Gone_node_is_replaced_but_a_temporarily_unreachable_node_is_not()
    {
        var plan = InitialPlan(Nodes(4), 8, 3);

        Assert.Null(Rebalancer.Of(plan, node => node.Name == "n2" ? NodeLiveness.Away : NodeLiveness.Available));
        var move = Rebalancer.Of(plan, node => node.Name == "n2" ? NodeLiveness.Gone : NodeLiveness.Available);

        Assert.Equal("n2", move?.From);
        Assert.DoesNotContain(move!.To, plan.Groups.Single(group => group.Number == move.Group).Members);
    }

    [Fact]
    public void Group_without_a_majority_is_not_moved()
    {
        var plan = InitialPlan(Nodes(5), 1, 3);
        var members = plan.Groups[1].Members;

        Assert.DoesNotContain(
            1, Moves(plan, node => node.Name == members[0] || node.Name == members[1] ? NodeLiveness.Gone : NodeLiveness.Available)
                .Select(move => move.Group));
    }

    [Fact]
    public void Replacement_is_chosen_from_a_zone_without_a_member()
    {
        RegionNode[] nodes = [Node("a1", "a"), Node("b1", "b"), Node("b2", "b"), Node("c1", "c"), Node("c2", "c")];
        var plan =
            InitialPlan(nodes, 1, 3) with { Groups = [new RegionGroup(0, ["a1", "b1", "c1"]), new RegionGroup(1, ["a1", "b1", "c1"])] };

        var moves = Moves(plan, node => node.Name == "b1" ? NodeLiveness.Gone : NodeLiveness.Available);

        Assert.Contains(new Move(1, "b2", "b1"), moves);
    }

    [Fact]
    public void Members_that_share_a_zone_are_separated_when_a_zone_is_added()
    {
        var plan = InitialPlan([Node("a1", "a"), Node("a2", "a"), Node("b1", "b")], 1, 3);
        Assert.Null(Rebalancer.Of(plan, _ => NodeLiveness.Available));

        var moves = Moves(plan with { Nodes = [.. plan.Nodes, Node("c1", "c")] }, _ => NodeLiveness.Available);

        Assert.All(moves, move => Assert.Equal("c1", move.To));
        Assert.Equal([0, 1], moves.Select(move => move.Group).Order());
    }

    [Theory]
    [InlineData(3, 2, false, true)]
    [InlineData(3, 2, true, true)]
    [InlineData(3, 1, false, false)]
    [InlineData(2, 2, false, true)]
    [InlineData(2, 1, false, false)]
    [InlineData(1, 1, true, true)]
    [InlineData(5, 3, false, true)]
    public void Move_is_safe_only_if_a_majority_is_reachable_at_every_step(
        int members, int here, bool isLosingOneThatIsHere, bool isSafe) =>
        Assert.Equal(isSafe, Rebalancer.KeepsMajority(members, here, isLosingOneThatIsHere));

    internal static RegionNode Node(string name, string zone = "") => new(name, $"akka.tcp://shop@{name}:2552", zone);

    internal static RegionNode[] Nodes(int count) => [.. Enumerable.Range(1, count).Select(number => Node($"n{number}"))];

    internal static RegionPlan InitialPlan(RegionNode[] nodes, int shards, int replicas) =>
        InitialPlacement.Of(
            new RegionPlan
            {
                Replicas = replicas,
                Nodes = nodes,
                Groups = [new RegionGroup(0, [.. nodes.Take(replicas).Select(node => node.Name)])]
            }, shards);

    /// <summary>Applies moves one at a time until none is needed, and returns them.</summary>
    internal static List<Move> Moves(RegionPlan plan, Func<RegionNode, NodeLiveness> presence)
    {
        var moves = new List<Move>();
        while (Rebalancer.Of(plan, presence) is { } move)
        {
            moves.Add(move);
            Assert.True(moves.Count <= 10_000, "It never comes to an end.");
            plan = ApplyMove(plan, move);
        }

        return moves;
    }

    internal static RegionPlan ApplyMove(RegionPlan plan, Move move)
    {
        var group = plan.Groups.Single(group => group.Number == move.Group);
        return plan.With(group with { Members = [.. group.Members.Where(member => member != move.From), move.To] });
    }
}
