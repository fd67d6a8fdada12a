using Akka.Event;
using Akka.Persistence.Query;
using Akka.Smr.Aggregates.History.Archiving;
using Akka.Streams;
using Akka.Streams.Dsl;
using Xunit;

namespace Akka.Smr.Aggregates.History.Tests;

public class ArchiveTests
{
    private static readonly string Large = new('x', 20_000);

    [Fact]
    public async Task History_is_complete_and_ordered_after_an_outage_splits_merges_recreations_and_a_failover()
    {
        // The feeds are trimmed as early as the rules allow, so an event that is released too early is lost.
        await using var nodes = new HistoryNodes(3, "group.feed { trim-passed = on, max-events = 1 }").Start();
        var random = new Random(8);
        var expected = Enumerable.Range(0, 16).ToDictionary(static id => $"id{id}", static _ => new List<object>());
        await Round();
        await nodes.Current();

        await nodes.Stop(HistoryNodes.Journal);
        await Round();
        var split = await nodes.Reshape(static region => region.Split(1));
        Assert.Contains(3, split.Slices);
        await Round();
        Assert.DoesNotContain(2, (await nodes.Reshape(static region => region.Merge(2, into: 3))).Slices);
        await Round();
        await nodes.Reshape(static region => region.Merge(3, into: 1));
        nodes.Start(HistoryNodes.Journal);
        await Round();
        await nodes.Current();
        await Round();
        await nodes.Stop((await nodes.Smr.Status($"{HistoryNodes.Region}.0")).Leader!);
        await Round();
        await nodes.Current();

        var journal = nodes.History.ReadJournal;
        var all = await nodes.All(journal.CurrentAllEvents(Offset.NoOffset()));
        Assert.Equal(expected.Values.Sum(static events => events.Count), all.Count);
        foreach (var (id, events) in expected)
        {
            var read = await nodes.EventsOf(id);
            Assert.Equal(events, read.Select(static one => one.Event));
            Assert.Equal(
                Enumerable.Range(1, events.Count).Select(static number => (long)number), read.Select(static one => one.SequenceNr));
            Assert.Equal(events, all.Where(one => one.PersistenceId == $"notes|{id}").Select(static one => one.Event));
        }

        Assert.Contains(expected.Values, static events => events.SkipLast(1).Contains(new Close()));
        Assert.Equal(
            all.Where(static one => one.Event is Written { Tag: "red" }).Select(static one => (one.Offset, one.Event)),
            (await nodes.All(journal.CurrentEventsByTag("red", Offset.NoOffset()))).Select(static one => (one.Offset, one.Event)));
        Assert.Equal(expected.Keys.Select(static id => $"notes|{id}").Order(), (await nodes.All(journal.CurrentPersistenceIds())).Order());
        await Polling.Until(
            "a feed is trimmed", () => nodes.Smr.Client("notes.1").ReadEvents(after: null), static left => left[0].Sequence > 1);

        Task Round() => Task.WhenAll(expected.Select(aggregate => Run(aggregate.Key, aggregate.Value, [.. Commands()])).ToList());

        IEnumerable<object> Commands() => Enumerable.Range(0, 4).Select(object (_) => random.Next(6) == 0
            ? new Close()
            : new Write($"{random.Next()}{new string('x', random.Next(6000))}", random.Next(2) == 0 ? "red" : null));

        async Task Run(string id, List<object> events, object[] commands)
        {
            foreach (var command in commands)
            {
                await nodes.Send(id, command);
                events.Add(command is Write write ? new Written(write.Text, write.Tag) : command);
            }
        }
    }

    [Fact]
    public async Task Interrupted_append_logs_no_error_of_the_stream_and_skips_no_event()
    {
        await using var nodes = new HistoryNodes(more: "shards = 1") { Overrides = "akka.loglevel = WARNING" }.Start();
        await nodes.Send("a", new Write("first"));
        await nodes.Current();
        var system = nodes.FirstSystem;
        var (listener, logged) = Source.ActorRef<LogEvent>(1000, OverflowStrategy.Fail)
            .Select(static one => $"{one.Message}")
            .TakeWhile(static text => !text.Contains("cannot be archived", StringComparison.Ordinal))
            .ToMaterialized(Sink.Seq<string>(), Keep.Both).Run(system.Materializer());
        await nodes.Stop(HistoryNodes.Journal);
        system.EventStream.Subscribe(listener, typeof(LogEvent));

        for (var i = 0; i < 5; i++)
            await nodes.Send("a", new Write(Large));

        var beforeWarning = await logged.WaitAsync(nodes.Deadline);
        Assert.DoesNotContain(beforeWarning, static text => text.Contains("SelectAsync", StringComparison.Ordinal));
        nodes.Start(HistoryNodes.Journal);
        await nodes.Current();
        Assert.Equal([1, 2, 3, 4, 5, 6], (await nodes.EventsOf("a")).Select(static one => one.SequenceNr));
    }

