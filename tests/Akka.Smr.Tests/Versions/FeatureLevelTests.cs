using Akka.Configuration;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Snapshots;
using Xunit;

namespace Akka.Smr.Tests.Versions;

/// <summary>Tests the setting that holds the feature level, and the level's stored forms.</summary>
public sealed class FeatureLevelTests
{
    [Fact]
    public void Newest_level_belongs_to_this_release() => Assert.Equal(
        FeatureLevels.ProductVersion.Split('.')[..2], FeatureLevels.ReleaseOf(FeatureLevels.Newest).Split('.')[..2]);

    [Theory]
    [InlineData("off", 0)]
    [InlineData("\"\"", 0)]
    [InlineData("10", 10)]
    [InlineData("2.0", 10)]
    [InlineData("2.0.0", 10)]
    [InlineData("\"v2.0.3\"", 10)]
    [InlineData("\"2.0.0\"", 10)]
    [InlineData("\"2.1.0\"", 11)]
    public void Hold_names_a_release_or_a_level(string value, int level) =>
        Assert.Equal(level, Read($"akka.smr-upgrade.hold-feature-level = {value}"));

    [Fact]
    public void Application_may_have_a_key_of_the_same_name() =>
        Assert.Equal(10, Read("shop.hold-feature-level = 10\nakka.smr-upgrade.hold-feature-level = ${shop.hold-feature-level}"));

    [Theory]
    [InlineData("akka.smr-upgrade.hold-feature-level = on", "as in \"2.0.0\", or off")]
    [InlineData("akka.smr-upgrade.hold-feature-level = 1.1.0", "only the levels 10 (2.0.0) and 11 (2.1.0)")]
    [InlineData("akka.smr-upgrade.hold-feature-level = 9", "Set it to \"2.0.0\" or off. This version then raises every group")]
    [InlineData("akka.smr-upgrade.hold-feature-level = 1.4.0", "While you need that rollback, run 2.0.0 with this hold.")]
    [InlineData("akka.smr-upgrade.hold-feature-level = 12", "only the levels 10 (2.0.0) and 11 (2.1.0)")]
    [InlineData("akka.smr-upgrade.hold-feature-levels = 7", "The closest valid key is hold-feature-level")]
    [InlineData("akka.smr.hold-feature-level = 7", "set akka.smr-upgrade.hold-feature-level")]
    [InlineData("akka.smr.upgrade.hold-feature-level = 7", "set akka.smr-upgrade.hold-feature-level")]
    [InlineData("akka.smr_upgrade.hold-feature-level = 7", "akka.smr_upgrade.hold-feature-level is not a known setting")]
    [InlineData("akka.hold-feature-level = 7", "set akka.smr-upgrade.hold-feature-level")]
    [InlineData("akka.smr-upgrade-hold-feature-level = 7", "set akka.smr-upgrade.hold-feature-level")]
    [InlineData("smr-upgrade.hold-feature-level = 7", "set akka.smr-upgrade.hold-feature-level")]
    [InlineData("\"akka.smr-upgrade.hold-feature-level\" = 7", "\"akka.smr-upgrade.hold-feature-level\" is not a known setting")]
    public void Hold_that_would_have_no_effect_is_refused(string hocon, string remedy) =>
        Assert.Contains(remedy, Assert.Throws<ConfigurationException>(() => Read(hocon)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData(0, 128)]
    [InlineData(7, 128 + 64)]
    [InlineData(8, 128 + 64 + 2)]
    [InlineData(FeatureLevels.Newest, 128 + 64 + 2)]
    public void Snapshot_has_the_flag_for_a_recorded_level_only_above_level_7(int level, byte flags)
    {
        var bytes = new SnapshotHeader(default, [9]) { FeatureLevel = level, Tables = ["rows"] }.Encode();

        var read = SnapshotHeader.Decode(bytes);

        Assert.Equal((flags, level, "rows", 9), (bytes[33], read.FeatureLevel, Assert.Single(read.Tables), Assert.Single(read.Chain)));
    }

    [Fact]
    public void Level_of_a_later_release_is_refused_in_a_snapshot_and_in_an_entry()
    {
        const int Later = FeatureLevels.Newest + 1;
        var entry = new Entry(new EntryId(new LogIndex(1), new Term(1)), EntryKind.FeatureLevel, 0, 0, VersionChange.Encode(Later));

        Assert.Throws<InvalidDataException>(() => SnapshotHeader.Decode(new SnapshotHeader(default, []) { FeatureLevel = Later }.Encode()));
        Assert.Throws<UnknownVersionException>(() => new AppliedLevel().Apply(entry));
    }

    private static int Read(string hocon) => SmrSettings.Create(ConfigurationFactory.ParseString(hocon)).HeldFeatureLevel;
}
