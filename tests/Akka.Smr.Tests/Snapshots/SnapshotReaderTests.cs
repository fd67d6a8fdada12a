using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Storage.Snapshots;
using Xunit;

namespace Akka.Smr.Tests.Snapshots;

/// <summary>Tests reading snapshots from the store, including read failures.</summary>
[Trait("Category", "Slow")]
public sealed class SnapshotReaderTests : SnapshotTest
{
    private const string Nine = "-snap-a1-9";

    [Fact]
    [Hazard(39)]
    [Hazard(44)]
    public void Piece_with_a_flipped_bit_is_unreadable_and_named_in_the_error()
    {
        var store = Store();
        var stored = SaveSnapshotBytes(store, Meta(9), Bytes(450));
        var torn = Bytes(450)[200..300];
        torn[7] ^= 4;
        Script.Replace(Script.RowsOf(Nine)[2], new SnapshotPiece(torn));
        Machine.Send(store, new ReadSnapshot(stored, 1));
        Machine.ExpectMsg<SnapshotRead>();
        Assert.Contains("Piece 2", ExpectReadFailure(store, stored, 2), StringComparison.Ordinal);
        Assert.Contains("corrupt", ExpectReadFailure(store, stored, 2), StringComparison.Ordinal);
    }

    [Fact]
    [Hazard(44)]
    public void Truncated_piece_is_unreadable()
    {
        var store = Store();
        var stored = SaveSnapshotBytes(store, Meta(9), Bytes(450));
        Script.Replace(Script.RowsOf(Nine)[4], new SnapshotPiece(Bytes(450).AsMemory(400, 49)));
        Assert.Contains("corrupt", ExpectReadFailure(store, stored, 4), StringComparison.Ordinal);
    }

    [Fact]
    [Hazard("44a")]
    public void Missing_piece_is_unreadable_and_not_replaced_by_another()
    {
        var store = Store();
        var stored = SaveSnapshotBytes(store, Meta(9), Bytes(450));
        Script.Replace(Script.RowsOf(Nine)[3], null);
        Assert.Contains("Piece 3", ExpectReadFailure(store, stored, 3), StringComparison.Ordinal);
        Assert.Contains("missing", ExpectReadFailure(store, stored, 3), StringComparison.Ordinal);
    }

    [Fact]
    public void Manifest_that_lists_too_few_pieces_is_unreadable()
    {
        var store = Store();
        var stored = SaveSnapshotBytes(store, Meta(9), Bytes(450));
        var row = Script.RowsOf(Nine)[^1];
        var manifest = (SnapshotManifest)row.Snapshot;
        Script.Replace(row, manifest with { Pieces = [.. manifest.Pieces.Skip(1)] });
        Assert.Contains("corrupt", ExpectReadFailure(store, stored), StringComparison.Ordinal);
    }

    [Fact]
    [Hazard(33)]
    public void Read_with_another_group_digest_or_invalid_piece_number_fails()
    {
        var store = Store();
        var stored = SaveSnapshotBytes(store, Meta(9), Bytes(450));
        Assert.Contains("another snapshot", ExpectReadFailure(store, stored with { Digest = 1 }), StringComparison.Ordinal);
        Assert.Contains(
            "another snapshot", ExpectReadFailure(store, stored with { Group = new GroupId(default, 2) }), StringComparison.Ordinal);
        Assert.Contains("no piece 5", ExpectReadFailure(store, stored, 5, isDamage: false), StringComparison.Ordinal);
        Assert.Contains("no piece -1", ExpectReadFailure(store, stored, -1, isDamage: false), StringComparison.Ordinal);
        Assert.Contains("missing", ExpectReadFailure(store, WithDigest(Meta(8), Bytes(450))), StringComparison.Ordinal);
    }

    [Fact]
    public void Load_is_retried_after_two_failures()
    {
        var store = Store();
        var stored = SaveSnapshotBytes(store, Meta(9), Bytes(450));
        var failures = 0;
        Script.Rule = call => call.Operation == StoreOperation.Load && call.PersistenceId.EndsWith(Nine, StringComparison.Ordinal)
            && failures++ % 3 != 2
            ? StoreFault.Fails
            : StoreFault.None;
        Assert.Equal(Bytes(450), Read(store, stored));
        Assert.Equal(12 + 6, failures);
    }

    [Fact]
    public void Persistent_store_failure_is_reported_and_is_not_corruption()
    {
        var store = Store();
        var stored = SaveSnapshotBytes(store, Meta(9), Bytes(450));
        Script.Rule = _ => StoreFault.Fails;
        Assert.Contains("the disk is full", ExpectReadFailure(store, stored, isDamage: false), StringComparison.Ordinal);
        StopAndWait(store);
        store = Store(settings: ShortTimeout);
        Script.Rule = _ => StoreFault.Hangs;
        Assert.Contains("not answered", ExpectReadFailure(store, stored, isDamage: false), StringComparison.Ordinal);
    }

    [Fact]
    [Hazard(44)]
    public void Row_that_the_store_cannot_decode_is_reported_as_corrupt()
    {
        var store = Store();
        var stored = SaveSnapshotBytes(store, Meta(9), Bytes(450));
        Script.Rule = _ => StoreFault.Garbles;
        Assert.Contains("is corrupt: the bytes are malformed", ExpectReadFailure(store, stored), StringComparison.Ordinal);
        Script.Rule = _ => StoreFault.FindsCorruption;
        Assert.Contains("is corrupt: the file is malformed", ExpectReadFailure(store, stored), StringComparison.Ordinal);
    }
}
