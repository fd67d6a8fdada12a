using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Storage.Snapshots;
using Akka.TestKit;
using Xunit;

namespace Akka.Smr.Tests.Snapshots;

/// <summary>Tests receiving a snapshot from a peer.</summary>
[Trait("Category", "Slow")]
public sealed class SnapshotReceiverTests : SnapshotTest
{
    private const string Nine = "-snap-a2-9";

    private readonly TestProbe _peer;
    private readonly byte[] _bytes = Bytes(450);
    private readonly SnapshotMeta _meta;

    public SnapshotReceiverTests()
    {
        _peer = CreateTestProbe("peer");
        _meta = WithDigest(Meta(9, creator: 2), _bytes);
    }

    [Fact]
    [Hazard(39)]
    public void Chunk_is_acknowledged_when_stored_and_the_last_chunk_when_the_manifest_is_stored()
    {
        var store = Expecting(_meta);
        Script.Rule = call => call.Record is SnapshotPiece or SnapshotManifest ? StoreFault.Held : StoreFault.None;
        for (var chunk = 0; chunk < 5; chunk++)
            Send(store, chunk);
        for (var chunk = 0; chunk < 5; chunk++)
        {
            AwaitCondition(() => Script.Calls.Count(call => call.Record is SnapshotPiece) == chunk + 1);
            Assert.False(_peer.HasMessages);
            Script.Release();
            if (chunk < 4)
                ExpectReceived((chunk + 1) * 100);
        }

        AwaitCondition(() => Script.Calls.Any(call => call.Record is SnapshotManifest));
        Assert.False(_peer.HasMessages);
        Assert.False(Replica.HasMessages);
        Script.Release();
        Replica.ExpectMsg(new SnapshotStagedHere(_meta.Transfer));
        ExpectReceived(450);
        Script.Rule = _ => StoreFault.None;
        Assert.Equal(_bytes, Read(store, _meta));
    }

    [Fact]
    [Hazard(36)]
    public void Duplicate_chunk_is_acknowledged_again_and_a_gap_is_reported()
    {
        var store = Expecting(_meta);
        Send(store, 1);
        ExpectReceived(0, isGap: true);
        Send(store, 0);
        ExpectReceived(100);
        Send(store, 0);
        ExpectReceived(100);
        Send(store, 3);
        ExpectReceived(100, isGap: true);
        SendRest(store, 1);
        Replica.ExpectMsg(new SnapshotStagedHere(_meta.Transfer));
        ExpectReceived(450);
        Send(store, 2);
        ExpectReceived(450);
        store.Tell(new StageSnapshotFrom(Member(2), _meta));
        Replica.ExpectMsg(new SnapshotStagedHere(_meta.Transfer));
    }

    [Fact]
    [Hazard(33)]
    [Hazard(58)]
    public void Misaddressed_or_invalid_chunks_are_dropped_without_a_reply()
    {
        var store = Expecting(_meta);
        var right = Chunk(0);
        Deliver(store, right with { Group = new GroupId(default, 1) });
        Deliver(store, right with { To = Member(3) });
        Deliver(store, right with { Transfer = right.Transfer with { Digest = 1 } });
        Deliver(store, right with { Offset = -1 });
        Deliver(store, right with { Offset = 400 });
        Deliver(store, right with { Bytes = default });
        Deliver(store, right with { Bytes = new byte[451] });
        Deliver(store, right);
        ExpectReceived(100);
        Assert.Single(Script.RowsOf(Nine));
    }

    [Fact]
    [Hazard(36)]
    public void New_leader_resumes_the_transfer_of_the_old_one()
    {
        var store = Expecting(_meta);
        Send(store, 0);
        ExpectReceived(100);
        Send(store, 1);
        ExpectReceived(200);
        store.Tell(new StageSnapshotFrom(Member(3), _meta));
        Deliver(store, Chunk(0) with { From = Member(3) });
        Assert.Equal((200, Member(3)), _peer.ExpectMsg<SnapshotChunkReceived>() is var ack ? (ack.Received, ack.To) : default);
        SendRest(store, 2);
        Replica.ExpectMsg(new SnapshotStagedHere(_meta.Transfer));
        Assert.Equal(5, Script.Calls.Count(call => call.Record is SnapshotPiece));
        Assert.Equal(_bytes, Read(store, _meta));
    }

    [Fact]
    [Hazard(36)]
    public void New_snapshot_replaces_an_incomplete_one()
    {
        var store = Expecting(_meta);
        Send(store, 0);
        ExpectReceived(100);
        var newer = WithDigest(Meta(12, creator: 3), Bytes(150, 2));
        store.Tell(new StageSnapshotFrom(Member(3), newer));
        Send(store, 1);
        Deliver(store, new SnapshotChunk(Group, Member(3), Member(1), newer.Transfer, 0, Bytes(150, 2)));
        Replica.ExpectMsg(new SnapshotStagedHere(newer.Transfer));
        Assert.Equal(newer.Transfer, _peer.ExpectMsg<SnapshotChunkReceived>().Transfer);
        Assert.Equal(Bytes(150, 2), Read(store, newer));
        AwaitAssert(() => Assert.Empty(Script.RowsOf(Nine)));
    }

