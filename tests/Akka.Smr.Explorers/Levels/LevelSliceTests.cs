using Akka.Smr.Replicas.Upgrades;
using Xunit;

namespace Akka.Smr.Explorers.Levels;

/// <summary>Bounded model checking of the feature level during an upgrade.</summary>
public sealed class LevelSliceTests
{
    private static readonly StateCounts Counts = new("tests/Akka.Smr.Explorers/Levels");
    private static readonly LevelNode Skipped = LevelModel.Installations[0];
    private static readonly LevelNode HeldLow = LevelModel.Installations[1];
    private static readonly LevelNode Upgraded = LevelModel.Installations[^1];

    private static LevelWorld Rolling => new(new(Upgraded, HeldLow, HeldLow), HeldLow, HeldLow.Announces) { Faults = 3 };

    [Fact]
    public void Rolling_upgrade_from_a_held_level() => Counts.RequireAtLeast("levels-rolling", new LevelModel().Explore(Rolling));

    [Fact]
    public void Upgrade_that_skips_a_release() => Counts.RequireAtLeast(
        "levels-skipped", new LevelModel().Explore(new(new(Upgraded, Skipped, Skipped), Skipped, FeatureLevels.Oldest) { Faults = 2 }));

    [Fact]
    public void New_group() => Counts.RequireAtLeast(
        "levels-new",
        new LevelModel().Explore(new(new(Upgraded, Upgraded, Upgraded), Upgraded, FeatureLevels.Oldest) { IsNewGroup = true, Faults = 2 }));

    [Theory]
    [InlineData("waits for all members", "NoStall")]
    [InlineData("waits for the standby", "NoStall")]
    [InlineData("assumes the previous level", "NoOldWrite")]
    [InlineData("ignores the standby", "HoldKeepsRollback")]
    [InlineData("ignores a pause", "NoEntryInPause")]
    [InlineData("does not wait until it is ready", "SkippedReleaseCanReturn")]
    [InlineData("forgets its proposal", "OneEntryPerLevel")]
    [InlineData("never negotiates", "LevelRises")]
    public void Planted_mistake_is_found(string mistake, string property)
    {
        var model = mistake switch
        {
            "waits for all members" => Raising(static facts => facts.OfMembers < FeatureLevels.Previous ? default : facts),
            "waits for the standby" => Raising(static facts => facts.OfStandby < FeatureLevels.Previous ? default : facts),
            "assumes the previous level" => new LevelModel { MayWrite = static facts => facts.IsReady },
            "ignores the standby" => Raising(static facts => facts with { OfStandby = facts.OfMembers }),
            "ignores a pause" => Raising(static facts => facts with { IsPaused = false }),
            "does not wait until it is ready" => Raising(static facts => facts with { IsReady = true }),
            "forgets its proposal" => Raising(static facts => facts with { Proposed = 0 }),
            _ => Raising(static facts => facts with { OfStandby = 0 }),
        };

        Assert.Equal(property, Assert.Throws<SafetyViolationException>(() => model.Explore(Rolling)).Property);

        static LevelModel Raising(Func<LevelFacts, LevelFacts> distort) => new() { Next = facts => LevelRules.Next(distort(facts)) };
    }
}
