using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Storage.Snapshots;

/// <summary>
/// Deletes snapshots one at a time: those that an earlier incarnation left unfinished, those that the kept snapshot makes obsolete, and
/// those that their writer abandoned. The manifest is deleted first, so that a partly deleted snapshot counts as nonexistent. The pieces
/// follow in steps that do not block the store for long, and then the catalog entry. After a failure the entry stays in the catalog, where
/// a later sweep finds it.
/// </summary>
internal sealed class SnapshotDeleter(SnapshotStoreClient store, SnapshotCatalog catalog, SnapshotIds ids, Func<SnapshotName, bool> isInUse)
{
    /// <summary>The number of pieces deleted at a time.</summary>
    private const int StepPieces = 256;

    private readonly Queue<KnownSnapshot> _due = [];
    private bool _isBusy;
    private bool _hasCleaned;

    /// <summary>The snapshot to keep; null until the replica has named one.</summary>
    public SnapshotMeta? Keep { get; set; }

    /// <summary>The snapshot that the journal named when the incarnation started; null for none.</summary>
    public SnapshotName? Recovered { get; init; }

    /// <summary>Older snapshots that are also kept.</summary>
    public IReadOnlyList<SnapshotName> Spared { get; set; } = [];

    /// <summary>Returns true if the kept snapshot makes this one obsolete.</summary>
    public bool IsObsolete(SnapshotName name) =>
        Keep is { } keep && name.Index <= keep.Id.Index && name != SnapshotName.Of(keep) && !Spared.Contains(name);

    /// <summary>Finds and deletes the snapshots that are no longer needed. Snapshots in use are left for the next sweep.</summary>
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

    /// <summary>Sweeps, and reports why a snapshot before an index may still have data in the store; null if none has.</summary>
    public void Purge(LogIndex index, Action<string?> done)
    {
        Sweep();
        catalog.Open(failure => done(
            failure is not null ? $"Its snapshots cannot be checked: {failure}."
            : catalog.IsIncomplete ? "Its list of snapshots was corrupt, so older ones may remain. " + StoreFailures.Remedy
            : catalog.Known.Any(known => known.Name.Index < index) ? "It is still sending or deleting an older snapshot." : null));
    }

    /// <summary>Deletes the data of an attempt, and of earlier attempts under the same name.</summary>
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
            // A list that was written late may name another attempt of a complete snapshot. Its deletion would cover that one too.
            if (outcome.Failure is null && outcome.Number != manifest && known.Name != Recovered)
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
                OnDeleted(known);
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

    /// <summary>Deletes pieces in steps. The last step deletes everything that remains, regardless of its number.</summary>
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
                OnDeleted(known);
            else
                DeletePieces(known, id, number, pieces, upTo);
        });
    }

    private void OnDeleted(KnownSnapshot known) => catalog.Remove(known, End);

    private void End()
    {
        _due.Dequeue();
        Next();
    }
}
