using Akka.Smr.Hosting.Dashboard;
using Xunit;

namespace Akka.Smr.Hosting.Tests.Dashboard;

[Trait("Category", "Quick")]
public sealed class UpgradeViewTests
{
    private static readonly GroupStatus Previous = new() { Group = "g", Node = "n1", Role = "", Members = [] };

    [Theory]
    [InlineData(0, 8, "The version on n1 cannot read level 8. Start 1.3.0 there, and do not wipe the storage.")]
    [InlineData(10, 11, "The version on n1 cannot read level 11. Start 2.1.0 there, and do not wipe the storage.")]
    [InlineData(10, 10, "The level cannot rise until all nodes are upgraded.")]
    public void Member_of_an_earlier_release_keeps_the_level_or_was_rolled_back_too_late(int supported, int level, string note) =>
        Assert.Contains(note, UpgradeView.Of([[Previous with { SupportedFeatureLevel = supported }, Upgraded(2, level)]]).Notes);

    [Fact]
    public void Refusal_of_a_node_is_a_note() =>
        Assert.Contains("Upgrade w1.", UpgradeView.Of([[Upgraded(2, level: 8) with { VersionWarning = "Upgrade w1." }]]).Notes);

    [Fact]
    public void Objection_that_several_shards_have_is_one_note()
    {
        GroupStatus[] shard = [Upgraded(2, level: 9) with { Objections = ["Sell: n1 can't run it."] }];

        Assert.Equal(["Objection: Sell: n1 can't run it."], UpgradeView.Of([shard, shard]).Notes.Skip(2));
    }

    [Fact]
    public void Hundred_shards_with_different_obstacles_take_six_notes()
    {
        var view = UpgradeView.Of([.. Enumerable.Range(0, 100).Select(static number =>
            new[] { number < 40 ? Upgraded(number, level: 7) with { FormatWarning = $"Start n{number}." } : Upgraded(number, level: 8) })]);

        Assert.Equal((7, 8, 6), (view.MinFeatureLevel, view.MaxFeatureLevel, view.Notes.Count));
        Assert.Equal("Feature level: 7 (1.2.0) in 40 of 100 groups; 8 (1.3.0) in 60 of 100 groups.", view.Notes[0]);
        Assert.EndsWith(" and 92 more.", view.Notes[1], StringComparison.Ordinal);
    }

    [Fact]
    public void Shard_that_has_risen_without_the_holding_node_rules_out_the_rollback_of_its_region() => Assert.EndsWith(
        "A rollback to 1.2.0 is not possible.",
        UpgradeView.Of([[Upgraded(1, level: 7) with { HeldFeatureLevel = 7 }], [Upgraded(2, level: 8)]]).Notes[^1],
        StringComparison.Ordinal);

    [Fact]
    public void Silent_shard_leaves_the_highest_level_of_its_region_unknown() =>
        Assert.Null(UpgradeView.Of([[Upgraded(1, level: 7)], []]).MaxFeatureLevel);

    [Fact]
    public void Deposed_leader_does_not_determine_the_level_or_the_obstacle() => Assert.Equal(
        ["Feature level: 8 (1.3.0).", "Version: 2.1.0 on n1, n2."],
        UpgradeView.Of([[Upgraded(1, level: 7) with { FormatWarning = "Start n2." }, Upgraded(2, level: 8) with { Term = 1 }]]).Notes);

    private static GroupStatus Upgraded(int node, int level) =>
        Previous with { Node = $"n{node}", Version = "2.1.0", SupportedFeatureLevel = 11, FeatureLevel = level };
}
