using Akka.Actor;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Storage.Snapshots;

/// <summary>Gives a snapshot that is stored here to the state machine, which asks for one piece after the other.</summary>
/// <param name="store">Where it is.</param>
/// <param name="ids">Under which ids.</param>
/// <param name="ended">Told when the machine needs it no more: it has all of it, or can't have it.</param>
internal sealed class SnapshotLoader(SnapshotStoreClient store, SnapshotIds ids, Action ended)
{
    private SnapshotReader? _reader;

    /// <summary>What is being read, and must not be deleted. Who stops in the middle holds it only until the next is read.</summary>
    public SnapshotMeta? Snapshot { get; private set; }

    /// <summary>Answers the machine with the piece that it asks for, or with why it can't be had.</summary>
    public void Load(ReadSnapshot read, IActorRef machine)
    {
        // Whoever begins to read looks at the manifest; the same bytes may have been stored anew since it was read before.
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
                Refuse(read, machine, failure!);
            else
                Load(reader, read, machine);
        });
    }

    private void Load(SnapshotReader reader, ReadSnapshot read, IActorRef machine)
    {
        if (reader.Pieces == 0 && read.Piece == 0)
            Give(read, machine, default, isLast: true);
        else if (read.Piece < 0 || read.Piece >= reader.Pieces)
            Refuse(read, machine, new SnapshotReadFailure($"There is no piece {read.Piece} of {read.Snapshot}: it has {reader.Pieces}.", false));
        else
            reader.Read(read.Piece, (bytes, failure) =>
            {
                if (failure is null)
                    Give(read, machine, bytes, read.Piece == reader.Pieces - 1);
                else
                    Refuse(read, machine, failure);
            });
    }

    private void Give(ReadSnapshot read, IActorRef machine, ReadOnlyMemory<byte> bytes, bool isLast)
    {
        machine.Tell(new SnapshotRead(read.Snapshot.Id, read.Piece, bytes, isLast));
        if (isLast)
            End(read);
    }

    private void Refuse(ReadSnapshot read, IActorRef machine, SnapshotReadFailure failure)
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
