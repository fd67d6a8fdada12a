using Akka.Actor;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Storage.Snapshots;

/// <summary>
/// Saves a snapshot of one's own, from its first byte to its manifest. Its pieces are stored as the state machine has cut them, each before the
/// next is made: no more than one is in memory.
/// </summary>
internal sealed class SnapshotSaver(SnapshotMeta snapshot, SnapshotWriter writer, IActorRef replica)
{
    private SnapshotDigest _digest;
    private long _length;
    private IActorRef? _machine;

    // The piece that is to be stored; the last one stays.
    private AppendSnapshot? _append;

    /// <summary>What is being saved.</summary>
    public SnapshotMeta Snapshot => snapshot;

    /// <summary>Whether nothing more will come of it, or everything has.</summary>
    public bool HasEnded { get; private set; }

    /// <summary>Announces it.</summary>
    public void Begin() => writer.Begin(failure =>
    {
        if (failure is not null)
            Fail(failure);
        else if (_append is { } append)
            Write(append);
    });

    /// <summary>Takes what the machine has next, if it can be read back. The machine waits for the answer before it hands over more.</summary>
    public void Append(AppendSnapshot append, IActorRef machine)
    {
        _machine = machine;
        if (_append is not null)
        {
            Fail("the state machine has sent a piece out of its turn");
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

    /// <summary>It will not come, and both who wait for it are told.</summary>
    public void Fail(string reason)
    {
        if (HasEnded)
            return;
        GiveUp(reason);
        replica.Tell(new SnapshotNotStored(snapshot.Id, reason));
    }

    /// <summary>The replica has asked for another one, so that only the machine need be told.</summary>
    public void GiveUp(string reason)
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

            // The machine first: it lets go of an older one, which the replica may then have deleted.
            HasEnded = true;
            _machine!.Tell(new SnapshotStored(stored));
            replica.Tell(new SnapshotStored(stored));
        });
    }
}
