using Akka.Actor;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.StateMachines.Keys;
using Akka.Smr.StateMachines.Schema;
using Akka.Smr.Storage.Snapshots;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.StateMachines.Snapshots;

/// <summary>Restores the state from a snapshot, piece by piece as the store delivers it.</summary>
internal sealed class SnapshotRestorer(
    SnapshotMeta snapshot, IActorRef store, StateMachineVersions versions, GroupSettings settings)
{
    public const string NoTables = "the group keeps its state on disk, but the state machine on this node has no tables.";

    // The snapshot's metadata may not have a length yet. In that case only the format limits the size of a part.
    private readonly FrameReader _frames = new(snapshot.Length > 0 ? snapshot.Length : int.MaxValue);
    private CheckpointCollector _checkpoint = new(snapshot.Id.Index, settings.RollbackCheckpointBytes);
    private SnapshotTypeCheck? _types;
    private int _piece;
    private int _frame;

    public SnapshotMeta Snapshot => snapshot;

    public IActorRef Store => store;

    /// <summary>True if only the user's state is restored, so that commands can be replayed on it.</summary>
    public bool IsRollback { get; init; }

    /// <summary>True if the bytes come from a checkpoint of the tables, and so hold only what is not in rows.</summary>
    public bool IsTableRoot { get; init; }

    public SnapshotHeader Header { get; private set; } = null!;

    public SessionTable Sessions { get; private set; } = null!;

    public MemoryKeys Keys { get; } = new();

    /// <summary>The serialized timers and effects; empty if there are none.</summary>
    public ReadOnlyMemory<byte> ScheduledWork { get; private set; }

    /// <summary>The serialized user state, if it is small enough. Read it after the last piece.</summary>
    public Checkpoint? Checkpoint => _checkpoint.Checkpoint;

    /// <summary>The size of the user's state.</summary>
    public ObjectMemory StateSize => _checkpoint.Size;

    /// <summary>True if an earlier version has stored the user's state without its unset members.</summary>
    public bool OmitsMembers { get; private set; }

    /// <summary>The request for the next piece.</summary>
    public ReadSnapshot Request => new(snapshot, _piece);

    private bool IsStateOnDisk => IsTableRoot && !Header.IsOfKeyFile;

    /// <summary>Returns true if this is the piece that was requested.</summary>
    public bool IsExpected(SnapshotRead read) => read.Id == snapshot.Id && read.Piece == _piece;

    /// <summary>Processes the next piece and returns true if it was the last. Throws if the snapshot cannot be restored.</summary>
    public bool Apply(SnapshotRead read)
    {
        _piece++;
        var rest = read.Bytes;
        while (_frames.TryRead(ref rest, out var frame))
            Apply(frame);

        if (read.IsLast != _frames.IsEnded)
            throw new InvalidDataException(
                read.IsLast ? "The snapshot ends too early." : "The snapshot has unexpected bytes after its end marker.");
        if (!read.IsLast)
            return false;
        if (_frame == 0 || _frame < Header.FramesBeforeState)
            throw new InvalidDataException("The snapshot ends too early.");
        versions.Current.Declared.EndRestore();
        versions.Rows?.Accept();
        _types?.Complete(isOnDisk: IsStateOnDisk);
        return true;
    }

    /// <summary>Like <see cref="Apply(SnapshotRead)"/>, but an exception names the snapshot and the remedy.</summary>
    public bool ApplyOrExplain(SnapshotRead read)
    {
        try
        {
            return Apply(read);
        }
        catch (UnreadablePartException unreadable)
        {
            throw new InvalidDataException(
                $"The {Snapshot} can't be restored: {unreadable.Message} {UnreadablePartException.RemedyForStoredState}",
                unreadable);
        }
        catch (Exception thrown) when (thrown is not UnknownVersionException)
        {
            // The state is now partly old and partly new, and therefore unusable.
            throw new InvalidDataException($"The {Snapshot} can't be restored: {thrown.Message}", thrown);
        }
    }

    private void Apply(ReadOnlyMemory<byte> frame)
    {
        switch (_frame++)
        {
            case 0:
                Header = SnapshotHeader.Decode(frame.Span);
                if (Header.Position.At != snapshot.Id)
                    throw new InvalidDataException(
                        $"The snapshot's header is for entry {Header.Position.At}, but {snapshot.Id} was expected.");

                // A rollback base always has the active version.
                if (!IsRollback)
                    versions.Restore(Header.MachineVersion);
                if (Header.IsOfKeyFile)
                    _checkpoint = new CheckpointCollector(snapshot.Id.Index, long.MaxValue);
                if (IsStateOnDisk && versions.Rows is null)
                    throw new UnknownVersionException(NoTables);
                if (!IsStateOnDisk && versions.CurrentOrNull?.Machine is TableStateMachine machine)
                {
                    throw new UnknownVersionException(
                        $"version {Header.MachineVersion} of the group keeps its state in memory, but {machine.GetType()} is a "
                        + "TableStateMachine for the same version, and its tables would be empty. Give it a new [StateMachineVersion], "
                        + "and declare Upgrade<TOld>(before, take) to store the old state in its tables.");
                }

                _types = IsRollback ? null : versions.CurrentOrNull?.Types.Check(Header.Types);
                break;
            case 1:
                Sessions = SessionTable.Load(frame.Span, snapshot.Configuration.Sessions ?? settings.Sessions);
                versions.Current.Declared.BeginRestore();
                break;
            case 2 when Header.HasScheduledWork:
                _types?.Inspect(frame.Span, isState: false);
                ScheduledWork = frame.ToArray();
                break;
            case var number when number < Header.FramesBeforeState:
                if (!IsRollback)
                    Keys.Add(KeyRecord.Decode(frame.Span));
                break;
            default:
                _types?.Inspect(frame.Span, isState: true);
                versions.Current.Declared.Restore(versions.Current.Codec.Decode(frame));
                _checkpoint.Add(frame);
                OmitsMembers |= Header.FeatureLevel < Feature.StrictFormats.Level && UserPayload.OmitsMembers(frame.Span);
                break;
        }
    }
}
