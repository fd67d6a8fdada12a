using Akka.Actor;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Storage.Snapshots;
using Akka.TestKit;
using Xunit;

namespace Akka.Smr.Tests.Snapshots;

/// <summary>Tests snapshot transfers between two stores.</summary>
[Trait("Category", "Slow")]
public sealed class SnapshotTransferTests : SnapshotTest
{
    private readonly TestProbe _follower;

    public SnapshotTransferTests() => _follower = CreateTestProbe("follower");

    [Theory]
    [Hazard(36)]
    [Hazard(37)]
    [InlineData(1, 100, 100)]
    [InlineData(2, 100, 100)]
    [InlineData(3, 30, 100)]
    [InlineData(4, 250, 100)]
    [InlineData(5, 100, 64)]
    [InlineData(6, 77, 100)]
    public void Transfer_completes_despite_lost_duplicated_and_reordered_messages(int seed, int senderPieceBytes, int receiverPieceBytes)
    {
        var settings = Settings with { SnapshotRetryInterval = TimeSpan.FromMilliseconds(20) };
        var leader = Store(1, settings with { SnapshotChunkBytes = senderPieceBytes });
        var follower = Store(2, settings with { SnapshotChunkBytes = receiverPieceBytes }, _follower);
        var counts = new RelayCounts();
        var stored = SaveSnapshotBytes(leader, Meta(9), Bytes(3333, seed));
        Transfer(leader, follower, stored, Relay(leader, follower, seed, 40, counts));
        Replica.ExpectMsg(new SnapshotSent(Member(2).Member, stored.Transfer, true));
        Assert.Equal(Bytes(3333, seed), Read(follower, stored));
        Assert.True(counts.Chunks > 3333 / senderPieceBytes, "Nothing was ever sent again: the wire was too good.");
        Assert.InRange(counts.MaxBytesInFlight, 1, 4 * senderPieceBytes);
    }

    [Fact]
    [Hazard(36)]
    public void New_leader_with_another_chunk_size_completes_the_transfer()
    {
        var first = Store(1);
        var follower = Store(2, replica: _follower);
        var stored = SaveSnapshotBytes(first, Meta(9), Bytes(3333));

        // The second leader receives the snapshot from the first.
        var third = CreateTestProbe();
        var second = Store(3, Settings with { SnapshotChunkBytes = 170 }, third);
        Transfer(first, second, stored, Relay(first, second, 1, 0, new RelayCounts()), to: 3, staged: third);
        Replica.ExpectMsg<SnapshotSent>();

        Script.Rule = call => IsTwelfthOfFollower(call) ? StoreFault.Held : StoreFault.None;
        follower.Tell(new StageSnapshotFrom(Member(1), stored));
        first.Tell(new SendSnapshotTo(Member(2), Relay(first, follower, 1, 0, new RelayCounts()), stored));
        AwaitCondition(() => Script.Calls.Any(IsTwelfthOfFollower));
        first.Tell(new CancelSnapshotTo(Member(2), stored.Transfer));
        Script.Rule = _ => StoreFault.None;
        Script.Release();

        Transfer(second, follower, stored, Relay(second, follower, 1, 0, new RelayCounts()), from: 3);
        third.ExpectMsg(new SnapshotSent(Member(2).Member, stored.Transfer, true));
        Assert.Equal(Bytes(3333), Read(follower, stored));
    }

