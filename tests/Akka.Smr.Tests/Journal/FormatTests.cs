using System.Collections.Immutable;
using Akka.Persistence;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Tests.Support;
using Xunit;

namespace Akka.Smr.Tests.Journal;

/// <summary>Tests that data stored by released versions is read completely and can be appended to.</summary>
public sealed class FormatTests : JournalTest
{
    public FormatTests()
    {
        Settings = Settings with { Name = "store" };
        var journal = Persistence.Persistence.Instance.Apply(Sys).JournalFor(FaultyJournal.PluginId);
        foreach (var e in FormatOne.EventsIn(Sys))
        {
            journal.Tell(new WriteMessages([new AtomicWrite(ImmutableList.Create<IPersistentRepresentation>(e))], TestActor, 1), TestActor);
            ExpectMsg<WriteMessagesSuccessful>();
            ExpectMsg<WriteMessageSuccess>();
        }

        var store = Persistence.Persistence.Instance.Apply(Sys).SnapshotStoreFor(FaultySnapshotStore.PluginId);
        foreach (var snapshot in FormatOne.SnapshotsIn(Sys))
        {
            store.Tell(new SaveSnapshot(snapshot.Metadata, snapshot.Snapshot), TestActor);
            ExpectMsg<SaveSnapshotSuccess>();
        }
    }

    [Fact]
    [Hazard(61)]
    public void Format_one_journal_accepts_new_records_and_recovers_both_formats()
    {
        var (journal, former) = StartAndRecover();
        Assert.Equal((4, 12L), (former.Records, former.State!.LastRecord));
        Assert.Equal((6, 2), (former.State.Snapshot!.Id.Index.Value, former.State.HardState.Term.Value));
        Assert.Equal([7, 8], former.State.Entries.Select(e => e.Index.Value));

        Tell(journal, new WriteRecord(former.Group!.Value, Record(13, EntryAt(9, term: 2))));
        Assert.Equal(13, ExpectMsg<RecordWritten>().Number);
        StopJournal(journal);

        var (_, mixed) = StartAndRecover();
        Assert.Equal(former.Storage, mixed.Storage);
        Assert.Equal(5, mixed.Records);
        Assert.Equal([7, 8, 9], mixed.State!.Entries.Select(e => e.Index.Value));
    }
}
