using Akka.Persistence.Query;
using Akka.Smr.Persistence.Protos;
using Akka.Smr.Persistence.Tests.Support;
using Xunit;

namespace Akka.Smr.Persistence.Tests.Faults;

/// <summary>Tests that two incarnations of a persistent actor cannot fork its history.</summary>
[Trait("Category", "Slow")]
public sealed class FencingTests
{
    [Fact]
    public void One_history_survives_when_two_incarnations_write_across_a_partition() => JournalWorld.Run(journal =>
    {
        var minority = journal.Leader;
        var stale = journal.Start(minority, "a");
        journal.Await(stale.Persist("first"));
        journal.World.Network.Around(minority).Partition();
        var lost = stale.Persist("minority");
        var current = journal.Start("p1", "a");
        journal.Await(current.Persist("majority"));
        journal.World.Network.All.Heal();

        Assert.Equal("a", Assert.Throws<WriterFencedException>(() => journal.Await(lost)).PersistenceId);
        journal.Until(() => stale.IsStopped);
        journal.Await(current.Persist("later"));
        Assert.Equal(["first", "majority", "later"], journal.Start(minority, "a").Events);
    });

    [Fact]
    public void Write_that_commits_after_the_next_recovery_fences_the_new_incarnation() => JournalWorld.Run(
        journal =>
        {
            var old = journal.Start("p1", "a");
            journal.Await(old.Persist("first"));
            journal.World.Network.Around("p1").Partition();
            Assert.Throws<SmrUnknownOutcomeException>(() => journal.Await(old.Persist("late")));
            var next = journal.Start("p2", "a");
            Assert.Equal(["first"], next.Events);

            // The connection now delivers the write that it has been holding.
            var events = journal.Follow("p2", queries => queries.AllEvents(Offset.NoOffset())).Elements;
            journal.World.Network.All.Heal();
            journal.Until(() => events.Count == 2);

            Assert.Throws<WriterFencedException>(() => journal.Await(next.Persist("unaware")));
            Assert.Equal(["first", "late"], journal.Start("p2", "a").Events);
        },
        "akka.smr.groups.journal.request-timeout = 3 s");

    [Fact]
    public void Actor_continues_after_an_unserializable_event() => JournalWorld.Run(journal =>
    {
        journal.Await(journal.Start("p1", "a").Persist("first"));
        var actor = journal.Start("p1", "a");
        Assert.IsNotType<WriterFencedException>(Assert.ThrowsAny<Exception>(() => journal.Await(actor.Persist(new Unserializable()))));
        journal.Await(actor.Persist("third"));

        var stored = journal.All("n1", queries => queries.CurrentEventsByPersistenceId("a", 0, long.MaxValue));
        Assert.Equal([(1L, "first"), (3L, (object)"third")], stored.Select(envelope => (envelope.SequenceNr, envelope.Event)));
    });

    [Fact]
    public void Actor_with_a_snapshot_above_an_empty_journal_can_write() => JournalWorld.Run(journal =>
    {
        var payload = Serialization.Payloads.Of(journal.Client("p2").System, "state", 100);
        journal.Await(new Clients.SnapshotClient(journal.Client("p2")).Save("a", 10, new SnapshotRow { Payload = payload }));
        var actor = journal.Start("p1", "a");
        journal.Await(actor.Persist("eleventh"));
        Assert.Equal(("state", 11), (actor.Snapshot, journal.Highest("a")));
    });

    [Fact]
    public void Stale_writer_is_fenced_although_a_rejected_event_made_its_number_fit() => JournalWorld.Run(journal =>
    {
        var stale = journal.Start("p1", "a");
        Assert.ThrowsAny<Exception>(() => journal.Await(stale.Persist(new Unserializable())));
        journal.Await(journal.Start("p2", "a").Persist("number one"));
        Assert.Throws<WriterFencedException>(() => journal.Await(stale.Persist("number two")));
    });

    [Fact]
    public void Snapshot_after_a_rejected_event_cannot_hide_another_writers_event() => JournalWorld.Run(journal =>
    {
        var (early, late) = (journal.Start("p1", "a"), journal.Start("p1", "b"));
        var (rivalOfEarly, rivalOfLate) = (journal.Start("p2", "a"), journal.Start("p2", "b"));
        Assert.ThrowsAny<Exception>(() => journal.Await(early.Persist(new Unserializable())));
        Assert.ThrowsAny<Exception>(() => journal.Await(late.Persist(new Unserializable())));

        journal.Await(early.SaveSnapshot("covers one"));
        journal.Await(early.SaveSnapshot("covers one again"));
        Assert.Throws<WriterFencedException>(() => journal.Await(rivalOfEarly.Persist("one")));
        journal.Await(early.Persist("two"));

        journal.Await(rivalOfLate.Persist("one"));
        Assert.Throws<WriterFencedException>(() => journal.Await(late.SaveSnapshot("covers one")));
        Assert.Equal(["one"], journal.Start("p2", "b").Events);
    });

    [Fact]
    public void Recovery_of_a_second_incarnation_does_not_fence_the_writer() => JournalWorld.Run(journal =>
    {
        var writer = journal.Start("p1", "a");
        journal.Await(writer.Persist("first"));
        journal.Start("p1", "a");
        journal.Await(writer.Persist("second"));
        Assert.Equal(2, journal.Highest("a"));
    });

    /// <summary>A journal that was restored from a backup may have fewer events than a running actor has written.</summary>
    [Theory]
    [InlineData("last", 7)]
    [InlineData("other", 5)]
    public void Writer_is_fenced_if_its_own_writes_are_missing(string writer, long seen) => JournalWorld.Run(journal =>
    {
        Assert.Null(journal.Await(journal.Client("p1").Execute(Write(5, new Fence { Writer = "last", Seen = 0 }))));
        var next = Write(seen + 1, new Fence { Writer = writer, Seen = seen, Continues = true });
        Assert.Equal(new Fenced { Highest = 5 }, journal.Await(journal.Client("p1").Execute(next)));

        static Append Write(long number, Fence fence) =>
            new() { PersistenceId = "a", Fence = fence, Events = { new EventRow { SequenceNr = number, Payload = new Payload() } } };
    });

    [Fact]
    public void Fifty_fenced_writers_and_a_leader_change_stop_no_healthy_actor() => JournalWorld.Run(journal =>
    {
        var ids = Enumerable.Range(0, 50).Select(number => $"id{number}").ToArray();
        var stale = ids.Select(id => journal.Start("p1", id)).ToArray();
        var healthy = ids.Select(id => journal.Start("p1", id)).ToArray();
        AwaitAll(healthy.Select(actor => actor.Persist("first")));
        var refused = stale.Select(actor => actor.Persist("stale")).ToArray();
        journal.Until(() => stale.All(actor => actor.IsStopped));
        Assert.All(refused, write => Assert.IsType<WriterFencedException>(write.Exception?.InnerException));

        journal.World[journal.Leader].Kill();
        var recovering = new Incarnation(journal.World["p1"].System, "id0");
        AwaitAll([.. healthy.Select(actor => actor.Persist("second")), recovering.Recovered]);
        Assert.All(healthy, actor => Assert.Equal(["first", "second"], actor.Events));

        void AwaitAll(IEnumerable<Task> tasks) => tasks.ToList().ForEach(journal.Await);
    });
}