    [Fact]
    [Hazard(36)]
    public void Second_of_two_consecutive_transfers_is_staged()
    {
        var leader = Store(1);
        var follower = Store(2, replica: _follower);
        var old = SaveSnapshotBytes(leader, Meta(9), Bytes(3333));
        Script.Rule = call => IsTwelfthOfFollower(call) ? StoreFault.Held : StoreFault.None;
        var relay = Relay(leader, follower, 1, 0, new RelayCounts());
        follower.Tell(new StageSnapshotFrom(Member(1), old));
        leader.Tell(new SendSnapshotTo(Member(2), relay, old));
        AwaitCondition(() => Script.Calls.Any(IsTwelfthOfFollower));
        var stored = SaveSnapshotBytes(leader, Meta(12), Bytes(2222, 2));
        leader.Tell(new CancelSnapshotTo(Member(2), old.Transfer));
        leader.Tell(new DeleteSnapshotsBelow(stored));
        follower.Tell(new StageSnapshotFrom(Member(1), stored));
        leader.Tell(new SendSnapshotTo(Member(2), relay, stored));
        Script.Rule = _ => StoreFault.None;
        Script.Release();
        _follower.ExpectMsg(new SnapshotStagedHere(stored.Transfer));
        Replica.ExpectMsg(new SnapshotSent(Member(2).Member, stored.Transfer, true));
        Assert.Equal(Bytes(2222, 2), Read(follower, stored));
        follower.Tell(new DeleteSnapshotsBelow(stored));
        AwaitAssert(() => Assert.Empty(Script.RowsOf("-snap-a1-9")));
    }

    [Fact]
    [Hazard(43)]
    public void Store_failure_during_a_transfer_only_delays_it()
    {
        var leader = Store(1);
        var follower = Store(2, replica: _follower);
        var stored = SaveSnapshotBytes(leader, Meta(9), Bytes(3333));
        var failures = 0;
        Script.Rule = call => call is { Operation: StoreOperation.Save, Record: SnapshotPiece }
            && SnapshotNumbers.PiecesBelow(call.Number) == 20 && failures++ < 2
            ? StoreFault.Fails
            : StoreFault.None;
        Transfer(leader, follower, stored, Relay(leader, follower, 1, 10, new RelayCounts()));
        Replica.ExpectMsg(new SnapshotSent(Member(2).Member, stored.Transfer, true));
        Assert.Equal(3, failures);
        Assert.Equal(Bytes(3333), Read(follower, stored));
    }

    [Fact]
    [Hazard(52)]
    public void Fifty_megabytes_are_transferred_with_at_most_one_window_in_flight()
    {
        const int PieceSize = 64 * 1024;
        const int Length = 50 << 20;
        var settings =
            Settings with { SnapshotChunkBytes = PieceSize, SnapshotWindowChunks = 8, SnapshotRetryInterval = TimeSpan.FromSeconds(10) };
        var leader = Store(1, settings);
        var follower = Store(2, settings, _follower);
        var bytes = Bytes(Length);
        var counts = new RelayCounts();
        var stored = SaveSnapshotBytes(leader, Meta(9), bytes, pieceBytes: PieceSize);
        Transfer(leader, follower, stored, Relay(leader, follower, 1, 0, counts));
        Replica.ExpectMsg(new SnapshotSent(Member(2).Member, stored.Transfer, true), TimeSpan.FromSeconds(60));
        Assert.Equal(Length / PieceSize, counts.Chunks);
        Assert.InRange(counts.MaxBytesInFlight, PieceSize, 8L * PieceSize);

        // One read on the leader and one write on the follower, plus their cleanups at startup.
        Assert.InRange(Script.MaxConcurrentCalls, 1, 4);
        Assert.Equal(SnapshotDigest.Of(bytes), SnapshotDigest.Of(Read(follower, stored)));
    }

    private static bool IsTwelfthOfFollower(StoreCall call) => call.Record is SnapshotPiece &&
        call.PersistenceId.StartsWith("smr-g-n2-", StringComparison.Ordinal) && SnapshotNumbers.PiecesBelow(call.Number) == 12;

    private void Transfer(
        IActorRef leader, IActorRef follower, SnapshotMeta stored, IActorRef relay, long to = 2, long from = 1, TestProbe? staged = null)
    {
        follower.Tell(new StageSnapshotFrom(Member(from), stored));
        leader.Tell(new SendSnapshotTo(Member(to), relay, stored));
        (staged ?? _follower).ExpectMsg(new SnapshotStagedHere(stored.Transfer), TimeSpan.FromSeconds(60));
    }

    private IActorRef Relay(IActorRef leader, IActorRef follower, int seed, int faultPercent, RelayCounts counts) =>
        Sys.ActorOf(Snapshots.Relay.Props(leader, follower, seed, faultPercent, counts));
}
