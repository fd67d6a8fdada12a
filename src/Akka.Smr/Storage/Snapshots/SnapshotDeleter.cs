using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Storage.Snapshots;

/// <summary>
/// Deletes snapshots, one after the other: what a former life has left unfinished, whatever the snapshot that is kept has made superfluous,
/// and what its writer has given up. The manifest goes first, so that what is half deleted does not exist, then the pieces in steps that do
/// not hold the store for long, then the line in the catalog. What fails stays in the catalog, and is found there again.
/// </summary>
internal sealed class SnapshotDeleter(SnapshotStoreClient store, SnapshotCatalog catalog, SnapshotIds ids, Func<SnapshotName, bool> isInUse)
{
    /// <summary>How many pieces are deleted at a time.</summary>
    private const int StepPieces = 256;

    private readonly Queue<KnownSnapshot> _due = [];
    private bool _isBusy;
    private bool _hasCleaned;

    /// <summary>The snapshot that must stay; null as long as nobody has said which one.</summary>
    public SnapshotMeta? Keep { get; set; }

    /// <summary>Older ones that stay beside it.</summary>
    public IReadOnlyList<SnapshotName> Spared { get; set; } = [];

    /// <summary>Whether the snapshot that is kept makes this one superfluous.</summary>
    public bool IsObsolete(SnapshotName name) =>
        Keep is { } keep && name.Index <= keep.Id.Index && name != SnapshotName.Of(keep) && !Spared.Contains(name);

    /// <summary>Looks for what is to be deleted. What is in use is left for the next time.</summary>
    public void Sweep() => catalog.Open(failure =>
    {
        if (failure is not null)
            return;
        foreach (var known in catalog.Known)
        {
            if (isInUse(known.Name))
                continue;
            if (IsObsolete(known.Name))
                Delete(known);
            else if (!_hasCleaned)
                DeleteIfUnfinished(known);
        }

        _hasCleaned = true;
    });

    /// <summary>Deletes what an attempt, and those before it under the same name, have left.</summary>
    public void Delete(KnownSnapshot known)
    {
        if (_due.Contains(known))
            return;
        _due.Enqueue(known);
        if (!_isBusy)
            Next();
    }

    private void DeleteIfUnfinished(KnownSnapshot known)
    {
        var manifest = SnapshotNumbers.Manifest(known.Attempt);
        store.LoadHighest(ids.Of(known.Name), manifest, outcome =>
        {
            if (outcome.Failure is null && outcome.Number != manifest)
                Delete(known);
        });
    }

    private void Next()
    {
        _isBusy = _due.TryPeek(out var known);
        if (!_isBusy)
            return;

        var id = ids.Of(known.Name);
        var top = SnapshotNumbers.Manifest(known.Attempt);
        store.LoadHighest(id, top, highest =>
        {
            if (highest.Failure is not null)
                DeleteManifest(known, id, top, SnapshotNumbers.MaxPieces);
            else if (highest.Found is null)
                Forget(known);
            else if (highest.Found is SnapshotManifest manifest)
                DeleteManifest(known, id, highest.Number, manifest.Pieces.Count);
            else
                DeletePieces(known, id, highest.Number, SnapshotNumbers.PiecesBelow(highest.Number), 0);
        });
    }

    private void DeleteManifest(KnownSnapshot known, string id, long number, long pieces) => store.Delete(id, number, outcome =>
    {
        if (outcome.Failure is null)
            DeletePieces(known, id, number, pieces, pieces == SnapshotNumbers.MaxPieces ? pieces : 0);
        else
            End();
    });

    /// <summary>The last step takes everything that is left, whatever its number.</summary>
    private void DeletePieces(KnownSnapshot known, string id, long number, long pieces, long deleted)
    {
        var upTo = deleted + StepPieces;
        var isLast = upTo >= pieces;
        var bound = isLast ? number : SnapshotNumbers.Piece(SnapshotNumbers.AttemptOf(number), (int)upTo - 1);
        store.DeleteUpTo(id, bound, outcome =>
        {
            if (outcome.Failure is not null)
                End();
            else if (isLast)
                Forget(known);
            else
                DeletePieces(known, id, number, pieces, upTo);
        });
    }

    private void Forget(KnownSnapshot known) => catalog.Remove(known, End);

    private void End()
    {
        _due.Dequeue();
        Next();
    }
}
