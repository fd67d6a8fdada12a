using System.Runtime.Serialization;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Akka.Smr.Persistence.Protos;
using Akka.Smr.Persistence.Tests.Support;
using Akka.Streams.Dsl;
using Xunit;

namespace Akka.Smr.Persistence.Tests.Queries;

/// <summary>Tests the behavior of queries that the comparison with the SQL journal does not reach.</summary>
[Trait("Category", "Slow")]
public sealed class ReadJournalTests
{
    [Fact]
    public void Current_query_ends_where_the_journal_ended_at_its_start() => JournalWorld.Run(
        journal =>
        {
            var actor = journal.Start("p1", "a");
            journal.Await(actor.Persist([.. Enumerable.Range(1, 50).Select(number => $"{number}")]));
            var (events, completion) = journal.Follow("p2", queries => queries.CurrentAllEvents(Offset.NoOffset()));
            journal.Until(() => events.Count > 0);
            journal.Await(actor.Persist("later"));
            Assert.False(completion.IsCompleted);
            journal.Await(completion);
            Assert.Equal(50, events.Count);
        },
        "akka.smr.persistence.page-events = 1");

    [Fact]
    public void Live_query_of_one_id_completes_at_its_last_number() => JournalWorld.Run(journal =>
    {
        var (events, completion) = journal.Follow("n1", queries => queries.EventsByPersistenceId("a", 2, 3));
        journal.Await(journal.Start("p1", "a").Persist("1", "2", "3", "4"));
        journal.Await(completion);
        Assert.Equal(["2", "3"], events.Select(envelope => envelope.Event));
        Assert.All(events, envelope => Assert.InRange(envelope.Timestamp, TestKit.SimulatedWorld.Epoch.Ticks, long.MaxValue));
    });

    [Fact]
    public void Live_query_that_has_caught_up_reads_once_per_refresh_interval() => JournalWorld.Run(
        journal =>
        {
            var actor = journal.Start("p1", "a");
            journal.Await(actor.Persist("first"));
            var events = journal.Follow("n1", queries => queries.AllEvents(Offset.NoOffset())).Elements;
            journal.Until(() => events.Count == 1);
            journal.Await(actor.Persist("second"));
            journal.World.RunFor(TimeSpan.FromSeconds(4));
            Assert.Single(events);
            journal.Until(() => events.Count == 2);
        },
        "akka.smr.persistence.refresh-interval = 5 s");

    [Fact]
    public void Write_wakes_only_the_live_queries_that_it_concerns() => JournalWorld.Run(journal =>
    {
        const int Writes = 10;
        var actor = journal.Start("p1", "a");
        var idle = Enumerable.Range(0, 20).SelectMany(number => new[]
        {
            journal.Follow("p2", queries => queries.EventsByPersistenceId($"id{number}", 0, long.MaxValue)).Elements,
            journal.Follow("p2", queries => queries.EventsByTag($"tag{number}", Offset.NoOffset())).Elements,
        }).ToList();
        journal.World.RunFor(TimeSpan.FromSeconds(1));
        using var reads = new QueryCounter();
        for (var write = 0; write < Writes; write++)
        {
            journal.Await(actor.Persist("other"));
            journal.World.RunFor(TimeSpan.FromMilliseconds(100));
        }

        Assert.InRange(reads.Count, Writes, 3 * Writes);
        journal.Await(journal.Start("p1", "id0").Persist(new Tagged("few", ["tag0"])));
        journal.Until(() => idle[0].Count == 1 && idle[1].Count == 1);

        // The node does not read the names of this many events, and wakes all queries instead.
        journal.Await(actor.Persist([.. Enumerable.Repeat("other", 1000), new Tagged("many", ["tag1"])]));
        journal.Until(() => idle[3].Count == 1);
    });

