using System.Buffers;
using Akka.Actor;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Storage.Snapshots;

namespace Akka.Smr.StateMachines.Snapshots;

/// <summary>
/// Takes a snapshot of the state as of its entry. Each piece is produced only after the store has accepted the previous one, so that
/// commands run in between and at most one piece is in memory.
/// </summary>
internal sealed class SnapshotTaker
{
    private readonly FrameCutter _pieces;
    private readonly CheckpointCollector _checkpoint;
    private readonly StateCodec _codec;

    // The parts that were serialized since the last piece was sent.
    private List<ReadOnlyMemory<byte>> _unverified = [];

    public SnapshotTaker(
        TakeSnapshot request, EntryRunner runner, StateMachineVersions versions, GroupSettings settings, RestoreIndexGap indexGap)
    {
        var (declared, codec) = (versions.Current.Declared, versions.Current.Codec);
        _codec = codec;
        Snapshot = request.Snapshot;
        Store = request.Store;
        _checkpoint = new CheckpointCollector(Snapshot.Id.Index, settings.RollbackCheckpointBytes);

        // Capture the sessions and the user's view of the state now. Only the user's parts are serialized later.
        var header = new SnapshotHeader(
            runner.Position,
            runner.Chain.Saved.ToArray())
        {
            HasScheduledWork = !runner.ScheduledWork.IsEmpty,
            ExpectsReceipts = runner.Results.ExpectsReceipts,
            MachineVersion = versions.ActiveVersion,
            IndexGap = indexGap
        };
        var sessions = new ArrayBufferWriter<byte>();
        runner.Sessions.Save(sessions);
        var scheduledWork = new ArrayBufferWriter<byte>();
        if (header.HasScheduledWork)
            runner.ScheduledWork.Save(scheduledWork);
        var parts = declared.Take(part => codec.Encode(part, request.FormatVersion));
        _pieces = new FrameCutter(
            Frames(header, sessions.WrittenMemory, scheduledWork.WrittenMemory, parts).GetEnumerator(), settings.SnapshotChunkBytes);
    }

    public SnapshotMeta Snapshot { get; }

    public IActorRef Store { get; }

    public EntryId Id => Snapshot.Id;

    /// <summary>True once the last piece has been produced.</summary>
    public bool IsComplete { get; private set; }

    /// <summary>The user's state in this snapshot, if it is small enough. Read it after the store has accepted all pieces.</summary>
    public Checkpoint? Checkpoint => _checkpoint.Checkpoint;

    public AppendSnapshot Next()
    {
        var piece = _pieces.Next(out var isLast);
        IsComplete = isLast;
        var (codec, parts) = (_codec, _unverified);
        _unverified = [];
        return new AppendSnapshot(Id, piece, isLast) { ReadBack = () => ReadBack(codec, parts) };
    }

    /// <summary>Releases the user's view of the state.</summary>
    public void Release() => _pieces.Release();

    /// <summary>
    /// Verifies that parts can be deserialized, and returns the error or null. This must happen before the snapshot replaces any data. The
    /// store calls it, so that it does not delay commands. The user's restore callback is not tested: faulty code can be fixed, whereas
    /// unreadable bytes are lost state.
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
            return $"{unreadable.Message} {UnreadablePartException.RemedyForLiveState}";
        }
        catch (Exception thrown)
        {
            return $"The state could not be read back: {thrown.Message}";
        }
    }

    private IEnumerable<ReadOnlyMemory<byte>> Frames(
        SnapshotHeader header, ReadOnlyMemory<byte> sessions, ReadOnlyMemory<byte> scheduledWork, IEnumerable<byte[]> parts)
    {
        yield return header.Encode();
        yield return sessions;
        if (header.HasScheduledWork)
            yield return scheduledWork;
        foreach (var part in parts)
        {
            _checkpoint.Add(part);
            _unverified.Add(part);
            yield return part;
        }
    }
}
