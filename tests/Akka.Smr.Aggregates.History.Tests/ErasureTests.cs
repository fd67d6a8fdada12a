using Akka.Persistence.Query;
using Akka.Streams.Dsl;
using Xunit;

namespace Akka.Smr.Aggregates.History.Tests;

public class ErasureTests
{
    private const string Secret = "Jane Roe, 12 Elm Street";
    private const string Kept = "Order 4711 of another customer";

    [Fact]
    public async Task Erasure_removes_the_state_and_the_events_of_all_lives_of_one_id()
    {
        await using var nodes = new HistoryNodes().Start();
        foreach (var command in new object[] { new Write(Secret, "red"), new Close(), new Write(Secret, "red") })
            await nodes.Send("jane", command);
        await nodes.Send("jane2", new Write(Kept, "red"));
        await nodes.Current();

        await nodes.History.Erase("jane", nodes.Deadline);

        var journal = nodes.History.ReadJournal;
        Assert.Equal(new Pages(0, ""), await nodes.Ask<Pages>("jane", new Read()));
        Assert.Equal(new Pages(1, Kept), await nodes.Ask<Pages>("jane2", new Read()));
        Assert.Equal([new Written(Kept, "red"), new AggregateErased()], await Events(journal.CurrentAllEvents(Offset.NoOffset())));
        Assert.Equal([new Written(Kept, "red")], await Events(journal.CurrentEventsByTag("red", Offset.NoOffset())));
        Assert.Equal([new AggregateErased()], await Events(journal.CurrentEventsByTag(AggregateErased.Tag, Offset.NoOffset())));

        Assert.Equal(1, await nodes.Send("jane", new Write("again")));
        await nodes.Current();
        Assert.Equal(
            [(4L, new AggregateErased()), (5L, new Written("again"))],
            (await nodes.EventsOf("jane")).Select(static one => (one.SequenceNr, one.Event)));

        async Task<IEnumerable<object>> Events(Source<EventEnvelope, NotUsed> query) =>
            (await nodes.All(query)).Select(static one => one.Event);
    }

    [Fact]
    public async Task Erasure_that_the_shard_has_committed_reaches_the_journal_after_an_outage()
    {
        await using var nodes = new HistoryNodes().Start();
        await nodes.Send("jane", new Write(Secret));
        await nodes.Current();
        await nodes.Stop(HistoryNodes.Journal);
        await nodes.Send("jane", new Write(Secret));

        await Assert.ThrowsAsync<SmrRejectedException>(() => nodes.History.Erase("jane", nodes.Deadline));
        nodes.Start(HistoryNodes.Journal);
        await nodes.Current();

        Assert.IsType<AggregateErased>(Assert.Single(await nodes.EventsOf("jane")).Event);
    }

    [Fact]
    [Hazard(108)]
    public async Task Purge_leaves_no_copy_in_any_feed_log_snapshot_or_table()
    {
        await using var nodes = new HistoryNodes(3, "shards = 1").Start();
        await nodes.Send("other", new Write(Kept));
        for (var i = 0; i < 5; i++)
            await nodes.Send("jane", new Write(Secret + new string('x', 20_000), "red"));
        await nodes.Send("jane", new WriteLater(Secret));
        await nodes.Retry(() => nodes.History.Purge(nodes.Deadline));
        for (var i = 0; i < 5; i++)
            await nodes.Send("jane", new Write(Secret + new string('x', 20_000)));

        // The aggregate passes through a second shard, whichever half it is in.
        await nodes.Reshape(static region => region.Split(1));
        await nodes.Reshape(static region => region.Merge(1, into: 2));
        await nodes.Send("jane", new Write(Secret));
        await nodes.History.Erase("jane", nodes.Deadline);
        var before = nodes.FilesWith(Secret);

        var report = await nodes.History.Purge(nodes.Deadline);

        Assert.Empty(report.Remaining);
        Assert.Equal(["n0", "n1", "n2", "n3"], before.Select(static file => file[..2]).Distinct().Order());
        Assert.Empty(nodes.FilesWith(Secret));
        Assert.NotEmpty(nodes.FilesWith(Kept));

        await nodes.StopAll();
        nodes.Start();
        Assert.Equal(2, await nodes.Send("other", new Write("after")));
        await nodes.Current();
        Assert.Equal([new Written(Kept), new Written("after")], (await nodes.EventsOf("other")).Select(static one => one.Event));
    }

    [Fact]
    public async Task Purge_reports_a_lagging_subscription_and_a_member_that_is_down()
    {
        await using var nodes = new HistoryNodes(3, "shards = 1, group.request-timeout = 3 s").Start();
        await nodes.Send("jane", new Write(Secret));
        var shard = nodes.Smr.Client("notes.1");
        Assert.True((await shard.Subscribe("mailer")).IsDone);
        await nodes.History.Erase("jane", nodes.Deadline);
        await nodes.Stop("n3");

        var report = await nodes.Retry(() => nodes.History.Purge(nodes.Deadline));

        Assert.False(report.IsComplete);
        Assert.Contains(
            report.Remaining, static text => text.StartsWith("The feed of notes.1 keeps the events from 1", StringComparison.Ordinal));
        Assert.Contains(report.Remaining, static text => text.StartsWith("The member n3 of notes.1", StringComparison.Ordinal));
        Assert.Equal(2, (await shard.ReadEvents(after: 0)).Count);

        nodes.Start("n3");
        Assert.True((await shard.CommitEvents("mailer", 2)).IsDone);
        await Polling.Until(
            "the purge is complete", () => nodes.Retry(() => nodes.History.Purge(nodes.Deadline)), static next => next.IsComplete);
        Assert.Empty(nodes.FilesWith(Secret));
    }
}