    [Fact]
    public async Task Shard_rejects_commands_instead_of_trimming_events_that_the_journal_lacks()
    {
        await using var nodes = new HistoryNodes(more: "group.feed.max-bytes = 256 KiB").Start(withJournal: false);
        var accepted = await nodes.Send("a", new Write(Large));

        var rejected = await Assert.ThrowsAsync<SmrRejectedException>(async () =>
        {
            while (accepted < 100)
                accepted = await nodes.Ask<int>("a", new Write(Large));
        });

        Assert.Equal(SmrRejection.Overloaded, rejected.Reason);
        Assert.Contains("feed.max-bytes", rejected.Message);
        Assert.InRange(accepted, 13, 20);
        Assert.Equal(accepted, (await nodes.Ask<Pages>("a", new Read())).Count);
        nodes.Start(HistoryNodes.Journal);
        Assert.Equal(accepted + 1, await nodes.Send("a", new Write("later")));
        await nodes.Current();
        Assert.Equal(accepted + 1, (await nodes.EventsOf("a")).Count);
    }

    [Fact]
    public async Task Subscription_holds_events_back_on_a_node_without_the_setting_until_the_history_is_detached()
    {
        await using var nodes = new HistoryNodes(more: "shards = 1, group.feed.max-bytes = 256 KiB").Start();
        await nodes.Send("a", new Write("first"));
        await nodes.TrimFeeds();
        await Assert.ThrowsAsync<InvalidOperationException>(() => nodes.Smr.DetachHistory(HistoryNodes.Region));
        await nodes.Stop("n1");
        nodes.Adjust = static settings => settings with { History = "" };
        nodes.Start("n1");
        await nodes.Send("a", new Write(Large));

        var rejected = await Assert.ThrowsAsync<SmrRejectedException>(WriteMany);
        await nodes.Smr.DetachHistory(HistoryNodes.Region);
        await nodes.Send("a", new Write(Large));
        await WriteMany();

        Assert.Contains("not archived", rejected.Message);
        Assert.Contains("akka.smr.regions.notes.history", Assert.Throws<InvalidOperationException>(() => nodes.History).Message);

        async Task WriteMany()
        {
            for (var i = 0; i < 30; i++)
                await nodes.Ask<int>("a", new Write(Large));
        }
    }

    [Fact]
    public async Task Reader_waits_for_the_places_of_an_event_and_gets_its_current_type_and_time()
    {
        await using var nodes = new HistoryNodes().Start();
        await nodes.Send("a", new Write("first"));
        await nodes.Current();
        await nodes.Send("a", new Scribble("second"));
        var published = (await nodes.All(nodes.Smr.AggregateEvents(HistoryNodes.Region).Take(2)))[1];
        await nodes.History.WaitFor(published.Places, nodes.Deadline);
        var archived = (await nodes.EventsOf("a"))[1];

        var waiting = nodes.History.WaitFor(new Dictionary<int, long> { [published.Shard] = 3 }, nodes.Deadline);
        var live = nodes.All(nodes.History.ReadJournal.EventsByTag("red", Offset.NoOffset()).Take(1));
        Assert.Equal(published.Places, await nodes.History.Positions());
        Assert.False(waiting.IsCompleted);
        await nodes.Send("a", new Write("third", "red"));
        await waiting;

        Assert.Equal((new Written("SECOND"), published.Happened.At.UtcTicks), (archived.Event, archived.Timestamp));
        Assert.Equal(3, (await nodes.EventsOf("a")).Count);
        Assert.Equal(["red"], Assert.Single(await live).Tags);
    }

