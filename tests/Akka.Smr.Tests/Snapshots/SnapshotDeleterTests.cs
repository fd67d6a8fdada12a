using Akka.Actor;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Storage.Snapshots;
using Akka.Smr.Tests.Support;
using Xunit;

namespace Akka.Smr.Tests.Snapshots;

/// <summary>Tests the deletion of obsolete snapshots.</summary>
public sealed class SnapshotDeleterTests : SnapshotTest
{
    [Fact]
    [Hazard("54b")]
    public void Manifest_is_deleted_first_then_pieces_in_steps_and_the_retained_snapshot_stays()
    {
        var store = Store();
        var old = SaveSnapshotBytes(store, Meta(9), Bytes(60_000));
        var kept = SaveSnapshotBytes(store, Meta(10), Bytes(500));
        var before = Script.Calls.Count;
        store.Tell(new DeleteSnapshotsBelow(kept));
        AwaitAssert(() => Assert.Empty(Script.RowsOf("-snap-a1-9")));
        AwaitAssert(() => Assert.Equal([SnapshotName.Of(kept)], Listed()));

        var deletions = Script.Calls.Skip(before).Where(call =>
            call.PersistenceId.EndsWith("-snap-a1-9", StringComparison.Ordinal) && call.Operation != StoreOperation.Load).ToList();
        Assert.Equal(
            [StoreOperation.Delete, StoreOperation.DeleteUpTo, StoreOperation.DeleteUpTo, StoreOperation.DeleteUpTo],
            deletions.Select(call => call.Operation));
        Assert.Equal(deletions[0].Number, SnapshotNumbers.Manifest(SnapshotNumbers.AttemptOf(deletions[0].Number)));
        Assert.Equal(256, SnapshotNumbers.PiecesBelow(deletions[1].Number));
        Assert.Contains("missing", ExpectReadFailure(store, old), StringComparison.Ordinal);
        Assert.Equal(Bytes(500), Read(store, kept));
    }

    [Fact]
    [Hazard("54b")]
    public void Partly_deleted_snapshot_is_missing_and_its_deletion_resumes_later()
    {
        var store = Store();
        var old = SaveSnapshotBytes(store, Meta(9), Bytes(500));
        var kept = SaveSnapshotBytes(store, Meta(10), Bytes(500));
        Script.Rule = call => call.Operation == StoreOperation.DeleteUpTo ? StoreFault.Fails : StoreFault.None;
        store.Tell(new DeleteSnapshotsBelow(kept));
        AwaitAssert(() => Assert.Contains("missing", ExpectReadFailure(store, old), StringComparison.Ordinal));
        Assert.NotEmpty(Script.RowsOf("-snap-a1-9"));

        // The failing attempt may still be running, and no second attempt starts concurrently.
        Script.Rule = _ => StoreFault.None;
        AwaitAssert(() =>
        {
            store.Tell(new DeleteSnapshotsBelow(kept));
            Assert.Empty(Script.RowsOf("-snap-a1-9"));
        });
        Assert.Equal(Bytes(500), Read(store, kept));
    }

    [Fact]
    public void Snapshot_being_sent_is_kept_until_the_transfer_ends()
    {
        var store = Store();
        var peer = CreateTestProbe();
        var old = SaveSnapshotBytes(store, Meta(9), Bytes(1000));
        var kept = SaveSnapshotBytes(store, Meta(10), Bytes(500));
        store.Tell(new SendSnapshotTo(Member(2), peer.Ref, old));
        peer.ExpectMsg<Akka.Smr.Protocol.Messages.SnapshotChunk>();
        store.Tell(new DeleteSnapshotsBelow(kept));
        Assert.Equal(Bytes(1000), Read(store, old));

        store.Tell(new CancelSnapshotTo(Member(2), old.Transfer));
        AwaitAssert(() => Assert.Empty(Script.RowsOf("-snap-a1-9")));
    }

    [Fact]
    public void Snapshot_being_read_is_kept_until_the_read_ends()
    {
        var store = Store();
        var old = SaveSnapshotBytes(store, Meta(9), Bytes(250));
        var kept = SaveSnapshotBytes(store, Meta(10), Bytes(500));
        Machine.Send(store, new ReadSnapshot(old, 0));
        store.Tell(new DeleteSnapshotsBelow(kept));
        Machine.ExpectMsg<SnapshotRead>();
        for (var piece = 1; piece < 3; piece++)
        {
            Machine.Send(store, new ReadSnapshot(old, piece));
            Assert.Equal(piece == 2, Machine.ExpectMsg<SnapshotRead>().IsLast);
        }

        AwaitAssert(() => Assert.Empty(Script.RowsOf("-snap-a1-9")));
    }

    [Fact]
    public void Local_snapshot_in_progress_is_abandoned_if_a_newer_one_covers_it()
    {
        var store = Store();
        var kept = SaveSnapshotBytes(store, Meta(10), Bytes(500));
        store.Tell(new BeginSnapshot(Meta(9)));
        Machine.Send(store, new AppendSnapshot(Meta(9).Id, Bytes(PieceBytes), IsLast: false));
        Machine.ExpectMsg<SnapshotAppended>();
        store.Tell(new DeleteSnapshotsBelow(kept));
        Assert.Equal(Meta(9).Id, Replica.ExpectMsg<SnapshotNotStored>().Id);
        AwaitAssert(() => Assert.Empty(Script.RowsOf("-snap-a1-9")));
    }

    [Fact]
    public void Snapshot_that_the_journal_names_is_kept_if_a_late_list_has_another_attempt_of_it()
    {
        var store = Store();
        var named = SaveSnapshotBytes(store, Meta(10), Bytes(500));
        StopAndWait(store);
        var list = Script.RowsOf("-snaps")[^1];
        var attempt = list.Metadata.SequenceNr + 1000;
        Script.Replace(list, new SnapshotList([new(SnapshotName.Of(named), attempt), new(SnapshotName.Of(Meta(11)), attempt)]));

        store = Sys.ActorOf(ForwardingParent.Props(SnapshotsActor.Props(Settings, Group, Member(1), named), Replica.Ref));

        AwaitAssert(() => Assert.DoesNotContain(SnapshotName.Of(Meta(11)), Listed()));
        Assert.Equal(Bytes(500), Read(store, named));
    }

    [Fact]
    public void Member_of_a_slot_changes_no_snapshot_before_its_first_record()
    {
        var first = Store();
        var named = SaveSnapshotBytes(first, Meta(10), Bytes(500));
        StopAndWait(first);
        var before = Script.Calls.Count;
        var props = SnapshotsActor.Props(Settings, Group, Member(1), named, awaitsRecord: true);
        var store = Sys.ActorOf(ForwardingParent.Props(props, Replica.Ref));

        store.Tell(new BeginSnapshot(Meta(11)), Machine.Ref);
        Machine.Send(store, new AppendSnapshot(Meta(11).Id, Bytes(PieceBytes), IsLast: true));

        Assert.Equal(Bytes(500), Read(store, named));
        Assert.All(Script.Calls.Skip(before), static call => Assert.Equal(StoreOperation.Load, call.Operation));
        store.Tell(new FirstRecordWritten());
        Assert.Equal(Meta(11).Id, Replica.ExpectMsg<SnapshotStored>().Snapshot.Id);
    }

    private IEnumerable<SnapshotName> Listed() =>
        ((SnapshotList)Script.RowsOf("-snaps")[^1].Snapshot).Snapshots.Select(known => known.Name);
}
