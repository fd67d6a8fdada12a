using Akka.Configuration;
using Akka.Smr.Storage.Journal;
using Xunit;

namespace Akka.Smr.Tests.Journal;

/// <summary>Tests which modes of the replay filter a group's journal may have.</summary>
public sealed class ReplayFiltersTests
{
    [Theory]
    [InlineData("SQLite", "repair-by-discard-old")]
    [InlineData("SQLite", "off")]
    [InlineData("PostgreSQL", "warn")]
    [Hazard(50)]
    public void Mode_other_than_fail_is_refused(string provider, string mode) => Assert.StartsWith(
        $"own.replay-filter.mode is '{mode}' and must be fail",
        Assert.Throws<ConfigurationException>(() => Check(provider, mode, FollowMode.None)).Message);

    [Fact]
    public void Slots_refuse_the_filter_and_a_group_that_has_opted_out_may_keep_it_off()
    {
        Check("PostgreSQL", "off", FollowMode.Slots);
        Check("PostgreSQL", "off", FollowMode.None);

        var refusal = Assert.Throws<ConfigurationException>(() => Check("PostgreSQL", "fail", FollowMode.Slots));

        Assert.StartsWith("own.replay-filter.mode is 'fail' and must be off", refusal.Message);
    }

    private static void Check(string provider, string mode, FollowMode follows) => ReplayFilters.Check(
        $$"""own { class = "Akka.Persistence.Sql.Journal.SqlWriteJournal", provider-name = {{provider}}, replay-filter.mode = {{mode}} }""",
        new GroupSettings { Name = "bank", JournalPluginId = "own", FollowMode = follows });
}
