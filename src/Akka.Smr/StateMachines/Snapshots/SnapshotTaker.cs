using System.Buffers;
using Akka.Actor;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Storage.Snapshots;

namespace Akka.Smr.StateMachines.Snapshots;

/// <summary>
/// Takes a snapshot of the state: fixed as of its entry, made and handed over piece by piece, the next one when the store has the last,
/// so that commands are run in between and no more than a piece is in memory.
/// </summary>
internal sealed class SnapshotTaker
{
    private readonly FrameCutter _pieces;
    private readonly CheckpointCollector _checkpoint;
    private readonly StateCodec _codec;

    // Parts that have become bytes since the last piece was handed over.
    private List<ReadOnlyMemory<byte>> _unread = [];

    public SnapshotTaker(
        TakeSnapshot request, EntryRunner runner, StateMachineVersions versions, GroupSettings settings, RestoreIndexGap lost)
    {
        var (declared, codec) = (versions.Current.Declared, versions.Current.Codec);
        _codec = codec;
        Snapshot = request.Snapshot;
        Store = request.Store;
        _checkpoint = new CheckpointCollector(Snapshot.Id.Index, settings.RollbackCheckpointBytes);

        // Sessions and the user's view are fixed here and now; only the user's parts are encoded later.
        var header = new SnapshotHeader(runner.Position, runner.Chain.Saved.ToArray()) { HasAgenda = !runner.Agenda.IsEmpty, MachineVersion = versions.InForce, Lost = lost };
        var sessions = new ArrayBufferWriter<byte>();
        runner.Sessions.Save(sessions);
        var agenda = new ArrayBufferWriter<byte>();
        if (header.HasAgenda)
            runner.Agenda.Save(agenda);
        var parts = declared.Take(part => codec.Encode(part, request.Form));
        _pieces = new FrameCutter(Frames(header, sessions.WrittenMemory, agenda.WrittenMemory, parts).GetEnumerator(), settings.SnapshotChunkBytes);
    }

    public SnapshotMeta Snapshot { get; }

    public IActorRef Store { get; }

    public EntryId Id => Snapshot.Id;

    /// <summary>Whether the last piece is on its way.</summary>
    public bool IsComplete { get; private set; }

    /// <summary>The user's state of this snapshot, if it is small; to be asked for once the store has taken all of it.</summary>
    public Checkpoint? Checkpoint => _checkpoint.Checkpoint;

    public AppendSnapshot Next()
    {
        var piece = _pieces.Next(out var isLast);
        IsComplete = isLast;
        var (codec, parts) = (_codec, _unread);
        _unread = [];
        return new AppendSnapshot(Id, piece, isLast) { ReadBack = () => ReadBack(codec, parts) };
    }

    /// <summary>Lets go of the user's view of the state.</summary>
    public void End() => _pieces.End();

    /// <summary>
    /// Parts of the state must be read back before anything is let go of for them; gives what is wrong with them, or null. That is left to
    /// the store, so that it does not hold up the commands. The user's restore is not asked: what it does is code, which can be mended,
    /// whereas bytes that nobody reads are a state that is lost.
    /// </summary>
    private static string? ReadBack(StateCodec codec, List<ReadOnlyMemory<byte>> parts)
    {
        try
        {
            foreach (var part in parts)
                codec.Decode(part);
            return null;
        }
        catch (UnreadablePartException unreadable)
        {
            return $"{unreadable.Message} {UnreadablePartException.WhileItLives}";
        }
        catch (Exception thrown)
        {
            return $"The state could not be read back: {thrown.Message}";
        }
    }

    private IEnumerable<ReadOnlyMemory<byte>> Frames(SnapshotHeader header, ReadOnlyMemory<byte> sessions, ReadOnlyMemory<byte> agenda, IEnumerable<byte[]> parts)
    {
        yield return header.Encode();
        yield return sessions;
        if (header.HasAgenda)
            yield return agenda;
        foreach (var part in parts)
        {
            _checkpoint.Add(part);
            _unread.Add(part);
            yield return part;
        }
    }
}
