using Akka.Persistence.Query;
using Akka.Smr.Persistence.Clients;
using Akka.Smr.Persistence.Protos;
using Akka.Smr.Persistence.Serialization;
using Akka.Smr.Persistence.Tests.Support;
using Akka.Streams.Dsl;
using Google.Protobuf;
using Xunit;

namespace Akka.Smr.Persistence.Tests.Faults;

/// <summary>Tests atomic writes with so many events that the journal stores their rows in several commands.</summary>
[Trait("Category", "Slow")]
public sealed class LongWriteTests
{
    /// <summary>Version 1 runs while a member has release 1.1.0, and stores the write in one command.</summary>
    [Theory]
    [InlineData("", true)]
    [InlineData("akka.smr.groups.journal.state-machine-version-limit = 1", false)]
    public void Write_with_many_events_is_stored_whole_and_in_steps(string settings, bool inSteps) => JournalForks.Run(
        (journal, _) =>
        {
            object[] events = [new string('x', 100_000), .. Enumerable.Range(0, LongWrite.RowsPerAppend).Select(static n => $"{n}")];
            var actor = journal.Start("p1", "a");
            var (write, wasUnfinished) = (actor.Persist(events), false);
            while (!write.IsCompleted)
                wasUnfinished |= Unfinished(journal) > 0;
            journal.Await(write);
            journal.Await(actor.Persist("next"));

            Assert.Equal((inSteps, 0), (wasUnfinished, Unfinished(journal)));
            Assert.Equal([.. events, "next"], journal.Start("p2", "a").Events);
        },
        settings);

    /// <summary>A restored journal runs no timer until it is resumed, so only the readers advance these writes.</summary>
    [Fact]
    public void Readers_see_all_events_of_a_committed_write_whose_writer_has_stopped() => JournalForks.Run((journal, forks) =>
    {
        journal.Await(journal.Client("p1").Blobs.Stage(ByteString.CopyFromUtf8("starts a timer")));
        forks.Restore(forks.Backup());

        Assert.IsType<Mark>(Commit(journal, "a"));
        journal.Await(journal.Start("p1", "other").Persist("other"));
        Assert.Equal(["a", "other"], journal.All("p2", static queries => queries.CurrentPersistenceIds()));
        Assert.Equal(1, Unfinished(journal));
        Assert.Equal(["a1", "a2", "a3", "other1"], Read(journal, static queries => queries.CurrentAllEvents(Offset.NoOffset())));

        Commit(journal, "b");
        Assert.Equal(["b1", "b2", "b3"], Read(journal, static queries => queries.CurrentEventsByTag("b", Offset.NoOffset())));
        Commit(journal, "c");
        Assert.Equal(["c2", "c3"], Read(journal, static queries => queries.CurrentAllEvents(Offset.FromEnd(2))));

        Commit(journal, "d");
        journal.Await(journal.Client("p1").Execute(new DeleteEvents { PersistenceId = "d", ToSequenceNr = 2 }));
        Assert.Contains("d", journal.All("p2", static queries => queries.CurrentPersistenceIds()));
        Assert.Single(journal.Start("p2", "d").Events);
        Assert.Equal(["d3"], Read(journal, static queries => queries.CurrentEventsByTag("d", Offset.NoOffset())));
        Assert.IsType<Fenced>(Commit(journal, "d"));

        // The journal limits the number of unfinished writes, and its timer finishes them without a reader.
        Assert.All(Enumerable.Range(0, 8), number => Assert.IsType<Mark>(Commit(journal, $"e{number}")));
        Assert.Equal(false, Commit(journal, "f"));
        Assert.True(journal.Await(journal.Client("p1").Group.ResumeAfterRestore()).IsDone);
        journal.World.RunFor(TimeSpan.FromSeconds(5));
        Assert.Equal(0, Unfinished(journal));
    });

    private static int Unfinished(JournalWorld journal) =>
        journal.Await(new EventReader(journal.Client("p2")).Head()).Value.Unfinished.Count;

    private static List<string> Read(JournalWorld journal, Func<SmrReadJournal, Source<EventEnvelope, NotUsed>> query) =>
        journal.All("p2", queries => query(queries).Select(static read => $"{read.PersistenceId}{read.SequenceNr}"));

    /// <summary>Commits three events, which fill one part each and have their id as a tag. Returns the reply.</summary>
    private static object? Commit(JournalWorld journal, string id)
    {
        var client = journal.Client("p1");
        var payload = Payloads.Of(client.System, new byte[32_000], int.MaxValue, null);
        var append = new Append
        {
            PersistenceId = id,
            Fence = new Fence { Writer = "writer" },
            Events = { Enumerable.Range(1, 3).Select(number => new EventRow { SequenceNr = number, Tags = { id }, Payload = payload }) },
        };
        return journal.Await(client.Execute(journal.Await(LongWrite.Stage(client, append))));
    }
}
