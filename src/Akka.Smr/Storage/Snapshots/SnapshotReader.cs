using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Storage.Scrubbing;

namespace Akka.Smr.Storage.Snapshots;

/// <summary>
/// Reads a complete snapshot and verifies everything that it reads. Callbacks receive either the bytes and a null failure, or no bytes and
/// the failure.
/// </summary>
internal sealed class SnapshotReader
{
    private readonly SnapshotStoreClient _store;
    private readonly string _id;
    private readonly long _attempt;
    private readonly IReadOnlyList<PieceSummary> _pieces;
    private long[]? _ends;
    private int? _maxPieceBytes;
    private int _cachedPiece = -1;
    private ReadOnlyMemory<byte> _cachedBytes;

    private SnapshotReader(SnapshotStoreClient store, SnapshotMeta snapshot, string id, long attempt, IReadOnlyList<PieceSummary> pieces) =>
        (_store, Snapshot, _id, _attempt, _pieces) = (store, snapshot, id, attempt, pieces);

    /// <summary>The snapshot's metadata.</summary>
    public SnapshotMeta Snapshot { get; }

    /// <summary>The number of pieces.</summary>
    public int Pieces => _pieces.Count;

    /// <summary>The size of the largest piece.</summary>
    public int MaxPieceBytes => _maxPieceBytes ??= _pieces.Max(static piece => (int?)piece.Length) ?? 0;

    /// <summary>Reads the manifest and checks it against the requested snapshot. The callback receives a reader or the failure.</summary>
    public static void Open(
        SnapshotStoreClient store, SnapshotIds ids, SnapshotMeta snapshot, Action<SnapshotReader?, SnapshotReadFailure?> done)
    {
        // A group's initial snapshot, like any other empty state, has no stored bytes.
        if (snapshot.Length == 0)
        {
            done(new SnapshotReader(store, snapshot, "", 0, []), null);
            return;
        }

        var id = ids.Of(SnapshotName.Of(snapshot));
        store.LoadHighest(id, long.MaxValue, outcome =>
        {
            if (ValidateManifest(snapshot, outcome) is { } failure)
                done(null, failure);
            else
                done(new SnapshotReader(
                    store, snapshot, id, SnapshotNumbers.AttemptOf(outcome.Number), ((SnapshotManifest)outcome.Found!).Pieces), null);
        });
    }

    /// <summary>Reads one piece.</summary>
    public void Read(int piece, Action<ReadOnlyMemory<byte>, SnapshotReadFailure?> done) =>
        _store.Load(_id, SnapshotNumbers.Piece(_attempt, piece), outcome =>
    {
        if (outcome.Failure is not null)
            done(default, SnapshotReadFailure.Of($"Piece {piece} of {Snapshot}", outcome));
        else if (outcome.Found is not SnapshotPiece found)
            done(default, SnapshotReadFailure.Corrupt($"Piece {piece} of {Snapshot} is missing."));
        else if (StoredChecks.SummaryOf(found) != _pieces[piece])
            done(default,
                SnapshotReadFailure.Corrupt($"Piece {piece} of {Snapshot} is corrupt: its length or digest does not match the manifest."));
        else
            done(found.Bytes, null);
    });

    /// <summary>
    /// Reads a range of bytes. If the range is exactly one piece, as it is between members with equal settings, nothing is copied.
    /// </summary>
    public void ReadRange(long offset, int length, Action<ReadOnlyMemory<byte>, SnapshotReadFailure?> done)
    {
        _ends ??= EndsOf(_pieces);
        var piece = Array.BinarySearch(_ends, offset + 1);
        if (piece < 0)
            piece = ~piece;
        if (_ends[piece] == offset + length && _pieces[piece].Length == length)
            Read(piece, done);
        else
            Fill(new byte[length], 0, offset, piece, done);
    }

    private static SnapshotReadFailure? ValidateManifest(SnapshotMeta snapshot, StoreOutcome outcome)
    {
        if (outcome.Failure is not null)
            return SnapshotReadFailure.Of($"The manifest of {snapshot}", outcome);
        if (outcome.Found is not SnapshotManifest manifest
            || outcome.Number != SnapshotNumbers.Manifest(SnapshotNumbers.AttemptOf(outcome.Number)))
            return SnapshotReadFailure.Corrupt($"The manifest of {snapshot} is missing: the snapshot was never completed, or is deleted.");
        if (manifest.Snapshot.Group != snapshot.Group || manifest.Snapshot.Transfer != snapshot.Transfer)
            return SnapshotReadFailure.Corrupt(
                $"The manifest of {snapshot} belongs to another snapshot: {manifest.Snapshot.Transfer} of group "
                + $"{manifest.Snapshot.Group}.");

        var length = 0L;
        foreach (var piece in manifest.Pieces)
        {
            if (piece.Length <= 0)
                return SnapshotReadFailure.Corrupt($"The manifest of {snapshot} is corrupt: it lists an empty piece.");
            length += piece.Length;
        }

        return length == snapshot.Length
            ? null
            : SnapshotReadFailure.Corrupt(
                $"The manifest of {snapshot} is corrupt: its pieces have {length} bytes together instead of {snapshot.Length}.");
    }

    private static long[] EndsOf(IReadOnlyList<PieceSummary> pieces)
    {
        var ends = new long[pieces.Count];
        var end = 0L;
        for (var i = 0; i < ends.Length; i++)
            ends[i] = end += pieces[i].Length;
        return ends;
    }

    private void Fill(byte[] range, int filled, long offset, int piece, Action<ReadOnlyMemory<byte>, SnapshotReadFailure?> done)
    {
        if (filled == range.Length)
            done(range, null);
        else if (piece == _cachedPiece)
            FillFrom(_cachedBytes);
        else
            Read(piece, (bytes, failure) =>
            {
                if (failure is not null)
                {
                    done(default, failure);
                    return;
                }

                (_cachedPiece, _cachedBytes) = (piece, bytes);
                FillFrom(bytes);
            });

        void FillFrom(ReadOnlyMemory<byte> bytes)
        {
            var from = (int)(offset + filled - (_ends![piece] - bytes.Length));
            var count = Math.Min(bytes.Length - from, range.Length - filled);
            bytes.Slice(from, count).CopyTo(range.AsMemory(filled));
            Fill(range, filled + count, offset, piece + 1, done);
        }
    }
}
