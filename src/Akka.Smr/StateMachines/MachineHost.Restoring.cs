using Akka.Actor;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.StateMachines.Snapshots;
using Akka.Smr.Storage.Snapshots;

namespace Akka.Smr.StateMachines;

/// <summary>Snapshots out of the store.</summary>
internal sealed partial class MachineHost
{
    private readonly Queue<object> _waiting = new();

    // The batch whose last command threw, while the state that it is rolled back to is read.
    private Batch? _interrupted;

    private void Begin(RestoreSnapshot request)
    {
        AbandonTaking("A snapshot is being installed.");
        ForgetApplies();
        _interrupted = null;
        _rollback?.Reset();
        if (request.Snapshot.Length > 0)
        {
            BeginReading(request.Snapshot, request.Store, isRollback: false);
            return;
        }

        // A group's founding: the state is what the constructor made, wherever the log begins.
        var founding = request.Snapshot;
        _versions.Restore(1);
        _entries.Reset(new Position(founding.Id, founding.ClusterTimeTicks, 0), founding.Configuration.Sessions);
        BeginRollbackLog(_versions.Present?.BeginAnew(founding.Id.Index));
        AwaitBackup(founding);
        AnswerRestored();
    }

    /// <summary>Applies that wait are covered by the snapshot that comes now; queries and digests are as good behind it.</summary>
    private void ForgetApplies()
    {
        for (var count = _waiting.Count; count > 0; count--)
        {
            var message = _waiting.Dequeue();
            if (message is TakeSnapshot take)
                Abandon(take.Store, take.Snapshot.Id, "A snapshot is being installed.");
            else if (message is not ApplyEntries)
                _waiting.Enqueue(message);
        }
    }

    private void BeginReading(SnapshotMeta snapshot, IActorRef store, bool isRollback)
    {
        var restorer = new SnapshotRestorer(snapshot, store, _versions, _settings) { IsRollback = isRollback };
        _mode = new MachineMode.Restoring(restorer);
        store.Tell(restorer.Request, _self);
    }

    private void Take(SnapshotRead read)
    {
        if (_mode is not MachineMode.Restoring { Restorer: var restorer } || !restorer.IsExpected(read))
            return;
        try
        {
            if (!restorer.Take(read))
            {
                restorer.Store.Tell(restorer.Request, _self);
                return;
            }
        }
        catch (UnreadablePartException unreadable)
        {
            throw new InvalidDataException($"The {restorer.Snapshot} can't be restored: {unreadable.Message} {UnreadablePartException.OnceItIsStored}", unreadable);
        }
        catch (Exception thrown) when (thrown is not UnknownVersionException)
        {
            // The state is half the old one and half the new one by now: nothing can be done with it.
            throw new InvalidDataException($"The {restorer.Snapshot} can't be restored: {thrown.Message}", thrown);
        }

        _mode = new MachineMode.Running();
        if (restorer.IsRollback)
        {
            RunAgain();
            RunWaiting();
            return;
        }

        _entries.Restore(restorer.Header.Position, restorer.Sessions, restorer.Header.Chain, restorer.Agenda);
        _lost = restorer.Header.Lost;
        BeginRollbackLog(restorer.Checkpoint);
        if (restorer.Checkpoint is null)
        {
            _rollback?.FoundLarge();
            _rollback?.Advance(restorer.Snapshot, restorer.Store);
        }

        AnswerRestored();
    }

    private void Refuse(SnapshotUnreadable unreadable)
    {
        if (_mode is not MachineMode.Restoring { Restorer: var restorer } || restorer.Snapshot.Id != unreadable.Id)
            return;

        // What a rollback misses may be only out of date: the next life reads what it can't do without.
        throw unreadable.Failure.IsDamage && !restorer.IsRollback
            ? new CorruptSnapshotException(unreadable.Failure.Reason)
            : new InvalidDataException($"The {restorer.Snapshot} can't be read: {unreadable.Failure.Reason}");
    }

    private void AnswerRestored()
    {
        TellVersion();
        var at = _entries.Position.At.Index;
        _replica.Tell(new EntriesApplied(at, default, default) { Feed = _entries.Agenda.Feed.TakeNews() }, _self);
        RunWaiting();
    }

    /// <summary>The state is whole again: the batch that was interrupted goes on, then what came meanwhile, in order.</summary>
    private void RunWaiting()
    {
        if (_interrupted is { } batch)
        {
            _interrupted = null;
            Continue(batch);
        }

        while (_mode is not MachineMode.Restoring && _waiting.TryDequeue(out var message))
            Handle(message);
    }
}
