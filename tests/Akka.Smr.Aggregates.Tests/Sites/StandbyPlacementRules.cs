using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Sites;

public sealed class StandbyPlacementRules
{
    private static readonly int[] Shards = [.. Enumerable.Range(1, 300)];

    [Fact]
    public void Placement_is_the_same_in_every_version_and_on_every_node()
    {
        Assert.Equal("w1 w2 w3 w4 w5", NamesOf(PlacementOn(listed: 5), 0));
        Assert.Equal(["w4 w3 w2", "w2 w4 w5"], [NamesOf(PlacementOn(listed: 5), 1), NamesOf(PlacementOn(listed: 5, self: 4), 2)]);
    }

    [Fact]
    public void Added_node_takes_its_share_and_no_other_replica_moves()
    {
        var (before, after) = (PlacementOn(listed: 4), PlacementOn(listed: 5));

        Assert.All(
            Shards, shard => Assert.All(after.MembersOf(shard).Except(before.MembersOf(shard)), node => Assert.Equal("w5", node.Name)));
        Assert.All(
            Shards.SelectMany(after.MembersOf).CountBy(static node => node.Name), static load => Assert.InRange(load.Value, 150, 210));
    }

    [Theory]
    [InlineData(3, "", 3)]
    [InlineData(1, "", 6)]
    [InlineData(0, "", 6)]
    [InlineData(2, "orders", 2)]
    public void Region_without_a_role_uses_the_nodes_of_the_site_if_it_lists_too_few(int listed, string role, int used)
    {
        var placement = PlacementOn(listed, role: role);

        Assert.Equal(Nodes(used), Shards.SelectMany(placement.MembersOf).Distinct().OrderBy(static node => node.Name));
        Assert.Equal(Nodes(Math.Min(3, used)), placement.MembersOf(0));
    }

    [Theory]
    [InlineData("""members = ["e1=akka.tcp://sim@e1:2552"]""", "w1", "that node belongs to the site \"east\"")]
    [InlineData("""members = ["w1=akka.tcp://sim@w1:2552"]""", "w9", "it must also be in akka.smr.site.nodes.west")]
    public void Region_whose_nodes_do_not_fit_the_sites_does_not_start(string members, string node, string expected) =>
        SimulatedWorld.Run(1, world =>
        {
            var system = world.AddNode(node, ConfigurationFactory.ParseString($$"""
                akka.smr {
                  node-name = {{node}}
                  site { name = west, initial-primary = east }
                  site.nodes { east = ["e1=akka.tcp://sim@e1:2552"], west = ["w1=akka.tcp://sim@w1:2552"] }
                  regions.orders { {{members}} }
                }
                """).WithFallback(SimulatedGroup.NodeSettings)).Start();

            var failure = Assert.Throws<ConfigurationException>(() => Smr.Get(system).StartAggregates("orders", Props.Create<Purse>()));
            Assert.Contains(expected, failure.Message, StringComparison.Ordinal);
        });

    private static MemberAddress[] Nodes(int count) =>
        [.. Enumerable.Range(1, count).Select(static number => new MemberAddress($"w{number}", $"akka.tcp://sim@w{number}:2552"))];

    private static string NamesOf(StandbyPlacement placement, int group) =>
        string.Join(' ', placement.MembersOf(group).Select(static member => member.Name));

    private static StandbyPlacement PlacementOn(int listed, int self = 1, string role = "")
    {
        var region = RegionSettings.Create("orders", ConfigurationFactory.ParseString($"akka.smr.node-name = w{self}"));
        return new StandbyPlacement(
            region with { Members = Nodes(listed), ExpectNodes = listed > 0 ? 0 : 3, Role = role },
            new SiteSettings { Nodes = Nodes(6) },
            Nodes(self)[^1].Address);
    }
}
