using Akka.Persistence.Query;
using Akka.Smr.Persistence.Protos;
using Akka.Smr.Persistence.Tests.Support;
using Google.Protobuf;
using Xunit;

namespace Akka.Smr.Persistence.Tests.Faults;

/// <summary>Tests persistent actors and archivers that keep running while their journal loses events.</summary>
[Trait("Category", "Slow")]
public sealed class ForkedWriterTests
{
    private const string FirstVersion = "akka.smr.groups.journal.state-machine-version-limit = 1";

    [Theory]
    [Hazard(99)]
    [InlineData(Fork.Restore)]
    [InlineData(Fork.Recovery)]
    [InlineData(Fork.Bootstrap)]
    public void Incarnation_whose_events_were_replaced_cannot_save_delete_or_write(Fork fork) => JournalForks.Run((journal, forks) =>
    {
        // The session of p2 is the first one in both journals, so that a new journal does not give it the id of p1's old session.
        journal.Await(journal.Start("p2", "other").Persist("event"));
        var (writer, reader) = (journal.Start("p1", "a"), default(Incarnation));
        forks.Lose(fork, () =>
        {
            journal.Await(writer.Persist("lost1", "lost2"));
            reader = journal.Start("p1", "a");
        });
        var successor = journal.Start("p2", "a");
        journal.Await(successor.Persist("new1"));
        journal.Await(successor.SaveSnapshot("new"));
        journal.Await(successor.Persist("new2"));

        foreach (var stale in new[] { writer, reader! })
        {
            Refused(stale.SaveSnapshot("stale"));
            Refused(stale.DeleteSnapshots());
            Refused(stale.DeleteEvents(2));
            Refused(stale.Persist("stale"));
        }

        var next = journal.Start("p2", "a");
        Assert.Equal(("new", "new2"), (next.Snapshot, Assert.Single(next.Events)));

        void Refused(Task request) =>
            Assert.Contains("were lost", Assert.Throws<WriterFencedException>(() => journal.Await(request)).Message);
    });

    [Theory]
    [Hazard(99)]
    [InlineData("")]
    [InlineData(FirstVersion)]
    public void Actor_without_events_cannot_replace_its_successors_snapshot_after_a_bootstrap(string settings) => JournalForks.Run(
        (journal, forks) =>
        {
            // The stale actor recovers at a higher log index than its successor, and the new log then passes that index.
            ExtendLog(10);
            var stale = journal.Start("p1", "a");
            forks.Lose(Fork.Bootstrap, () => journal.Await(stale.SaveSnapshot("lost")));
            var successor = journal.Start("p2", "a");
            ExtendLog(40);
            journal.Await(successor.SaveSnapshot("successor"));

            Assert.Throws<WriterFencedException>(() => journal.Await(stale.SaveSnapshot("stale")));
            Assert.Throws<WriterFencedException>(() => journal.Await(stale.DeleteSnapshots()));
            Assert.Equal("successor", journal.Start("p2", "a").Snapshot);

            // A restore keeps the journal's origin.
            forks.Lose(Fork.Restore, static () => { });
            journal.Await(successor.SaveSnapshot("after the restore"));

            void ExtendLog(int entries)
            {
                var writer = journal.Start("p2", "other");
                for (var i = 0; i < entries; i++)
                    journal.Await(writer.Persist("event"));
            }
        },
        settings);

    [Theory]
    [InlineData(Fork.Restore)]
    [InlineData(Fork.Recovery)]
    public void Incarnation_whose_own_events_were_kept_continues(Fork fork) => JournalForks.Run((journal, forks) =>
    {
        var (overtaken, reader) = (journal.Start("p1", "a"), default(Incarnation));
        journal.Await(overtaken.Persist("1"));
        journal.Await(overtaken.DeleteEvents(1));
        forks.Lose(fork, () =>
        {
            journal.Await(journal.Start("p2", "b").Persist("lost"));
            reader = journal.Start("p1", "a");
        });

        journal.Await(reader!.Persist("2"));
        journal.Await(overtaken.DeleteSnapshots());
        journal.Await(overtaken.SaveSnapshot("1"));
        journal.Await(overtaken.DeleteEvents(1));
        var next = journal.Start("p2", "a");
        Assert.Equal(("1", "2"), (next.Snapshot, Assert.Single(next.Events)));
    });

