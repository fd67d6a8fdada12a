using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Placement;

/// <summary>
/// Tests when the coordinator group moves back to the nodes of the member list, n1 to n3. n4 is in the zone of n1, n5 in that of n2, and n6
/// in that of n3.
/// </summary>
public sealed class SeedNodeAffinityRules
{
    [Theory]
    [InlineData("n4 n5 n6", "n1", "n4")]
    [InlineData("n1 n5 n6", "n3", "n6")]
    [InlineData("n1 n2 n6", "n3", null)]
    [InlineData("n1 n5 n6", "n1", null)]
    [InlineData("n1 n5 n6", "n4", null)]
    [InlineData("n1", "n2", null)]
    public void Listed_node_replaces_a_coordinator_in_its_zone_until_two_listed_nodes_are_members(
        string coordinators, string asker, string? goes) =>
        Assert.Equal(goes, MoveOf(coordinators, asker)?.From);

    [Fact]
    public void Dismissed_node_does_not_rejoin_the_coordinator_group() => Assert.Null(MoveOf("n4 n5 n6", "n1", isDismissed: true));

    private static MoveMember? MoveOf(string coordinators, string asker, bool isDismissed = false)
    {
        var nodes = Enumerable.Range(1, 6).Select(
            n => new RegionNode($"n{n}", "", $"{n % 3}") { IsLeaving = isDismissed && asker == $"n{n}" });
        return SeedNodeAffinity.Of(
            new RegionPlan { Nodes = [.. nodes], Groups = [new RegionGroup(0, coordinators.Split(' '))] }, ["n1", "n2", "n3"], asker);
    }
}
