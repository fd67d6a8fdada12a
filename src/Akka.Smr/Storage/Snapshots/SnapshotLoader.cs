using Akka.Actor;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Storage.Snapshots;

/// <summary>Serves a locally stored snapshot to the state machine, which requests one piece at a time.</summary>
/// <param name="store">The snapshot store.</param>
/// <param name="ids">The replica's persistence ids.</param>
/// <param name="maxBytes">The size to which larger stored pieces are cut, so that each part of a backup fits in a frame.</param>
/// <param name="ended">
/// Called when the state machine no longer needs the snapshot, because it has read all of it or reading has failed.
/// </param>
internal sealed class SnapshotLoader(SnapshotStoreClient store, SnapshotIds ids, int maxBytes, Action ended)
{
    private SnapshotReader? _reader;

    /// <summary>
    /// The snapshot that is being read, which must not be deleted. If the reader stops midway, this lasts only until another snapshot is
    /// read.
    /// </summary>
    public SnapshotMeta? Snapshot { get; private set; }

    /// <summary>Called when the last piece of a snapshot has been read and verified.</summary>
    public Action? OnVerified { get; set; }

    /// <summary>Replies to the state machine with the requested piece, or with the reason why it cannot be read.</summary>
    public void Load(ReadSnapshot read, IActorRef machine)
    {
        // Each new read reloads the manifest, because the same snapshot may have been stored again since the last read.
        if (read.Piece > 0 && _reader is { } opened && opened.Snapshot.Transfer == read.Snapshot.Transfer)
        {
            Load(opened, read, machine);
            return;
        }

        Snapshot = read.Snapshot;
        SnapshotReader.Open(store, ids, read.Snapshot, (reader, failure) =>
        {
            _reader = reader;
            if (reader is null)
                SendFailure(read, machine, failure!);
            else
                Load(reader, read, machine);
        });
    }

    private void Load(SnapshotReader reader, ReadSnapshot read, IActorRef machine)
    {
        var isCut = reader.MaxPieceBytes > maxBytes;
        var pieces = isCut ? (read.Snapshot.Length + maxBytes - 1) / maxBytes : reader.Pieces;
        var offset = (long)read.Piece * maxBytes;
        if (pieces == 0 && read.Piece == 0)
            SendPiece(read, machine, default, isLast: true);
        else if (read.Piece < 0 || read.Piece >= pieces)
            OnRead(default, new SnapshotReadFailure($"There is no piece {read.Piece} of {read.Snapshot}: it has {pieces}.", false));
        else if (isCut)
            reader.ReadRange(offset, (int)Math.Min(maxBytes, read.Snapshot.Length - offset), OnRead);
        else
            reader.Read(read.Piece, OnRead);

        void OnRead(ReadOnlyMemory<byte> bytes, SnapshotReadFailure? failure)
        {
            if (failure is null)
                SendPiece(read, machine, bytes, read.Piece == pieces - 1);
            else
                SendFailure(read, machine, failure);
        }
    }

    private void SendPiece(ReadSnapshot read, IActorRef machine, ReadOnlyMemory<byte> bytes, bool isLast)
    {
        machine.Tell(new SnapshotRead(read.Snapshot.Id, read.Piece, bytes, isLast));
        if (!isLast)
            return;
        OnVerified?.Invoke();
        End(read);
    }

    private void SendFailure(ReadSnapshot read, IActorRef machine, SnapshotReadFailure failure)
    {
        machine.Tell(new SnapshotUnreadable(read.Snapshot.Id, failure));
        End(read);
    }

    private void End(ReadSnapshot read)
    {
        if (Snapshot?.Transfer != read.Snapshot.Transfer)
            return;
        Snapshot = null;
        _reader = null;
        ended();
    }
}
