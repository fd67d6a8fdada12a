using Akka.Actor;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Storage.Snapshots;

/// <summary>
/// Saves a local snapshot, from its first piece to its manifest. Each piece is stored as the state machine produced it, before the next is
/// produced, so at most one is in memory.
/// </summary>
internal sealed class SnapshotSaver(SnapshotMeta snapshot, SnapshotWriter writer, IActorRef replica)
{
    private SnapshotDigest _digest;
    private long _length;
    private IActorRef? _machine;

    // The piece that is being stored. It stays set after the last piece.
    private AppendSnapshot? _append;

    /// <summary>The snapshot that is being saved.</summary>
    public SnapshotMeta Snapshot => snapshot;

    /// <summary>True once the snapshot has been stored, has failed or was abandoned.</summary>
    public bool HasEnded { get; private set; }

    /// <summary>Adds the snapshot to the catalog.</summary>
    public void Begin() => writer.Begin(failure =>
    {
        if (failure is not null)
            Fail(failure);
        else if (_append is { } append)
            Write(append);
    });

    /// <summary>
    /// Stores the state machine's next piece if it can be deserialized again. The state machine waits for the reply before it sends
    /// another.
    /// </summary>
    public void Append(AppendSnapshot append, IActorRef machine)
    {
        _machine = machine;
        if (_append is not null)
        {
            Fail("the state machine has sent a piece before the previous one was stored");
            return;
        }

        if (append.ReadBack?.Invoke() is { } unreadable)
        {
            Fail(unreadable);
            return;
        }

        _append = append;
        if (writer.IsReady)
            Write(append);
    }

    /// <summary>Fails the snapshot and notifies the state machine and the replica.</summary>
    public void Fail(string reason)
    {
        if (HasEnded)
            return;
        Abandon(reason);
        replica.Tell(new SnapshotNotStored(snapshot.Id, reason));
    }

    /// <summary>Abandons the snapshot and notifies only the state machine, as when the replica has requested another snapshot.</summary>
    public void Abandon(string reason)
    {
        if (HasEnded)
            return;
        HasEnded = true;
        writer.Discard();
        _machine?.Tell(new SnapshotNotStored(snapshot.Id, reason));
    }

    private void Write(AppendSnapshot append)
    {
        _digest.Append(append.Bytes.Span);
        _length += append.Bytes.Length;
        if (append.Bytes.IsEmpty)
            Written(append);
        else
            writer.Write(append.Bytes, failure =>
            {
                if (failure is not null)
                    Fail(failure);
                else
                    Written(append);
            });
    }

    private void Written(AppendSnapshot append)
    {
        _machine!.Tell(new SnapshotAppended(snapshot.Id));
        if (append.IsLast)
            Finish();
        else
            _append = null;
    }

    private void Finish()
    {
        var stored = snapshot with { Length = _length, Digest = _digest.Value };
        writer.Finish(stored, failure =>
        {
            if (failure is not null)
            {
                Fail(failure);
                return;
            }

            // Notify the state machine first, so that it releases an older snapshot before the replica has that one deleted.
            HasEnded = true;
            _machine!.Tell(new SnapshotStored(stored));
            replica.Tell(new SnapshotStored(stored));
        });
    }
}
