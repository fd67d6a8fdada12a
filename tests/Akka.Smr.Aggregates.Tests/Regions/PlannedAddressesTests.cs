using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Routing;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>Tests a plan in which n1 moved at version 10. Since then n2 has sent a heartbeat, and n3 and n4 have not.</summary>
[Hazard(100)]
public sealed class PlannedAddressesTests
{
    private static readonly RegionPlan Plan = new()
    {
        Version = 12,
        Groups = [new RegionGroup(0, ["n1", "n2", "n3", "n4"])],
        Nodes =
        [
            new RegionNode("n1", "moved", "") { ArrivedAt = 10 },
            new RegionNode("n2", "heard", ""),
            new RegionNode("n3", "silent", "") { UnconfirmedSince = 10 },
            new RegionNode("n4", "withheld", "") { UnconfirmedSince = 10, IsAddressWithheld = true },
        ],
    };

    [Theory]
    [InlineData(9L, "moved heard silent", "")]
    [InlineData(10L, "moved heard", "silent")]
    [InlineData(12L, "moved heard", "silent")]
    [InlineData(13L, "", "moved heard silent")]
    [InlineData(null, "", "moved heard silent")]
    public void Node_uses_only_addresses_that_were_confirmed_since_its_arrival(long? arrivedAt, string usable, string unconfirmed)
    {
        var addresses = new PlannedAddresses(Plan, arrivedAt, []);

        Assert.Equal(usable, string.Join(' ', addresses.Update(0, ["former", "withheld"])));
        Assert.Equal(unconfirmed, string.Join(' ', addresses.Unconfirmed));
    }

    [Theory]
    [InlineData("n1", "former", "moved")]
    [InlineData("n1", "withheld", "moved")]
    [InlineData("n3", "silent", null)]
    [InlineData("n4", "withheld", "withheld")]
    [InlineData("n5", "former", null)]
    public void Stored_address_is_kept_only_if_it_is_confirmed_or_listed(string node, string stored, string? expected) =>
        Assert.Equal(expected, new PlannedAddresses(Plan, arrivedAt: 10, listed: ["withheld"]).Update(node, stored));

    [Fact]
    public void Plan_without_a_move_allows_every_address_once_the_node_has_arrived()
    {
        var plan = Plan with { Nodes = [Plan.Nodes[1]] };

        Assert.Equal("newer", new PlannedAddresses(plan, arrivedAt: 0, []).Update("n5", "newer"));
        Assert.Null(new PlannedAddresses(plan, arrivedAt: null, []).Update("n2", "heard"));
    }
}
