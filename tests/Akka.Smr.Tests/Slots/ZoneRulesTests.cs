using Akka.Smr.Storage.Slots;
using Xunit;

namespace Akka.Smr.Tests.Slots;

/// <summary>Tests the spread of slots over zones. A node's name starts with its zone, and "?" stands for an unknown one.</summary>
public sealed class ZoneRulesTests
{
    [Theory]
    [InlineData("a1 b1", "a2 c1", "c1 a2")]
    [InlineData("a1 b1", "c2 c1 a2", "c2 c1 a2")]
    [InlineData("a1", "b2 b1 c1 a2", "b2 c1 b1 a2")]
    [InlineData("a1 ?1", "a2 c1", "c1 a2")]
    [InlineData("a1 b1", "a2 c1 ?1", "a2 c1 ?1")]
    public void Newest_spare_of_the_zone_with_the_fewest_slots_claims_first(string holders, string spares, string expected) =>
        Assert.Equal(Nodes(expected), RulesOf(holders, spares).Order(Nodes(spares), Nodes(holders)));

    [Theory]
    [InlineData("a1 a2 b1", "a3 c1", "a2 to c1")]
    [InlineData("a1 a2 a3", "b1", "a3 to b1")]
    [InlineData("a1 a2 b1 b2 c1", "d1", "b2 to d1")]
    [InlineData("a1 a2 b1", "b2", "")]
    [InlineData("a1 b1 c1", "d1", "")]
    [InlineData("a1 a2 b1", "", "")]
    [InlineData("a1 a2 ?1", "c1", "")]
    [InlineData("a1 a2 b1", "c1 ?1", "")]
    [InlineData("a1 a2 vacant", "c1", "")]
    public void One_holder_hands_over_only_if_that_evens_the_spread(string holders, string spares, string expected) => Assert.Equal(
        expected, string.Join(", ", HandOvers(Nodes(holders), Nodes(spares)).Select(static one => $"{one.Holder} to {one.Spare}")));

    /// <summary>Covers all placements of five holders and two spares in three zones.</summary>
    [Fact]
    public void Hand_overs_end_when_no_spare_has_a_zone_with_two_slots_fewer_than_another()
    {
        foreach (var placement in Enumerable.Range(0, 2187))
        {
            List<string> nodes = [.. Enumerable.Range(0, 7).Select(at => $"{"abc"[placement / (int)Math.Pow(3, at) % 3]}{at}")];
            var (holders, spares) = (nodes[..5], nodes[5..]);
            for (var count = 1; HandOvers(holders, spares) is [_, ..] found; count++)
            {
                var (holder, spare) = Assert.Single(found);
                Assert.InRange(count, 1, 2);
                holders[holders.IndexOf(holder)] = spare;
                spares[spares.IndexOf(spare)] = holder;
            }

            Assert.InRange(holders.Max(SlotsBeside) - spares.Min(SlotsBeside), -5, 1);

            int SlotsBeside(string node) => holders.Count(holder => holder[0] == node[0]);
        }
    }

    private static List<(string Holder, string Spare)> HandOvers(List<string> holders, List<string> spares)
    {
        var rules = RulesOf([.. holders, .. spares]);
        List<SlotView> slots =
        [
            .. holders.Select(static (node, at) => new SlotView(at + 1, new SlotClaim(1, "m", node, at)) { IsReleased = node == "vacant" }),
        ];
        return
        [
            .. holders.Select(holder => (holder, Spare: rules.FindSuccessor(holder, slots, spares) ?? ""))
                .Where(static one => one.Spare.Length > 0),
        ];
    }

    private static ZoneRules RulesOf(params string[] lists) =>
        new(lists.SelectMany(Nodes).Where(static node => node[0] != '?').ToDictionary(static node => node, static node => node[..1]));

    private static List<string> Nodes(string list) => [.. list.Split(' ', StringSplitOptions.RemoveEmptyEntries)];
}
