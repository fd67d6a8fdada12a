using Akka.Configuration;
using Akka.Smr.Model.Settings;
using Xunit;

namespace Akka.Smr.Tests.Settings;

/// <summary>Tests the times of <c>restore-at</c>, <c>--at</c> and a topic's positions.</summary>
public sealed class TimestampTests
{
    [Theory]
    [InlineData("2026-12-26T14:30:00Z", "")]
    [InlineData("2026-12-26T15:30:00.1234567+01:00", ".1234567")]
    [InlineData("2026-12-26 15:30:00.123 +01:00", ".123")]
    [InlineData("2026-12-26T14:30:00.123456789Z", ".1234568")]
    [InlineData("2026-12-26t14:30z", "")]
    [InlineData("2026-12-26 09:30:00.5-05", ".5")]
    [InlineData("2026-12-26 20:00:00,25+0530", ".25")]
    [InlineData(" 2026/12/26\u00a014:30:00 UTC\n", "")]
    [InlineData("2026-12-26T14:30:00 UTC", "")]
    [InlineData("Sat 2026-12-26 14:30:00 UTC", "")]
    [InlineData("20261226T143000Z", "")]
    [InlineData("20261226T143000 UTC", "")]
    [InlineData("20261226T153000+0100", "")]
    [InlineData("20261226T153000+01", "")]
    [InlineData("20261226T0930-05", "")]
    [InlineData("20261226T143000,5Z", ".5")]
    [InlineData("/backups/_cluster-20261226T143000Z.backup", "")]
    [InlineData("0000abcd-0000000007-20261226T143000250Z-0123abcd-none-stop.segment", ".25")]
    [InlineData("12/26/2026 14:30:00.524Z", ".524")]
    [InlineData("26.12.2026 15:30 +01:00", "")]
    [InlineData("Dec 26, 2026 2:30 PM UTC", "")]
    [InlineData("Sat, 26 Dec 2026 14:30:00 GMT", "")]
    public void Time_is_read_as_logs_databases_and_file_names_print_it(string text, string fraction) =>
        Assert.Equal($"2026-12-26T14:30:00{fraction}Z", Timestamps.Parse(text) is { } time ? Timestamps.Show(time) : null);

    [Fact]
    public void Month_follows_a_leading_year() =>
        Assert.Equal(new DateTimeOffset(2026, 1, 2, 14, 30, 0, TimeSpan.Zero), Timestamps.Parse("2026-01-02 14:30Z"));

    [Theory]
    [InlineData("2026-12-26")]
    [InlineData("2026-12-26 +01:00")]
    [InlineData("14:30Z")]
    [InlineData("Dec 26 14:30:00 -0500")]
    [InlineData("26-12-26 14:30Z")]
    [InlineData("2026-12-26 14:30:00 CST")]
    [InlineData("2026-12-26 15:30:00 UTC+1")]
    [InlineData("2026-12-26T15:30:00 01:00")]
    [InlineData("2026-12-26_14-30-00-123")]
    [InlineData("20261226-143000-1")]
    [InlineData("1798295400")]
    [InlineData("2026-02-30T14:30:00Z")]
    [InlineData("2026-12-26T14:30:00+15:00")]
    public void Incomplete_or_impossible_time_is_refused(string text) => Assert.Null(Timestamps.Parse(text));

    [Theory]
    [InlineData("2026-12-26 14:30:00", "has no offset")]
    [InlineData("20261226T143000", "has no offset")]
    [InlineData("01/02/2026 14:30:00Z", "Either 1 or 2 could be the month")]
    [InlineData("02.01.2026 14:30 +01:00", "Either 2 or 1 could be the month")]
    public void Ambiguous_time_is_refused_with_the_reason(string text, string reason)
    {
        Assert.Null(Timestamps.Parse(text));
        Assert.Contains(reason, Timestamps.Explain(text));
    }

    [Fact]
    public void Setting_gives_the_reason_for_refusing_a_time() => Assert.Contains(
        "has no offset",
        Assert.Throws<ConfigurationException>(() => GroupSettings.Create("g", "akka.smr.group.restore-at = \"2026-12-26 14:30\"")).Message);
}
