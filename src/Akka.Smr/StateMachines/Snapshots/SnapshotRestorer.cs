using Akka.Actor;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Storage.Snapshots;

namespace Akka.Smr.StateMachines.Snapshots;

/// <summary>Restores the state from a snapshot, piece by piece as the store gives it.</summary>
internal sealed class SnapshotRestorer(
    SnapshotMeta snapshot, IActorRef store, StateMachineVersions versions, GroupSettings settings)
{
    // The store's meta may not know the length yet; then only the format itself bounds a part.
    private readonly FrameReader _frames = new(snapshot.Length > 0 ? snapshot.Length : int.MaxValue);
    private readonly CheckpointCollector _checkpoint = new(snapshot.Id.Index, settings.RollbackCheckpointBytes);
    private int _piece;
    private int _frame;

    public SnapshotMeta Snapshot => snapshot;

    public IActorRef Store => store;

    /// <summary>Whether it only brings back the user's state, for commands to be run again on it.</summary>
    public bool IsRollback { get; init; }

    public SnapshotHeader Header { get; private set; } = null!;

    public SessionTable Sessions { get; private set; } = null!;

    /// <summary>Timers, and calls to the outside; empty if there are none.</summary>
    public ReadOnlyMemory<byte> Agenda { get; private set; }

    /// <summary>The user's state, encoded, if it is small; to be asked for at the end.</summary>
    public Checkpoint? Checkpoint => _checkpoint.Checkpoint;

    /// <summary>What to ask the store for next.</summary>
    public ReadSnapshot Request => new(snapshot, _piece);

    /// <summary>Whether this is the piece that was asked for.</summary>
    public bool IsExpected(SnapshotRead read) => read.Id == snapshot.Id && read.Piece == _piece;

    /// <summary>Takes the next piece, and says whether it was the last. Throws for anything that can't be restored.</summary>
    public bool Take(SnapshotRead read)
    {
        _piece++;
        var rest = read.Bytes;
        while (_frames.TryRead(ref rest, out var frame))
            Take(frame);

        if (read.IsLast != _frames.IsEnded)
            throw new InvalidDataException(read.IsLast ? "The snapshot ends too early." : "The snapshot is longer than it says.");
        if (!read.IsLast)
            return false;
        if (_frame < (Header is { HasAgenda: true } ? 3 : 2))
            throw new InvalidDataException("The snapshot ends too early.");
        versions.Current.Declared.EndRestore();
        return true;
    }

    private void Take(ReadOnlyMemory<byte> frame)
    {
        switch (_frame++)
        {
            case 0:
                Header = SnapshotHeader.Decode(frame.Span);
                if (Header.Position.At != snapshot.Id)
                    throw new InvalidDataException($"The snapshot says that it is of {Header.Position.At}.");

                // What is rolled back is of the version in force.
                if (!IsRollback)
                    versions.Restore(Header.MachineVersion);
                break;
            case 1:
                Sessions = SessionTable.Load(frame.Span, snapshot.Configuration.Sessions ?? settings.Sessions);
                versions.Current.Declared.BeginRestore();
                break;
            case 2 when Header.HasAgenda:
                Agenda = frame.ToArray();
                break;
            default:
                versions.Current.Declared.Restore(versions.Current.Codec.Decode(frame));
                _checkpoint.Add(frame);
                break;
        }
    }
}
