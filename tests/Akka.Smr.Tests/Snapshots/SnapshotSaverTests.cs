using Akka.Actor;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Storage.Snapshots;
using Xunit;

namespace Akka.Smr.Tests.Snapshots;

/// <summary>Tests saving a local snapshot to the store.</summary>
[Trait("Category", "Slow")]
public sealed class SnapshotSaverTests() : SnapshotTest($"{ScriptedSnapshotStore.Config}\n{PausableScheduler.Selection}")
{
    private const string Nine = "-snap-a1-9";

    [Fact]
    [Hazard(51)]
    [Hazard("54b")]
    public void Fixed_size_pieces_are_written_one_at_a_time_and_the_manifest_last()
    {
        SaveSnapshotBytes(Store(), Meta(9), Bytes(1050));
        var saves = Script.Calls.Where(call =>
            call.Operation == StoreOperation.Save && call.PersistenceId.EndsWith(Nine, StringComparison.Ordinal)).ToList();
        var sizes = saves.Select(save => (save.Record as SnapshotPiece)?.Bytes.Length);
        Assert.Equal([.. Enumerable.Repeat<int?>(PieceBytes, 10), 50, null], sizes);
        Assert.IsType<SnapshotManifest>(saves[^1].Record);
        Assert.Equal(saves.Select(save => save.Number).Order(), saves.Select(save => save.Number));

        // The cleanup at startup, or the deletion of older snapshot lists, may run concurrently.
        Assert.InRange(Script.MaxConcurrentCalls, 1, 2);
    }

    [Theory]
    [InlineData(7)]
    [InlineData(8)]
    public void Later_pieces_are_stored_joined_and_are_read_in_chunks(int pieces)
    {
        var (store, bytes) = (Store(settings: Settings with { SnapshotChunkBytes = PieceBytes }), Bytes((pieces * PieceBytes) - 1));
        store.Tell(new BeginSnapshot(Meta(9)) { UnpacedBytes = PieceBytes, JoinedBytes = 3 * PieceBytes });
        foreach (var (index, piece) in bytes.Chunk(PieceBytes).Index())
        {
            Machine.Send(store, new AppendSnapshot(Meta(9).Id, piece, IsLast: index == pieces - 1));
            if (index == 0 || index == pieces - 1)
                Machine.ExpectMsg<SnapshotAppended>();
            else
                Replica.ExpectMsg(new SnapshotProgressed(Meta(9).Id, (index + 1) * PieceBytes));
        }

        var stored = Machine.ExpectMsg<SnapshotStored>().Snapshot;

        Assert.Equal(pieces - 4, Script.Calls.Count(call => call is { Operation: StoreOperation.Save, Record: SnapshotPiece }));
        Assert.Equal(bytes, Read(store, stored));
        Machine.Send(store, new ReadSnapshot(stored, 2) { IsPinned = true });
        Assert.Equal(bytes[(2 * PieceBytes)..(3 * PieceBytes)], Machine.ExpectMsg<SnapshotRead>().Bytes.ToArray());
    }

    [Fact]
    public void Append_is_acknowledged_only_after_the_piece_is_stored()
    {
        var store = Store();
        store.Tell(new BeginSnapshot(Meta(9)));
        Script.Rule = call => call.Record is SnapshotPiece ? StoreFault.Held : StoreFault.None;
        Machine.Send(store, new AppendSnapshot(Meta(9).Id, Bytes(PieceBytes), IsLast: false));
        AwaitCondition(() => Script.Calls.Any(call => call.Record is SnapshotPiece));
        Assert.False(Machine.HasMessages);
        Script.Rule = _ => StoreFault.None;
        Script.Release();
        Machine.ExpectMsg(new SnapshotAppended(Meta(9).Id));
    }

