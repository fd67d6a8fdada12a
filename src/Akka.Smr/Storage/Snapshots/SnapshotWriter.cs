using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Storage.Snapshots;

/// <summary>
/// Writes one snapshot to the store, one piece at a time. The catalog entry is written first and the manifest last; only then does the
/// snapshot exist. A callback receives a reason if the step failed, after which nothing more may be written. No callback runs after
/// <see cref="Discard"/>.
/// </summary>
internal sealed class SnapshotWriter(
    SnapshotStoreClient store, SnapshotCatalog catalog, SnapshotDeleter deleter, SnapshotIds ids, SnapshotName name)
{
    private readonly string _id = ids.Of(name);
    private readonly List<PieceSummary> _pieces = [];
    private KnownSnapshot? _known;
    private byte[]? _spare;
    private bool _isBusy;
    private bool _isDiscarded;

    /// <summary>The name of the snapshot that is being written.</summary>
    public SnapshotName Name => name;

    /// <summary>True if the next piece may be written.</summary>
    public bool IsReady => _known is not null && !_isBusy && !_isDiscarded;

    /// <summary>Adds the snapshot to the catalog.</summary>
    public void Begin(Action<string?> done)
    {
        _isBusy = true;
        catalog.Add(name, (known, replaced, failure) =>
        {
            if (failure is null)
                _known = known;
            if (replaced is { } former)
                deleter.Delete(former);
            End(failure, done);
        });
    }

    /// <summary>Writes the next piece, whose bytes must not change before the callback.</summary>
    public void Write(ReadOnlyMemory<byte> bytes, Action<string?> done)
    {
        if (_pieces.Count == SnapshotNumbers.MaxPieces)
        {
            done($"a snapshot can have at most {SnapshotNumbers.MaxPieces} pieces: increase snapshot-chunk-bytes");
            return;
        }

        _isBusy = true;
        var number = SnapshotNumbers.Piece(_known!.Value.Attempt, _pieces.Count);
        _pieces.Add(new PieceSummary(bytes.Length, SnapshotDigest.Of(bytes.Span)));
        _spare = store.SavePiece(_id, number, new SnapshotPiece(bytes), _spare, outcome => End(outcome.Failure, done));
    }

    /// <summary>Writes the manifest and reads it back, because journal records are deleted on the assumption that it is stored.</summary>
    public void Finish(SnapshotMeta snapshot, Action<string?> done)
    {
        _isBusy = true;
        _spare = null;
        var number = SnapshotNumbers.Manifest(_known!.Value.Attempt);
        store.Save(_id, number, new SnapshotManifest(snapshot, _pieces), saved =>
        {
            if (saved.Failure is not null || _isDiscarded)
            {
                End(saved.Failure, done);
                return;
            }

            store.LoadHighest(_id, long.MaxValue, outcome => End(Compare(outcome, number, snapshot), done));
        });
    }

    /// <summary>Abandons the snapshot. Its data is deleted once any write in progress has completed.</summary>
    public void Discard()
    {
        if (_isDiscarded)
            return;
        _isDiscarded = true;
        _spare = null;
        if (!_isBusy)
            Delete();
    }

    private static string? Compare(StoreOutcome outcome, long number, SnapshotMeta snapshot) => outcome switch
    {
        { Failure: { } failure } => failure,
        { Found: SnapshotManifest found } when outcome.Number == number && found.Snapshot.Transfer == snapshot.Transfer => null,
        _ => "the snapshot store acknowledged the write of the manifest, but does not have it",
    };

    private void End(string? failure, Action<string?> done)
    {
        _isBusy = false;
        if (_isDiscarded)
            Delete();
        else
            done(failure);
    }

    private void Delete()
    {
        if (_known is { } known)
            deleter.Delete(known);
    }
}
