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
public sealed class MarkBoardTests : JournalTest
{
    private readonly TestProbe _store;

    public MarkBoardTests()
    {
        Settings = Settings with { StorageName = "shared" };
        _store = CreateTestProbe();
    }

    [Fact]
    public void A_lost_record_is_told_that_the_groups_own_mark_does_not_cover()
    {
        var (journal, _) = BeginRecovered();
        Order(new StoreFaults { HangSaves = true });
        Write(journal, First());
        Write(journal, Record(2, EntryAt(1)));
        End(journal);
        Order(new JournalFaults { LoseLast = true });

        Begin();

        Assert.Contains("record 2 had been acknowledged", ExpectMsg<JournalDamaged>().Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void A_journal_ends_if_its_mark_can_not_be_put_on_the_board_and_begins_again()
    {
        var (journal, _) = BeginRecovered();
        Order(new StoreFaults { FailSaves = true });

        Write(journal, First());

        Assert.Contains("mark could not be written", ExpectMsg<JournalFailed>().Detail, StringComparison.Ordinal);
        Order(StoreFaults.None);
        Assert.Equal(1, BeginRecovered().Recovered.Records);
    }

    [Fact]
    public void One_entry_holds_what_all_groups_have_noted_until_their_own_marks_say_it()
    {
        var board = Loaded(null);
        board.Tell(new NoteMark("a", 1));
        var first = _store.ExpectMsg<SaveSnapshot>();
        foreach (var group in new[] { "d", "c", "b", "a" })
            board.Tell(new NoteMark(group, 5));
        board.Tell(new HighWaterMarkSaved("b", 4));
        board.Tell(new HighWaterMarkSaved("c", 5));
        board.Tell(new SaveSnapshotSuccess(new SnapshotMetadata("d", 6, DateTime.UnixEpoch)));

        board.Tell(new SaveSnapshotSuccess(first.Metadata));

        var second = _store.ExpectMsg<SaveSnapshot>();
        Assert.Equal([new("a", 5), new("b", 5)], MarksIn(second));
        board.Tell(new SaveSnapshotSuccess(second.Metadata));
        Assert.Equal(first.Metadata.SequenceNr, _store.ExpectMsg<DeleteSnapshots>().Criteria.MaxSequenceNr);
    }

    [Fact]
    public void After_a_crash_it_knows_what_was_saved_and_keeps_it_for_groups_that_have_not_started()
    {
        var board = Loaded(Stored(StorageEnvelope.Write(new MarkList([new("a", 3), new("b", 4)]))), expected: 3);

        board.Tell(new NoteMark("a", 9));

        var saved = _store.ExpectMsg<SaveSnapshot>();
        Assert.Equal(8, saved.Metadata.SequenceNr);
        Assert.Equal([new("a", 9), new("b", 4)], MarksIn(saved));
    }

    [Fact]
    public void What_can_not_be_read_is_told_and_tried_again_for_the_next()
    {
        var board = Board(TimeSpan.FromMinutes(1));

        Assert.IsType<JournalFailed>(Read<BoardFailed>(board, new LoadSnapshotFailed(new IOException("unreadable"))).Verdict);
        Assert.IsType<JournalDamaged>(Read<BoardFailed>(board, new LoadSnapshotResult(Stored([1, 2, 3]), 0)).Verdict);
        Assert.Equal(-1, Read<BoardRead>(board, new LoadSnapshotResult(null, 0)).Number);
    }

    [Fact]
    public void A_store_that_never_answers_is_told_to_who_reads_and_to_who_notes()
    {
        var board = Board(TimeSpan.FromMilliseconds(10));
        board.Tell(new ReadBoard("a"));
        Assert.IsType<JournalFailed>(ExpectMsg<BoardFailed>().Verdict);

        board.Tell(new LoadSnapshotResult(null, 0));
        board.Tell(new NoteMark("a", 1));
        Assert.IsType<JournalFailed>(ExpectMsg<BoardFailed>().Verdict);
    }

    private static SelectedSnapshot Stored(byte[] bytes) => new(new SnapshotMetadata("board", 7, DateTime.UnixEpoch), bytes);

    private static IEnumerable<ListedMark> MarksIn(SaveSnapshot saved) => ((MarkList)StorageEnvelope.Read(saved.Snapshot)).Marks;

    private IActorRef Board(TimeSpan patience) => Sys.ActorOf(SharedHighWaterMarkStore.Props("board", _store.Ref, patience));

    private IActorRef Loaded(SelectedSnapshot? found, long expected = -1)
    {
        var board = Board(TimeSpan.FromMinutes(1));
        Assert.Equal(expected, Read<BoardRead>(board, new LoadSnapshotResult(found, 0)).Number);
        return board;
    }

    private T Read<T>(IActorRef board, object answerOfStore)
    {
        board.Tell(new ReadBoard("a"), TestActor);
        _store.ExpectMsg<LoadSnapshot>();
        _store.Reply(answerOfStore);
        return ExpectMsg<T>();
    }
}