    [Fact]
    [Hazard(39)]
    [Hazard("54b")]
    public void Crash_before_the_manifest_leaves_no_readable_snapshot_and_its_pieces_are_cleaned_up()
    {
        var store = Store();
        store.Tell(new BeginSnapshot(Meta(9)));
        Machine.Send(store, new AppendSnapshot(Meta(9).Id, Bytes(1000), IsLast: false));
        Machine.ExpectMsg<SnapshotAppended>();
        StopAndWait(store);
        Assert.NotEmpty(Script.RowsOf(Nine));

        Script.Rule = call => call.Operation == StoreOperation.DeleteUpTo ? StoreFault.Fails : StoreFault.None;
        store = Store();
        Assert.Contains("missing", ExpectReadFailure(store, WithDigest(Meta(9), Bytes(1000))), StringComparison.Ordinal);
        StopAndWait(store);

        Script.Rule = _ => StoreFault.None;
        Store();
        AwaitAssert(() => Assert.Empty(Script.RowsOf(Nine)));
        AwaitAssert(() => Assert.All(Script.RowsOf("-snaps"), row => Assert.Empty(((SnapshotList)row.Snapshot).Snapshots)));
    }

    [Theory]
    [Hazard(39)]
    [InlineData(0)]
    [InlineData(3)]
    [InlineData(-1)]
    [InlineData(-2)]
    public void Save_failure_is_reported_to_the_replica_and_the_state_machine(int refused)
    {
        var seen = 0;
        Script.Rule = call => Matches(call) ? StoreFault.Fails : StoreFault.None;
        var store = Store();
        store.Tell(new BeginSnapshot(Meta(9)));
        AppendUntilFailure(store, Bytes(1000));
        Assert.Equal(
            Meta(9).Id, Replica.ExpectMsg<SnapshotNotStored>(failure =>
                Assert.Contains("the disk is full", failure.Reason, StringComparison.Ordinal)).Id);
        Script.Rule = _ => StoreFault.None;
        AwaitAssert(() => Assert.DoesNotContain(Script.RowsOf(Nine), row => row.Snapshot is SnapshotManifest));

        bool Matches(StoreCall call) => refused switch
        {
            -1 => call.Record is SnapshotManifest,
            -2 => call.Record is SnapshotList,
            _ => call.Record is SnapshotPiece && seen++ == refused,
        };
    }

    [Fact]
    public void Save_times_out_and_its_late_completion_does_not_affect_a_newer_snapshot()
    {
        var store = Store(settings: ShortTimeout);
        Script.Rule = call => call.Record is SnapshotPiece { Bytes: var bytes } && bytes.Span.SequenceEqual(Bytes(PieceBytes, 1))
            ? StoreFault.Held
            : StoreFault.None;
        store.Tell(new BeginSnapshot(Meta(9)));
        Machine.Send(store, new AppendSnapshot(Meta(9).Id, Bytes(PieceBytes, 1), IsLast: true));
        Machine.ExpectMsg<SnapshotNotStored>();
        Assert.Contains("not answered", Replica.ExpectMsg<SnapshotNotStored>().Reason, StringComparison.Ordinal);

        Clock.Pause();
        var second = SaveSnapshotBytes(store, Meta(9), Bytes(PieceBytes, 2));
        var rows = Script.RowsOf(Nine).Count;
        Script.Release();
        AwaitCondition(() => Script.RowsOf(Nine).Count > rows);
        Assert.Equal(Bytes(PieceBytes, 2), Read(store, second));
        StopAndWait(store);
        Assert.Equal(Bytes(PieceBytes, 2), Read(Store(), second));
    }

    [Fact]
    public void Late_write_of_a_previous_incarnation_does_not_replace_the_current_snapshot_list()
    {
        var store = Store();
        Script.Rule = call => call.Record is SnapshotList ? StoreFault.Held : StoreFault.None;
        store.Tell(new BeginSnapshot(Meta(9)));
        AwaitCondition(() => Script.Calls.Any(call => call.Record is SnapshotList));
        StopAndWait(store);
        var ended = Sys.Scheduler.Now;
        AwaitCondition(() => Sys.Scheduler.Now - ended > TimeSpan.FromMilliseconds(20));

        Script.Rule = _ => StoreFault.None;
        store = Store();
        SaveSnapshotBytes(store, Meta(10), Bytes(300));
        Script.Release();
        AwaitCondition(
            () => Script.RowsOf("-snaps").Any(row => ((SnapshotList)row.Snapshot).Snapshots.Any(known => known.Name.Index.Value == 9)));
        StopAndWait(store);

        store = Store();
        store.Tell(new DeleteSnapshotsBelow(SaveSnapshotBytes(store, Meta(11), Bytes(300))));
        AwaitAssert(() => Assert.Empty(Script.RowsOf("-snap-a1-10")));
    }

