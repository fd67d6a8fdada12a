using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Placement;

/// <summary>Checks the placement invariants while nodes join, leave and fail at random, with several moves in progress at a time.</summary>
[Trait("Category", "Slow")]
public sealed class PlacementProperties
{
    private const int Replicas = 3;

    [Fact]
    public void Replicas_stay_in_separate_zones_and_keep_a_majority_under_random_node_changes()
    {
        for (var seed = 1UL; seed <= 100; seed++)
            new PlacementScenario(seed).Run();
    }

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    [InlineData(9)]
    public void A_node_that_joins_takes_its_share_and_nothing_else_moves(int nodes)
    {
        var plan = PlacementRules.InitialPlan(PlacementRules.Nodes(nodes), 60, Replicas);

        var moves = PlacementRules.Moves(plan with { Nodes = [.. plan.Nodes, PlacementRules.Node("new")] }, _ => NodeLiveness.Available);

        Assert.All(moves, move => Assert.Equal("new", move.To));
        Assert.InRange(moves.Count, 1, (60 * Replicas / (nodes + 1)) + 1);
    }

    /// <summary>One randomized run of a region, determined by a seed.</summary>
    private sealed class PlacementScenario
    {
        private readonly ulong _seed;
        private readonly SeededRandom _random;
        private readonly bool _hasZones;
        private readonly Dictionary<string, NodeLiveness> _presence = new(StringComparer.Ordinal);
        private RegionPlan _plan;
        private int _nodeCount;

        public PlacementScenario(ulong seed)
        {
            (_seed, _random) = (seed, new SeededRandom(seed));
            _hasZones = _random.Next(2) == 0;
            _plan = PlacementRules.InitialPlan(
                [.. Enumerable.Range(0, 3 + _random.Next(6)).Select(_ => NewNode())], 1 + _random.Next(20), Replicas);
        }

        public void Run()
        {
            for (var step = 0; step < 60; step++)
            {
                ChangeRandomNode();
                for (var i = _random.Next(12); i > 0; i--)
                    Move();
            }

            // Every unreachable node returns, unless it was declared gone, and rebalancing runs to completion.
            foreach (var name in _presence.Keys.Where(name => _presence[name] == NodeLiveness.Away).ToList())
                _presence[name] = NodeLiveness.Available;
            var left = 20_000;
            while (Move())
                Assert.True(--left > 0, $"Seed {_seed}: it never comes to rest.");
            AssertFinalPlacement();
        }

        private RegionNode NewNode()
        {
            var node = PlacementRules.Node($"n{++_nodeCount:000}", _hasZones ? $"z{_random.Next(4)}" : "");
            _presence[node.Name] = NodeLiveness.Available;
            return node;
        }

        private NodeLiveness Of(RegionNode node) => _presence[node.Name];

        /// <summary>
        /// A node joins, becomes unreachable, is declared gone, returns or starts to leave. At most one node is unreachable at a time,
        /// because placement cannot guarantee a majority with more.
        /// </summary>
        private void ChangeRandomNode()
        {
            var here = _plan.Nodes.Where(node => Of(node) == NodeLiveness.Available).ToList();
            var away = _plan.Nodes.Where(node => Of(node) == NodeLiveness.Away).ToList();
            var hasTrouble = _plan.Nodes.Any(node => Of(node) is NodeLiveness.Away or NodeLiveness.Gone
                && _plan.Groups.Any(group => group.Needs(node.Name) || group.Leaving == node.Name));
            switch (_random.Next(5))
            {
                case 0 when here.Count < 12:
                    _plan = _plan with { Nodes = [.. _plan.Nodes, NewNode()] };
                    break;
                case 1 when !hasTrouble && here.Count > Replicas:
                    _presence[here[_random.Next(here.Count)].Name] = NodeLiveness.Away;
                    break;
                case 2 when away.Count > 0:
                    _presence[away[0].Name] = _random.Next(2) == 0 ? NodeLiveness.Gone : NodeLiveness.Available;
                    break;
                case 3 when here.Count > Replicas + 1:
                    _presence[here[_random.Next(here.Count)].Name] = NodeLiveness.Leaving;
                    break;
            }
        }

        /// <summary>Starts a move, or advances a move in progress by one step.</summary>
        private bool Move()
        {
            var moving = _plan.Groups.Where(group => group.IsMoving).ToList();
            if (moving.Count < 3 && Rebalancer.Of(_plan, Of) is { } move)
            {
                var chosen = _plan.Groups.Single(group => group.Number == move.Group);
                _plan = _plan.With(chosen with { Joining = move.To, Leaving = move.From });
                return true;
            }

            if (moving.Count == 0)
                return false;
            var group = moving[_random.Next(moving.Count)];
            if (group.Joining is { } joining)
            {
                // A joining node that has failed never catches up, so the move is cancelled.
                var hasCome = _presence[joining] is NodeLiveness.Available or NodeLiveness.Leaving;
                group = hasCome
                    ? group with { Members = [.. group.Members, joining], Joining = null }
                    : group with { Joining = null, Leaving = null };
            }
            else
            {
                group = group with { Members = [.. group.Members.Where(member => member != group.Leaving)], Leaving = null };
            }

            _plan = _plan.With(group);
            AssertMajority(group);
            return true;
        }

        private void AssertMajority(RegionGroup group)
        {
            var answering = group.Members.Count(member => _presence[member] is NodeLiveness.Available or NodeLiveness.Leaving);
            Assert.True(
                answering > group.Members.Count / 2,
                $"Seed {_seed}: of group {group.Number} with {string.Join(", ", group.Members)} only {answering} answer.");
        }

        private void AssertFinalPlacement()
        {
            var here = _plan.Nodes.Where(node => Of(node) == NodeLiveness.Available).ToList();
            foreach (var group in _plan.Groups)
            {
                var members = group.Members.Select(name => _plan.Find(name)!).ToList();
                var what =
                    $"Seed {_seed}: group {group.Number} has "
                    + $"{string.Join(", ", members.Select(member => $"{member.Name} in {member.Zone}"))}";
                Assert.True(members.TrueForAll(member => Of(member) == NodeLiveness.Available) && members.Count == Replicas, what);
                if (_hasZones)
                    Assert.True(
                        members.Select(member => member.Zone).Distinct().Count() == Math.Min(
                            Replicas, here.Select(node => node.Zone).Distinct().Count()), what);
            }

            if (_hasZones)
                return;
            var load = here.Select(node => _plan.Groups.Count(group => group.Members.Contains(node.Name))).ToList();
            Assert.True(load.Max() - load.Min() <= 2, $"Seed {_seed}: the nodes have {string.Join(", ", load)} members.");
        }
    }
}
