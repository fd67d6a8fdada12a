using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Akka.Smr.Persistence.Protos;
using Akka.Smr.Persistence.Tests.Support;
using Google.Protobuf;
using Xunit;

namespace Akka.Smr.Persistence.Tests.Storage;

/// <summary>Tests that one actor's large request is handled in steps.</summary>
[Trait("Category", "Slow")]
public sealed class BoundedWorkTests
{
    [Fact]
    public void Write_of_another_actor_is_serialized_between_the_events_of_a_long_one() => JournalWorld.Run(journal =>
    {
        var (importer, other) = (journal.Start("p1", "importer"), journal.Start("p1", "other"));
        var (serialized, serializedBeforeOther) = (0, 0);
        var imported = new Observed(() =>
        {
            if (serialized++ == 0)
                _ = other.Persist(new Observed(() => serializedBeforeOther = serialized));
        });

        // The last event rejects the whole write, which saves the time to store it.
        Assert.ThrowsAny<Exception>(() => journal.Await(importer.Persist([.. Enumerable.Repeat(imported, 40_000), new Unserializable()])));

        Assert.InRange(serializedBeforeOther, 1, serialized - 1);
        Assert.Equal(0, journal.Highest("importer"));
    });

    /// <summary>A restored journal runs no timer until it is resumed, so only the test sweeps.</summary>
    [Theory]
    [InlineData("", 3)]
    [InlineData("akka.smr.groups.journal.state-machine-version-limit = 1", 0)]
    public void Deletion_of_events_with_many_tags_takes_several_commands(string settings, int sweeps) => JournalForks.Run(
        (journal, forks) =>
        {
            var (client, tagged) = (journal.Client("p2"), new Tagged("event", Enumerable.Range(0, 2100).Select(static n => $"{n}")));
            journal.Await(client.Blobs.Stage(ByteString.CopyFromUtf8("starts a timer")));
            forks.Restore(forks.Backup());
            var actor = journal.Start("p2", "a");
            for (var i = 0; i < 3; i++)
                journal.Await(actor.Persist(tagged));
            journal.Await(actor.DeleteEvents(3));

            Assert.Empty(journal.All("p2", static queries => queries.CurrentEventsByTag("7", Offset.NoOffset())));
            var swept = 0;
            for (; journal.Await(client.Query<ArchiveRow>(new GetArchive())).Value.Sweeping; swept++)
                journal.Await(client.Execute(new Sweep()));
            Assert.Equal(sweeps, swept);
        },
        settings);

    /// <summary>An event that reports its serialization.</summary>
    private sealed class Observed(Action onSerialized)
    {
        public string Text
        {
            get
            {
                onSerialized();
                return "";
            }
        }
    }
}
