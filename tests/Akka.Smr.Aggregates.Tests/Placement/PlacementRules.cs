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
    public void A_new_region_is_spread_evenly_and_so_are_those_who_lead(int nodes, int replicas)
    {
        var plan = Found(Nodes(nodes), shards: 32, replicas);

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
        var plan = Found(Nodes(3), shards, 3);

        Assert.Equal(Slices.Count, plan.Slices.Count);
        var shares = plan.Slices.GroupBy(number => number).ToDictionary(share => share.Key, share => share.Count());
        Assert.Equal(Enumerable.Range(1, shards), shares.Keys.Order());
        Assert.InRange(shares.Values.Max() - shares.Values.Min(), 0, 1);
    }

    [Fact]
    public void No_two_members_are_founded_in_one_zone_if_there_are_enough()
    {
        var plan = Found([Node("a1", "a"), Node("a2", "a"), Node("a3", "a"), Node("b1", "b"), Node("c1", "c"), Node("c2", "c")], 32, 3);

        Assert.All(plan.Groups.Skip(1), group => Assert.Equal(3, group.Members.Select(member => member[0]).Distinct().Count()));
    }

    [Fact]
    public void A_plan_that_is_as_it_should_be_stays_as_it_is() => Assert.Null(Rebalancer.Of(Found(Nodes(5), 32, 3), _ => NodeLiveness.Here));

    [Fact]
    public void Who_is_gone_is_replaced_and_who_is_only_away_is_not()
    {
        var plan = Found(Nodes(4), 8, 3);

        Assert.Null(Rebalancer.Of(plan, node => node.Name == "n2" ? NodeLiveness.Away : NodeLiveness.Here));
        var move = Rebalancer.Of(plan, node => node.Name == "n2" ? NodeLiveness.Gone : NodeLiveness.Here);

        Assert.Equal("n2", move?.From);
        Assert.DoesNotContain(move!.To, plan.Groups.Single(group => group.Number == move.Group).Members);
    }

    [Fact]
    public void A_group_without_its_majority_is_let_alone_for_nobody_could_change_it()
    {
        var plan = Found(Nodes(5), 1, 3);
        var members = plan.Groups[1].Members;

        Assert.DoesNotContain(1, Moves(plan, node => node.Name == members[0] || node.Name == members[1] ? NodeLiveness.Gone : NodeLiveness.Here).Select(move => move.Group));
    }

    [Fact]
    public void The_new_one_is_taken_from_a_zone_that_has_none()
    {
        RegionNode[] nodes = [Node("a1", "a"), Node("b1", "b"), Node("b2", "b"), Node("c1", "c"), Node("c2", "c")];
        var plan = Found(nodes, 1, 3) with { Groups = [new RegionGroup(0, ["a1", "b1", "c1"]), new RegionGroup(1, ["a1", "b1", "c1"])] };

        var moves = Moves(plan, node => node.Name == "b1" ? NodeLiveness.Gone : NodeLiveness.Here);

        Assert.Contains(new Move(1, "b2", "b1"), moves);
    }

    [Fact]
    public void Members_that_share_a_zone_part_when_another_zone_comes()
    {
        var plan = Found([Node("a1", "a"), Node("a2", "a"), Node("b1", "b")], 1, 3);
        Assert.Null(Rebalancer.Of(plan, _ => NodeLiveness.Here));

        var moves = Moves(plan with { Nodes = [.. plan.Nodes, Node("c1", "c")] }, _ => NodeLiveness.Here);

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
    public void A_majority_answers_at_every_step_of_a_move(int members, int here, bool isLosingOneThatIsHere, bool isSafe) =>
        Assert.Equal(isSafe, Rebalancer.KeepsMajority(members, here, isLosingOneThatIsHere));

    internal static RegionNode Node(string name, string zone = "") => new(name, $"akka.tcp://shop@{name}:2552", zone);

    internal static RegionNode[] Nodes(int count) => [.. Enumerable.Range(1, count).Select(number => Node($"n{number}"))];

    internal static RegionPlan Found(RegionNode[] nodes, int shards, int replicas) =>
        FirstPlacement.Of(new RegionPlan { Replicas = replicas, Nodes = nodes, Groups = [new RegionGroup(0, [.. nodes.Take(replicas).Select(node => node.Name)])] }, shards);

    /// <summary>Applies moves one at a time until none is needed, and returns them.</summary>
    internal static List<Move> Moves(RegionPlan plan, Func<RegionNode, NodeLiveness> presence)
    {
        var moves = new List<Move>();
        while (Rebalancer.Of(plan, presence) is { } move)
        {
            moves.Add(move);
            Assert.True(moves.Count <= 10_000, "It never comes to an end.");
            plan = Done(plan, move);
        }

        return moves;
    }

    internal static RegionPlan Done(RegionPlan plan, Move move)
    {
        var group = plan.Groups.Single(group => group.Number == move.Group);
        return plan.With(group with { Members = [.. group.Members.Where(member => member != move.From), move.To] });
    }
}