    [Fact]
    [Hazard(36)]
    public void New_snapshot_does_not_replace_a_complete_one()
    {
        var store = Expecting(_meta);
        SendRest(store, 0);
        Replica.ExpectMsg<SnapshotStagedHere>();
        store.Tell(new StageSnapshotFrom(Member(3), WithDigest(Meta(12, creator: 3), Bytes(150, 2))));
        Assert.Equal(_bytes, Read(store, _meta));
    }

    [Theory]
    [Hazard(43)]
    [InlineData(false)]
    [InlineData(true)]
    public void Store_failure_restarts_the_transfer(bool atTheManifest)
    {
        var failures = 0;
        Script.Rule = call => (atTheManifest
            ? call.Record is SnapshotManifest
            : call.Record is SnapshotPiece && Script.RowsOf(Nine).Count == 3) && failures++ == 0
            ? StoreFault.Fails
            : StoreFault.None;
        var store = Expecting(_meta);
        SendRest(store, 0);
        AwaitCondition(() => failures > 0);

        // After restarting the transfer, the receiver accepts the first chunk. Until then it does not reply.
        AwaitAssert(() =>
        {
            Send(store, 0);
            _peer.FishForMessage<SnapshotChunkReceived>(
                ack => ack.Received == 100 && Script.Calls.Count(IsFirstPiece) > 1, TimeSpan.FromMilliseconds(500));
        });
        Assert.False(Replica.HasMessages);
        SendRest(store, 1);
        Replica.ExpectMsg(new SnapshotStagedHere(_meta.Transfer));
        Assert.Equal(_bytes, Read(store, _meta));

        static bool IsFirstPiece(StoreCall call) => call.Record is SnapshotPiece && SnapshotNumbers.PiecesBelow(call.Number) == 1;
    }

    [Fact]
    [Hazard(44)]
    public void Snapshot_with_a_wrong_digest_is_never_staged()
    {
        var store = Expecting(_meta);
        for (var chunk = 0; chunk < 4; chunk++)
            Send(store, chunk);
        Deliver(store, Chunk(4) with { Bytes = new byte[50] });
        _peer.FishForMessage<SnapshotChunkReceived>(ack => ack is { Received: 0, IsGap: true });
        AwaitAssert(() =>
        {
            Send(store, 0);
            _peer.FishForMessage<SnapshotChunkReceived>(ack => ack.Received == 100, TimeSpan.FromMilliseconds(500));
        });
        Assert.False(Replica.HasMessages);
        SendRest(store, 1);
        Replica.ExpectMsg(new SnapshotStagedHere(_meta.Transfer));
        Assert.Equal(_bytes, Read(store, _meta));
    }

    [Fact]
    [Hazard(58)]
    public void Chunks_beyond_the_buffer_limit_are_dropped()
    {
        var bytes = Bytes(5000);
        var meta = WithDigest(Meta(9, creator: 2), bytes);
        var store = Expecting(meta);
        Script.Rule = call => call.Record is SnapshotPiece ? StoreFault.Held : StoreFault.None;
        for (var offset = 0; offset < 5000; offset += 100)
            Deliver(store, new SnapshotChunk(Group, Member(2), Member(1), meta.Transfer, offset, bytes.AsMemory(offset, 100)));
        Script.Rule = _ => StoreFault.None;
        AwaitAssert(() =>
        {
            Script.Release();
            _peer.FishForMessage<SnapshotChunkReceived>(ack => ack.Received == 800, TimeSpan.FromMilliseconds(500));
        });
        Assert.Equal(8, Script.RowsOf(Nine).Count);
    }

    [Fact]
    public void Empty_snapshot_is_staged_immediately()
    {
        var meta = WithDigest(Meta(9, creator: 2), []);
        var store = Expecting(meta);
        Replica.ExpectMsg(new SnapshotStagedHere(meta.Transfer));
        Assert.Empty(Read(store, meta));
    }

    [Fact]
    public void Transfer_is_abandoned_if_a_newer_snapshot_covers_it()
    {
        var store = Store();
        var kept = SaveSnapshotBytes(store, Meta(10), Bytes(500));
        store.Tell(new StageSnapshotFrom(Member(2), _meta));
        Send(store, 0);
        ExpectReceived(100);
        store.Tell(new DeleteSnapshotsBelow(kept));
        AwaitAssert(() => Assert.Empty(Script.RowsOf(Nine)));
        SendRest(store, 0);
        Assert.Equal(Bytes(500), Read(store, kept));
        Assert.False(_peer.HasMessages);
        Assert.Empty(Script.RowsOf(Nine));
    }

    private IActorRef Expecting(SnapshotMeta meta)
    {
        var store = Store();
        store.Tell(new StageSnapshotFrom(Member(2), meta));
        return store;
    }

    private SnapshotChunk Chunk(int number) =>
        new(Group, Member(2), Member(1), _meta.Transfer, number * 100, _bytes.AsMemory(number * 100, Math.Min(100, 450 - (number * 100))));

    private void Send(IActorRef store, int number) => Deliver(store, Chunk(number));

    private void SendRest(IActorRef store, int from)
    {
        for (var number = from; number < 5; number++)
            Send(store, number);
    }

    private void Deliver(IActorRef store, SnapshotChunk chunk) => store.Tell(new FromPeer(_peer.Ref, chunk));

    private void ExpectReceived(long received, bool isGap = false) =>
        _peer.FishForMessage<SnapshotChunkReceived>(
            ack => (ack.Received, ack.IsGap, ack.From, ack.To) == (received, isGap, Member(1), Member(2)));
}
