using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Serialization;
using Akka.Smr.Storage.Snapshots;
using Akka.TestKit;
using Xunit;

namespace Akka.Smr.Tests.Snapshots;

/// <summary>Tests sending a snapshot to a peer.</summary>
public sealed class SnapshotSenderTests : SnapshotTest
{
    private readonly TestProbe _peer;

    /// <summary>Settings with a retry interval so long that nothing is resent, however slowly a test runs.</summary>
    private static readonly GroupSettings NoResend = Settings with { SnapshotRetryInterval = TimeSpan.FromMinutes(1) };

    public SnapshotSenderTests() => _peer = CreateTestProbe("peer");

    [Fact]
    [Hazard(52)]
    public void Unacknowledged_chunks_are_limited_to_the_window_and_resent()
    {
        var store = Store();
        var stored = SaveSnapshotBytes(store, Meta(9), Bytes(1000));
        store.Tell(new SendSnapshotTo(Member(2), _peer.Ref, stored));
        Assert.Equal([0L, 100, 200, 300], OffsetsUpTo(300));

        // Nothing else is sent before the same chunks are resent.
        Assert.Equal([0L, 100, 200, 300], OffsetsUpTo(300));
        Acknowledge(store, stored.Transfer, 300);
        Assert.Equal([400L, 500, 600], OffsetsUpTo(600).Where(static offset => offset > 300));
    }

    [Fact]
    public void Chunks_carry_the_transfer_id_offset_and_bytes()
    {
        var store = Store(settings: NoResend);
        var stored = SaveSnapshotBytes(store, Meta(9), Bytes(250));
        store.Tell(new SendSnapshotTo(Member(2), _peer.Ref, stored));
        for (var offset = 0; offset < 250; offset += 100)
        {
            var chunk = _peer.ExpectMsg<SnapshotChunk>();
            Assert.Equal(store, _peer.LastSender); // Acknowledgements go to the replica, which is the only actor that handles them.
            Assert.Equal(
                (Group, Member(1), Member(2), stored.Transfer, (long)offset),
                (chunk.Group, chunk.From, chunk.To, chunk.Transfer, chunk.Offset));
            Assert.Equal(Bytes(250)[offset..Math.Min(offset + 100, 250)], chunk.Bytes.ToArray());
        }

        Acknowledge(store, stored.Transfer, 250);
        Replica.ExpectMsg(new SnapshotSent(Member(2).Member, stored.Transfer, true));
    }

    [Fact]
    public void Transfers_to_different_peers_are_independent()
    {
        var store = Store(settings: NoResend);
        var other = CreateTestProbe();
        var stored = SaveSnapshotBytes(store, Meta(9), Bytes(250));
        store.Tell(new SendSnapshotTo(Member(2), _peer.Ref, stored));
        store.Tell(new SendSnapshotTo(Member(3), other.Ref, stored));
        Assert.Equal([0L, 100, 200], Offsets(3));
        Acknowledge(store, stored.Transfer, 250);
        Replica.ExpectMsg(new SnapshotSent(Member(2).Member, stored.Transfer, true));
        other.FishForMessage<SnapshotChunk>(chunk => chunk.Offset == 200);
        Acknowledge(store, stored.Transfer, 250, from: 3);
        Replica.ExpectMsg(new SnapshotSent(Member(3).Member, stored.Transfer, true));
    }

    [Fact]
    public void Transfer_fails_if_the_peer_does_not_respond_in_time()
    {
        var store = Store(settings: Settings with { Raft = new RaftOptions { SnapshotTransferTimeout = TimeSpan.FromMilliseconds(300) } });
        var stored = SaveSnapshotBytes(store, Meta(9), Bytes(1000));
        store.Tell(new SendSnapshotTo(Member(2), _peer.Ref, stored));
        Replica.ExpectMsg(new SnapshotSent(Member(2).Member, stored.Transfer, false));
    }

    [Fact]
    public void Acknowledgements_that_do_not_match_the_transfer_are_ignored()
    {
        var store = Store(settings: NoResend);
        var stored = SaveSnapshotBytes(store, Meta(9), Bytes(1000));
        store.Tell(new SendSnapshotTo(Member(2), _peer.Ref, stored));
        Offsets(4);
        Acknowledge(store, stored.Transfer with { Digest = 1 }, 1000);
        Acknowledge(store, stored.Transfer, 1000, from: 3);
        Acknowledge(store, stored.Transfer, 1001);
        Acknowledge(store, stored.Transfer, -1);
        store.Tell(
            new FromPeer(
                _peer.Ref, new SnapshotChunkReceived(new GroupId(default, 1), Member(2), Member(1), stored.Transfer, 1000, false)));
        store.Tell(new FromPeer(_peer.Ref, new SnapshotChunkReceived(Group, Member(2), Member(3), stored.Transfer, 1000, false)));
        Acknowledge(store, stored.Transfer, 100);
        Assert.Equal([400L], Offsets(1));
        Assert.False(Replica.HasMessages);
    }

    [Fact]
    public void Canceled_transfer_is_neither_continued_nor_reported()
    {
        var store = Store();
        var stored = SaveSnapshotBytes(store, Meta(9), Bytes(1000));
        store.Tell(new SendSnapshotTo(Member(2), _peer.Ref, stored));
        Offsets(4);
        store.Tell(new CancelSnapshotTo(Member(2), stored.Transfer));
        Acknowledge(store, stored.Transfer, 1000);
        Assert.Equal(Bytes(1000), Read(store, stored));
        Assert.False(Replica.HasMessages);
    }

    [Theory]
    [Hazard(44)]
    [InlineData(false)]
    [InlineData(true)]
    public void Corrupt_or_missing_snapshot_is_not_sent(bool isMissing)
    {
        var store = Store();
        var stored = SaveSnapshotBytes(store, Meta(9), Bytes(1000));
        if (isMissing)
            stored = WithDigest(Meta(8), Bytes(10));
        else
            Script.Replace(Script.RowsOf("-snap-a1-9")[1], new SnapshotPiece(Bytes(100, 2)));
        store.Tell(new SendSnapshotTo(Member(2), _peer.Ref, stored));
        Replica.ExpectMsg(new SnapshotSent(Member(2).Member, stored.Transfer, false) { IsDamaged = true });
    }

    [Fact]
    [Hazard(51)]
    public void A_chunk_of_the_default_size_fits_a_frame()
    {
        var chunk = new SnapshotChunk(
            Group,
            Member(1),
            Member(2),
            Meta(long.MaxValue).Transfer,
            long.MaxValue,
            new byte[new GroupSettings { Name = "g", NodeName = "n" }.SnapshotChunkBytes]);
        Assert.InRange(new SmrSerializer((ExtendedActorSystem)Sys).ToBinary(chunk).Length, 1, 128_000 - 4096);
    }

    private void Acknowledge(IActorRef store, TransferId transfer, long received, long from = 2) =>
        store.Tell(new FromPeer(_peer.Ref, new SnapshotChunkReceived(Group, Member(from), Member(1), transfer, received, false)));

    private List<long> Offsets(int count) => [.. Enumerable.Range(0, count).Select(_ => _peer.ExpectMsg<SnapshotChunk>().Offset)];

    /// <summary>Returns the distinct offsets until one arrives. On a busy machine, a resend can begin in the middle of a window.</summary>
    private List<long> OffsetsUpTo(long last)
    {
        var offsets = Offsets(1);
        while (offsets[^1] != last && offsets.Count < 100)
            offsets.AddRange(Offsets(1));
        return [.. offsets.Distinct()];
    }
}