    [Fact]
    public async Task Second_archiver_stores_no_event_twice()
    {
        await using var nodes = new HistoryNodes().Start();
        await nodes.Send("a", new Write("0"));
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(nodes.Deadline);
        var defeats = 0;
        var rival = Task.Run(async () =>
        {
            while (!stop.IsCancellationRequested)
            {
                await new Archiver(new RegionArchive(nodes.Smr, HistoryNodes.Region), Event.NoLogger.Instance).Run(stop.Token);
                Interlocked.Increment(ref defeats);
            }
        });

        var written = 1;
        while (written < 300 && (written < 50 || Volatile.Read(ref defeats) == 0))
            written = await nodes.Send("a", new Write($"{written}"));
        await nodes.Current();
        await stop.CancelAsync();
        await rival.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

        Assert.Equal(
            Enumerable.Range(0, written).Select(static number => new Written($"{number}")),
            (await nodes.EventsOf("a")).Select(static one => one.Event));
    }

    [Fact]
    public async Task History_of_a_recreated_region_stops_until_lost_events_are_skipped()
    {
        await using var nodes = new HistoryNodes(more: "shards = 1").Start();
        await nodes.Send("a", new Write("old"));
        await nodes.Current();
        Assert.Empty(await nodes.History.SkipLostEvents(nodes.Deadline));
        await nodes.Stop("n1");
        nodes.Wipe("n1");
        nodes.Start("n1");
        await nodes.Send("a", new Write("new"));

        // The new feed has an event at the stored position, so only its timestamp shows that it is not archived.
        var stopped = await Assert.ThrowsAsync<SmrInvalidPositionException>(() => nodes.Retry(() => nodes.History.Purge(nodes.Deadline)));
        Assert.Equal([1], await nodes.History.SkipLostEvents(nodes.Deadline));
        await nodes.Current();

        Assert.Contains("SkipLostEvents", stopped.Message);
        Assert.Equal(
            [(1L, new Written("old")), (2L, new Written("new"))],
            (await nodes.EventsOf("a")).Select(static one => (one.SequenceNr, (Written)one.Event)));
    }

    [Fact]
    public async Task History_that_is_turned_on_later_starts_with_the_retained_events_and_keeps_their_numbers()
    {
        await using var nodes = new HistoryNodes(more: "shards = 1, group.feed.max-events = 5");
        nodes.Adjust = static settings => settings with { History = "" };
        nodes.Start();
        for (var number = 1; number <= 20; number++)
            await nodes.Send("a", new Write($"{number} {Large}"));
        await Polling.Until(
            "the feed is trimmed", () => nodes.Smr.Client("notes.1").ReadEvents(null), static left => left[0].Sequence > 10);
        await nodes.Stop("n1");
        nodes.Adjust = static settings => settings;
        nodes.Start("n1");
        await nodes.Current();

        var events = await nodes.EventsOf("a");

        Assert.InRange(events.Count, 5, 10);
        Assert.Equal(20, events[^1].SequenceNr);
        Assert.All(events, static one => Assert.StartsWith($"{one.SequenceNr} ", ((Written)one.Event).Text));
    }

    [Fact]
    public async Task Trimmed_events_of_a_moved_aggregate_are_marked_in_a_new_stream_and_in_a_new_history()
    {
        await using var nodes = new HistoryNodes(more: "group.feed.max-events = 2");
        nodes.Adjust = static settings => settings with { History = "" };
        nodes.Start();
        await nodes.Send("a", new Write("1"));
        var first = (await nodes.All(nodes.Smr.AggregateEvents(HistoryNodes.Region).Take(1)))[0];
        var target = 3 - first.Shard;
        await nodes.Reshape(region => region.Merge(first.Shard, target));
        for (var number = 2; number <= 6; number++)
            await nodes.Send("a", new Write(new string('x', 40_000)));
        await Polling.Until(
            "the feed is trimmed", () => nodes.Smr.Client($"notes.{target}").ReadEvents(null), static left => left[0].Sequence == 4);

        var events = await nodes.All(nodes.Smr.AggregateEvents(HistoryNodes.Region).Select(static read => read.Happened).Take(3));
        Assert.Equal([(1L, 0L), (5L, 3L), (6L, 0L)], events.Select(static one => (one.Sequence, one.MissingBefore)));

        await nodes.Stop("n1");
        nodes.Adjust = static settings => settings;
        nodes.Start("n1");
        await nodes.Current();
        Assert.Equal([(1L, 0L), (5L, 3L), (6L, 0L)], (await nodes.EventsOf("a")).Select(one => (one.SequenceNr, one.MissingBefore())));
    }
}