    [Fact]
    public void Id_that_is_emptied_and_written_again_is_listed_once() => JournalWorld.Run(journal =>
    {
        var ids = journal.Follow("n1", queries => queries.PersistenceIds()).Elements;
        var actor = journal.Start("p1", "a");
        journal.Await(actor.Persist("first"));
        journal.Until(() => ids.Count == 1);
        journal.Await(actor.DeleteEvents(1));
        journal.Await(actor.Persist("second"));
        journal.Await(journal.Start("p1", "b").Persist("first"));
        journal.Until(() => ids.Contains("b"));
        Assert.Equal(["a", "b"], ids);
    });

    [Fact]
    public void Deleted_events_are_invisible_before_their_rows_are_removed() => JournalWorld.Run(journal =>
    {
        var actor = journal.Start("p1", "a");
        journal.Await(actor.Persist([.. Enumerable.Range(1, 5000).Select(number => new Tagged($"{number}", ["t"]))]));
        journal.Await(actor.DeleteEvents(4999));
        (List<EventEnvelope> Events, Task Completion)[] reads =
        [
            journal.Follow("p1", queries => queries.CurrentAllEvents(Offset.Sequence(4000))),
            journal.Follow("p1", queries => queries.CurrentEventsByTag("t", Offset.Sequence(4000))),
            journal.Follow("p1", queries => queries.CurrentEventsByTag("t", Offset.FromEnd(3))),
            journal.Follow("p1", queries => queries.CurrentEventsByPersistenceId("a", 0, long.MaxValue)),
        ];
        Assert.All(reads, read =>
        {
            journal.Await(read.Completion);
            Assert.Equal("5000", Assert.Single(read.Events).Event);
        });
    });

    [Fact]
    public void Unreadable_event_fails_the_query_after_the_events_before_it() => JournalWorld.Run(journal =>
    {
        journal.Await(journal.Start("p1", "a").Persist("readable"));
        var unknown = new EventRow { SequenceNr = 1, Payload = new Payload { Serializer = 9999, Manifest = "m" } };
        journal.Await(journal.Client("p1").Execute(new Append { PersistenceId = "b", Fence = new Fence(), Events = { unknown } }));

        var (events, completion) = journal.Follow("p1", queries => queries.AllEvents(Offset.NoOffset()));
        Assert.Contains("event 1 of \"b\" at offset 2", Assert.Throws<SerializationException>(() => journal.Await(completion)).Message);
        Assert.Equal("readable", Assert.Single(events).Event);
    });

    [Fact]
    public async Task Event_adapters_apply_to_writes_recoveries_and_queries()
    {
        await using var node = new SingleNode(static _ => $$"""
            akka.persistence.journal.smr {
              event-adapters.words = "{{typeof(WordAdapter).AssemblyQualifiedName}}"
              event-adapter-bindings { "System.String" = words }
            }
            """);
        await (await node.Start("a")).Persist("one two", "three").WaitAsync(SingleNode.Timeout);

        string[] words = ["v1:ONE", "v1:TWO", "v1:THREE"];
        Assert.Equal(words, (await node.Start("a")).Events);
        Assert.Equal(words, await node.All(node.Queries.CurrentEventsByPersistenceId("a", 0, 9).Select(envelope => envelope.Event)));
        var tagged = await node.All(node.Queries.CurrentEventsByTag("words", Offset.NoOffset()));
        Assert.Equal(["1 v1:ONE", "1 v1:TWO", "2 v1:THREE"], tagged.Select(envelope => $"{envelope.Offset} {envelope.Event}"));
        var timeBased = Assert.Throws<ArgumentException>(() => node.Queries.AllEvents(Offset.TimeBasedUuid(Guid.Empty)));
        Assert.Contains("Offset.Sequence", timeBased.Message);
    }
}

/// <summary>Stores a text in upper case with a tag and a manifest, and reads it as one event for each word.</summary>
public sealed class WordAdapter : IEventAdapter
{
    public string Manifest(object evt) => "v1";

    public object ToJournal(object evt) => new Tagged(((string)evt).ToUpperInvariant(), ["words"]);

    public IEventSequence FromJournal(object evt, string manifest) =>
        EventSequence.Create([.. ((string)evt).Split(' ').Select(object (word) => $"{manifest}:{word}")]);
}
