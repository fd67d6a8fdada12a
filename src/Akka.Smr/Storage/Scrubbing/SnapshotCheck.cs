using Akka.Actor;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Storage.Snapshots;

namespace Akka.Smr.Storage.Scrubbing;

/// <summary>Checks the manifest and the pieces of one snapshot, with the reader that a restart would use.</summary>
internal sealed class SnapshotCheck(
    SnapshotMeta snapshot, SnapshotStoreClient store, SnapshotIds ids, ConfirmedReads reads, IActorRef scrub)
    : PartCheck(StorageParts.Snapshots)
{
    private SnapshotReader? _reader;
    private int _piece;
    private int _bytes;

    public override void ReadNext() => reads.Run(_reader is null ? Open : ReadPiece, defect => scrub.Tell(
        defect is null
            ? new ScrubStep(_bytes, _piece < _reader!.Pieces ? (double)_piece / _reader.Pieces : null)
            : new ScrubStep(0) { Defect = new StorageDefect(Part, defect) { Snapshot = snapshot } },
        scrub));

    private void Open(Action<string?> done) => SnapshotReader.Open(store, ids, snapshot, (reader, failure) =>
    {
        _reader = reader;
        done(failure?.Reason);
    });

    private void ReadPiece(Action<string?> done) => _reader!.Read(_piece, (bytes, failure) =>
    {
        if (failure is null)
            (_piece, _bytes) = (_piece + 1, bytes.Length);
        done(failure?.Reason);
    });
}