    [Fact]
    [Hazard("44a")]
    public void Acknowledged_manifest_that_cannot_be_read_back_fails_the_snapshot()
    {
        Script.Rule = call => call.Record is SnapshotManifest ? StoreFault.Loses : StoreFault.None;
        var store = Store();
        store.Tell(new BeginSnapshot(Meta(9)));
        Append(store, Meta(9), Bytes(300));
        Assert.Contains("does not have it", Replica.ExpectMsg<SnapshotNotStored>().Reason, StringComparison.Ordinal);
    }

    [Fact]
    [Hazard(36)]
    public void New_snapshot_replaces_an_unfinished_one()
    {
        var store = Store();
        store.Tell(new BeginSnapshot(Meta(9)));
        Machine.Send(store, new AppendSnapshot(Meta(9).Id, Bytes(150), IsLast: false));
        Machine.ExpectMsg<SnapshotAppended>();
        store.Tell(new BeginSnapshot(Meta(10)));
        Assert.Equal(Meta(9).Id, Machine.ExpectMsg<SnapshotNotStored>().Id);
        Machine.Send(store, new AppendSnapshot(Meta(9).Id, Bytes(150), IsLast: true));
        Assert.Equal(Meta(9).Id, Machine.ExpectMsg<SnapshotNotStored>().Id);

        Append(store, Meta(10), Bytes(300));
        var stored = Replica.ExpectMsg<SnapshotStored>().Snapshot;
        Machine.ExpectMsg<SnapshotStored>();
        Assert.Equal(Bytes(300), Read(store, stored));
        AwaitAssert(() => Assert.Empty(Script.RowsOf(Nine)));
    }

    [Fact]
    public void Abandoned_snapshot_is_reported_and_deleted()
    {
        var store = Store();
        store.Tell(new BeginSnapshot(Meta(9)));
        Machine.Send(store, new AppendSnapshot(Meta(9).Id, Bytes(150), IsLast: false));
        Machine.ExpectMsg<SnapshotAppended>();
        Machine.Send(store, new AbandonSnapshot(Meta(9).Id, "the state has thrown"));
        Replica.ExpectMsg(new SnapshotNotStored(Meta(9).Id, "the state has thrown"));
        AwaitAssert(() => Assert.Empty(Script.RowsOf(Nine)));
    }

    [Fact]
    public void Retained_snapshot_is_never_overwritten()
    {
        var store = Store();
        var kept = SaveSnapshotBytes(store, Meta(9), Bytes(300));
        store.Tell(new DeleteSnapshotsBelow(kept));
        store.Tell(new BeginSnapshot(Meta(9)));
        Assert.Equal(Meta(9).Id, Replica.ExpectMsg<SnapshotNotStored>().Id);
        Assert.Equal(Bytes(300), Read(store, kept));
    }

    /// <summary>Appends pieces until the store reports a failure or all pieces are sent.</summary>
    private void AppendUntilFailure(IActorRef store, byte[] bytes)
    {
        for (var offset = 0; offset < bytes.Length; offset += PieceBytes)
        {
            var isLast = offset + PieceBytes >= bytes.Length;
            Machine.Send(store, new AppendSnapshot(Meta(9).Id, bytes.AsMemory(offset, PieceBytes), isLast));
            if (Machine.ReceiveOne(RemainingOrDefault) is SnapshotNotStored)
                return;
        }

        Machine.ExpectMsg<SnapshotNotStored>();
    }
}
