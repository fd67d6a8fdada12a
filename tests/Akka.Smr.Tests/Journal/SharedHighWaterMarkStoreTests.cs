using Akka.Actor;
using Akka.Persistence;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Tests.Support;
using Akka.TestKit;
using Xunit;

namespace Akka.Smr.Tests.Journal;

/// <summary>Tests the high-water marks of groups that share a storage.</summary>
[Trait("Category", "Slow")]
public sealed class SharedHighWaterMarkStoreTests : JournalTest
{
    private readonly TestProbe _store;

    public SharedHighWaterMarkStoreTests()
    {
        Settings = Settings with { StorageName = "shared" };
        _store = CreateTestProbe();
    }

    [Fact]
    public void Shared_mark_detects_a_lost_record_that_the_mark_of_the_group_does_not_cover()
    {
        var (journal, _) = StartAndRecover();
        InjectFaults(new StoreFaults { HangSaves = true });
        Write(journal, First());
        Write(journal, Record(2, EntryAt(1)));
        StopJournal(journal);
        InjectFaults(new JournalFaults { LoseLast = true });

        StartJournal();

        Assert.Contains("record 2 had been acknowledged", ExpectMsg<JournalCorrupt>().Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void Journal_fails_if_the_shared_mark_cannot_be_saved_and_recovers_on_restart()
    {
        var (journal, _) = StartAndRecover();
        InjectFaults(new StoreFaults { FailSaves = true });

        Write(journal, First());

        Assert.Contains("mark could not be written", ExpectMsg<JournalFailed>().Detail, StringComparison.Ordinal);
        InjectFaults(StoreFaults.None);
        Assert.Equal(1, StartAndRecover().Recovered.Records);
    }

    [Fact]
    public void One_entry_holds_the_marks_of_all_groups_until_their_own_marks_are_saved()
    {
        var sharedStore = Loaded(null);
        sharedStore.Tell(new UpdateSharedMark("a", 1));
        var first = _store.ExpectMsg<SaveSnapshot>();
        foreach (var group in new[] { "d", "c", "b", "a" })
            sharedStore.Tell(new UpdateSharedMark(group, 5));
        sharedStore.Tell(new HighWaterMarkSaved("b", 4));
        sharedStore.Tell(new HighWaterMarkSaved("c", 5));
        sharedStore.Tell(new SaveSnapshotSuccess(new SnapshotMetadata("d", 6, DateTime.UnixEpoch)));

        sharedStore.Tell(new SaveSnapshotSuccess(first.Metadata));

        var second = _store.ExpectMsg<SaveSnapshot>();
        Assert.Equal([new("a", 5), new("b", 5)], MarksIn(second));
        sharedStore.Tell(new SaveSnapshotSuccess(second.Metadata));
        Assert.Equal(first.Metadata.SequenceNr, _store.ExpectMsg<DeleteSnapshots>().Criteria.MaxSequenceNr);
    }

    [Fact]
    public void Saved_marks_are_recovered_and_kept_for_groups_that_have_not_started()
    {
        var sharedStore = Loaded(Stored(StorageEnvelope.Write(new MarkList([new("a", 3), new("b", 4)]))), expected: 3);

        sharedStore.Tell(new UpdateSharedMark("a", 9));

        var saved = _store.ExpectMsg<SaveSnapshot>();
        Assert.Equal(8, saved.Metadata.SequenceNr);
        Assert.Equal([new("a", 9), new("b", 4)], MarksIn(saved));
    }

    [Fact]
    public void Load_failure_is_reported_and_the_next_read_retries()
    {
        var sharedStore = StartSharedStore(TimeSpan.FromMinutes(1));

        Assert.IsType<JournalFailed>(Read<SharedMarkFailed>(sharedStore, new LoadSnapshotFailed(new IOException("unreadable"))).Failure);
        Assert.IsType<JournalCorrupt>(Read<SharedMarkFailed>(sharedStore, new LoadSnapshotResult(Stored([1, 2, 3]), 0)).Failure);
        Assert.Equal(-1, Read<SharedMarkLoaded>(sharedStore, new LoadSnapshotResult(null, 0)).Number);
    }

    [Fact]
    public void Store_timeout_is_reported_to_readers_and_writers()
    {
        var sharedStore = StartSharedStore(TimeSpan.FromMilliseconds(10));
        sharedStore.Tell(new GetSharedMark("a"));
        Assert.IsType<JournalFailed>(ExpectMsg<SharedMarkFailed>().Failure);

        sharedStore.Tell(new LoadSnapshotResult(null, 0));
        sharedStore.Tell(new UpdateSharedMark("a", 1));
        Assert.IsType<JournalFailed>(ExpectMsg<SharedMarkFailed>().Failure);
    }

    private static SelectedSnapshot Stored(byte[] bytes) => new(new SnapshotMetadata("board", 7, DateTime.UnixEpoch), bytes);

    private static IEnumerable<ListedMark> MarksIn(SaveSnapshot saved) => ((MarkList)StorageEnvelope.Read(saved.Snapshot)).Marks;

    private IActorRef StartSharedStore(TimeSpan timeout) => Sys.ActorOf(SharedHighWaterMarkStore.Props("board", _store.Ref, timeout));

    private IActorRef Loaded(SelectedSnapshot? found, long expected = -1)
    {
        var sharedStore = StartSharedStore(TimeSpan.FromMinutes(1));
        Assert.Equal(expected, Read<SharedMarkLoaded>(sharedStore, new LoadSnapshotResult(found, 0)).Number);
        return sharedStore;
    }

    private T Read<T>(IActorRef sharedStore, object answerOfStore)
    {
        sharedStore.Tell(new GetSharedMark("a"), TestActor);
        _store.ExpectMsg<LoadSnapshot>();
        _store.Reply(answerOfStore);
        return ExpectMsg<T>();
    }
}