    [Fact]
    [Hazard(99)]
    public void Snapshot_of_lost_events_is_refused_before_all_members_are_upgraded() => JournalForks.Run(
        (journal, forks) =>
        {
            var stale = journal.Start("p1", "a");
            forks.Lose(Fork.Restore, () => journal.Await(stale.Persist("lost")));
            journal.Await(journal.Start("p2", "a").Persist("new"));
            Assert.Throws<WriterFencedException>(() => journal.Await(stale.SaveSnapshot("stale")));
        },
        FirstVersion);

    /// <summary>Members of release 1.1.0 ignore the new fields, so version 1 must too.</summary>
    [Theory]
    [InlineData("", true)]
    [InlineData(FirstVersion, false)]
    public void State_machine_checks_and_stores_marks_only_in_version_2(string settings, bool checks) => JournalForks.Run(
        (journal, _) =>
        {
            var (client, lost) = (journal.Client("p1"), new Fence { Seen = 0, Mark = new Mark { Offset = 9 } });
            var row = new SnapshotRow { Payload = new Payload() };
            IMessage[] commands =
            [
                new Append { PersistenceId = "a", Fence = lost, WantsMark = true, Events = { Event(1) } },
                new PutSnapshot { PersistenceId = "a", Row = row, Known = lost },
                new RemoveSnapshots { Range = new SnapshotRange { PersistenceId = "a" }, Known = lost },
                new DeleteEvents { PersistenceId = "a", ToSequenceNr = 1, Known = lost },
            ];
            var expected = checks ? new Fenced { Reason = FenceReason.Lost } : null;
            Assert.All(commands, command => Assert.Equal(expected, journal.Await(client.Execute(command))));

            // A node of release 1.1.0 cannot read a Mark as the reply.
            Assert.Null(journal.Await(client.Execute(new Append { PersistenceId = "b", Fence = new Fence(), Events = { Event(1) } })));
            var stream = journal.Await(client.Query<StreamRow>(new GetStream { PersistenceId = "b" })).Value;
            Assert.Equal((checks, checks), (stream.LastOffset != 0, stream.Mark.Origin != 0));
        },
        settings);

    [Fact]
    public void Recovery_fails_if_its_snapshot_is_lost_before_the_replay() => JournalForks.Run((journal, forks) =>
    {
        var recovery = new SteppedRecovery(journal, "p1", "a");
        forks.Lose(Fork.Restore, () =>
        {
            var writer = journal.Start("p2", "a");
            journal.Await(writer.Persist("lost"));
            journal.Await(writer.SaveSnapshot("lost"));
            recovery.LoadSnapshot();
        });
        Assert.IsType<WriterFencedException>(recovery.Replay());
    });

    [Theory]
    [InlineData(Fork.Restore)]
    [InlineData(Fork.Bootstrap)]
    public void Archiver_whose_positions_were_lost_is_refused_at_the_same_revision(Fork fork) => JournalForks.Run((journal, forks) =>
    {
        var (empty, stale) = (new ArchiveRow(), new ArchiveRow().Next([At(5)]));
        forks.Lose(fork, () => Assert.True(Append(empty, 5)));
        Assert.True(Append(empty, 2));
        Assert.False(Append(stale, 6));
        Assert.True(Append(empty.Next([At(2)]), 3));

        static ArchivePosition At(long offset) => new() { Feed = 1, Offset = offset };

        bool Append(ArchiveRow state, long offset) =>
            journal.Await(journal.Client("p1").Execute(state.Append("region", [At(offset)], []))) is true;
    });

    [Fact]
    public void Import_that_is_restored_and_finished_again_does_not_reuse_offsets() => JournalForks.Run((journal, forks) =>
    {
        journal.Await(journal.Client("p1").Execute(new BeginImport()));
        forks.Lose(Fork.Restore, FinishAndWrite);
        FinishAndWrite();
        Assert.Throws<SmrCommandFailedException>(() => journal.All("p1", static queries => queries.CurrentAllEvents(Offset.Sequence(8))));

        void FinishAndWrite()
        {
            journal.Await(journal.Client("p1").Execute(new FinishImport { LastOffset = 7 }));
            journal.Await(journal.Start("p1", "a").Persist("event"));
        }
    });

    private static EventRow Event(long number) => new() { SequenceNr = number, Payload = new Payload() };
}
