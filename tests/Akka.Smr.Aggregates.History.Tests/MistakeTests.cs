using Akka.Configuration;
using Xunit;

namespace Akka.Smr.Aggregates.History.Tests;

/// <summary>Tests that mistakes in the settings and in calls are refused instead of losing or keeping data silently.</summary>
public class MistakeTests
{
    [Fact]
    public async Task Region_does_not_start_with_an_unknown_journal()
    {
        await using var nodes = new HistoryNodes(more: "history = histroy");

        var failure = Assert.Throws<ConfigurationException>(() => nodes.Start("n1"));

        Assert.Contains("\"histroy\", but no journal with that name is configured. The known journals are [history]", failure.Message);
    }

    [Fact]
    public async Task Only_a_region_in_memory_starts_with_a_history_in_memory()
    {
        await using var nodes = new HistoryNodes { Overrides = "akka.smr.groups.history.allow-volatile-journal = on" };

        Assert.Contains("may be in memory", Assert.Throws<ConfigurationException>(() => nodes.Start("n1")).Message);

        await nodes.Stop("n1");
        nodes.Overrides += "\nakka.smr.region.group.allow-volatile-journal = on";
        nodes.Start("n1");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task History_in_a_wiped_journal_stops_until_lost_events_are_skipped(bool isTrimmed)
    {
        await using var nodes = new HistoryNodes(more: "shards = 1").Start();
        await nodes.Send("a", new Write("old"));
        await nodes.Current();
        if (isTrimmed)
            await nodes.TrimFeeds();
        else
            Assert.True((await nodes.Smr.Client("notes.1").CommitEvents("smr:history", 1)).IsDone);
        await nodes.StopAll();
        nodes.Wipe(HistoryNodes.Journal);
        nodes.Start();

        var stopped = await Assert.ThrowsAsync<SmrInvalidPositionException>(() => nodes.History.WaitUntilCurrent(nodes.Deadline));
        await nodes.Send("a", new Write("new"));
        var archiver = new Archiving.Archiver(new Archiving.RegionArchive(nodes.Smr, HistoryNodes.Region), Event.NoLogger.Instance);
        await Assert.ThrowsAsync<SmrInvalidPositionException>(() => archiver.Run(nodes.Deadline));
        Assert.Equal([1], await nodes.History.SkipLostEvents(nodes.Deadline));
        await nodes.Current();

        Assert.Contains("SkipLostEvents", stopped.Message);
        Assert.Equal(isTrimmed ? "new" : "old new", string.Join(' ', (await nodes.EventsOf("a")).Select(TextOf)));

        static string TextOf(Akka.Persistence.Query.EventEnvelope one) => ((Written)one.Event).Text;
    }

    [Fact]
    public async Task Erase_refuses_a_persistence_id_unless_an_aggregate_has_that_id()
    {
        await using var nodes = new HistoryNodes().Start();
        await nodes.Send("4711", new Write("kept"));
        await nodes.Current();
        await nodes.Send("notes|odd", new Write("erased"));

        await nodes.History.Erase("notes|odd", nodes.Deadline);
        var refused = await Assert.ThrowsAsync<ArgumentException>(() => nodes.History.Erase("notes|4711", nodes.Deadline));

        Assert.Contains("prefix: \"4711\"", refused.Message);
        Assert.Empty(await nodes.EventsOf("notes|4711"));
        Assert.IsType<AggregateErased>(Assert.Single(await nodes.EventsOf("notes|odd")).Event);
    }

    [Fact]
    public async Task Wait_continues_while_the_region_starts_and_the_journal_is_unavailable()
    {
        await using var nodes = new HistoryNodes().Start(withJournal: false);
        var waiting = nodes.History.WaitUntilCurrent(nodes.Deadline);
        await nodes.Send("a", new Write("first"));

        // This request starts later than the wait's first one, so that one has been rejected too.
        await Assert.ThrowsAsync<SmrRejectedException>(() => nodes.History.Positions(nodes.Deadline));
        Assert.False(waiting.IsCompleted);
        nodes.Start(HistoryNodes.Journal);

        await waiting;
    }
}
