using System.Diagnostics.CodeAnalysis;
using Akka.Configuration;
using Akka.Streams.Dsl;
using Xunit;

namespace Akka.Smr.Aggregates.History.Tests;

/// <summary>A region with a history on two sites, each with one node. Each site has the ports and the folder of its own harness.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The test runner calls DisposeAsync.")]
public sealed class StandbyTests : IAsyncLifetime
{
    private const string Secret = "Jane Roe, 12 Elm Street";

    private static readonly string[] Ids = [.. Enumerable.Range(0, 12).Select(static number => $"note-{number}")];

    private readonly HistoryNodes _east = new();
    private readonly HistoryNodes _west = new(count: 2);

    public Task InitializeAsync()
    {
        (_east.Overrides, _west.Overrides) = (SettingsOf("east", _east.Member(1)), SettingsOf("west", _west.Member(2)));
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        await _east.DisposeAsync();
        await _west.DisposeAsync();
    }

    [Fact]
    public async Task Event_stream_and_history_continue_across_a_split_a_switch_over_and_a_promotion()
    {
        _east.Start("n1");
        _west.Start("n2");
        var stream = _west.All(_west.Smr.AggregateEvents(HistoryNodes.Region).Take(3 * Ids.Length));
        await WriteAll(_east, "first");
        await _east.Reshape(static region => region.Split(1));
        await WriteAll(_east, "second");
        var atStandby = await _west.All(_west.Smr.AggregateEvents(HistoryNodes.Region).Take(2 * Ids.Length));
        Assert.Contains(atStandby, static read => read.Shard == 3);

        await _west.Retry(async () =>
        {
            await _west.Smr.Site.SwitchOver(cancellationToken: _west.Deadline);
            return true;
        });
        await WriteAll(_west, "third");
        await _west.Current();
        var events = (await stream).ToLookup(static read => read.Happened.AggregateId);
        Assert.All(Ids, id => Assert.Equal([1, 2, 3], events[id].Select(static read => read.Happened.Sequence)));

        await _east.All(_east.Smr.AggregateEvents(HistoryNodes.Region).Take(3 * Ids.Length));
        await _west.StopAll();
        await _east.Smr.Site.Promote(new PromotionOptions { OtherSiteIsStopped = true }, cancellationToken: _east.Deadline);
        foreach (var id in Ids)
            await _east.Ask<int>(id, new Write("fourth"));
        await _east.Current();
        foreach (var id in Ids)
            Assert.Equal(
                ["first", "second", "third", "fourth"], (await _east.EventsOf(id)).Select(static one => ((Written)one.Event).Text));
    }

    [Fact]
    public async Task Purge_removes_an_erased_aggregate_from_the_standby_and_reports_a_standby_that_is_down()
    {
        _east.Start("n1");
        _west.Start("n2");
        await _east.Send("jane", new Write(Secret));
        await _east.Current();
        await _west.All(_west.Smr.AggregateEvents(HistoryNodes.Region).Take(1));
        Assert.NotEmpty(_west.FilesWith(Secret));

        await _east.History.Erase("jane", _east.Deadline);
        Assert.Empty((await _east.History.Purge(_east.Deadline)).Remaining);
        Assert.Empty(_west.FilesWith(Secret).Concat(_east.FilesWith(Secret)));

        await _west.StopAll();
        Assert.Contains("The node n2 of the site west", Assert.Single((await _east.History.Purge(_east.Deadline)).Remaining));

        // The node now answers as a standby, but has not started the replicas on its disk.
        _west.StartWithoutGroups("n2");
        IReadOnlyList<string> remaining;
        do
            remaining = (await _east.History.Purge(_east.Deadline)).Remaining;
        while (remaining.Any(static text => !text.Contains("does not run all its replicas", StringComparison.Ordinal)));
        Assert.NotEmpty(remaining);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Purge_after_a_rejoin_removes_the_lost_events_and_names_the_site()
    {
        _east.Start("n1");
        _west.Start("n2");
        await _east.Send("jane", new Write("first"));
        await _west.All(_west.Smr.AggregateEvents(HistoryNodes.Region).Take(1));
        await _west.StopAll();
        for (var chunk = 0; chunk < 5; chunk++)
            await _east.Send("jane", new Write(Secret + new string('x', 34_000)));
        await _east.StopAll();
        _west.Start("n2");
        await _west.Retry(() => _west.Smr.Site.Promote(new PromotionOptions { OtherSiteIsStopped = true }, null, _west.Deadline));
        await _west.Smr.Site.Resume(_west.Deadline);
        await _west.Ask<int>("john", new Write("second"));
        _east.Start("n1");
        await _east.Retry(async () =>
        {
            await _east.Smr.Site.Rejoin(discardLostCommands: true, _east.Deadline);
            return true;
        });
        await _west.History.Erase("jane", _west.Deadline);

        PurgeReport report;
        do
            report = await _west.History.Purge(_west.Deadline);
        while (!report.IsComplete);

        Assert.Empty(_east.FilesWith(Secret));
        Assert.Contains(report.OutOfReach, static text => text.StartsWith("The site east has rejoined", StringComparison.Ordinal));
        Assert.Contains(report.OutOfReach, static text => text.Contains("has no record of an export", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("history")]
    [InlineData(HistoryNodes.Region)]
    public void Region_and_history_must_both_be_followed_or_both_be_local(string local)
    {
        _east.Overrides += $"\nakka.smr.site.local-groups = [{local}]";

        Assert.Contains("List both there, or neither", Assert.Throws<ConfigurationException>(() => _east.Start("n1")).Message);
    }

    private static async Task WriteAll(HistoryNodes site, string text)
    {
        foreach (var id in Ids)
            await site.Retry(() => site.Ask<int>(id, new SmrCommand(new Write(text), text, 1)));
    }

    private string SettingsOf(string site, string member) => $$"""
        akka.smr {
          site { name = {{site}}, initial-primary = east, nodes { east = [{{_east.Member(1)}}], west = [{{_west.Member(2)}}] } }
          groups.history.members = [{{member}}]
          regions.{{HistoryNodes.Region}} { members = [{{member}}], replicas = 1 }
        }
        """;
}
