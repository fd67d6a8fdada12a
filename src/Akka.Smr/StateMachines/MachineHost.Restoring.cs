using Akka.Actor;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.StateMachines.Keys;
using Akka.Smr.StateMachines.Snapshots;
using Akka.Smr.Storage.Snapshots;

namespace Akka.Smr.StateMachines;

/// <summary>Restores snapshots from the store.</summary>
internal sealed partial class MachineHost
{
    private readonly Queue<object> _waiting = new();

    // The batch whose last command threw. It is suspended while the rollback base is read from the store.
    private Batch? _interrupted;

    private void OnRestoreSnapshot(RestoreSnapshot request)
    {
        AbandonTaking("A snapshot is being installed.");
        DropQueuedEntries();
        _interrupted = null;
        _rollback?.Reset();
        ResetTables();
        if (TableMarker.Is(request.Snapshot))
        {
            BeginOpening(request.Snapshot);
            return;
        }

        if (request.Snapshot.Length > 0)
        {
            BeginReading(request.Snapshot, request.Store, isRollback: false);
            return;
        }

        // The empty snapshot of a new group: start from the constructor's state, at whatever index the log begins.
        var initialSnapshot = request.Snapshot;
        _versions.Restore(1);
        _entries.Reset(new Position(initialSnapshot.Id, initialSnapshot.ClusterTimeTicks, 0), initialSnapshot.Configuration.Sessions);
        BeginRollbackLog(_versions.CurrentOrNull?.ResetToInitial(initialSnapshot.Id.Index));
        AwaitBackup(initialSnapshot);
        ReportRestored(initialSnapshot.Id.Index);
    }

    /// <summary>
    /// Drops queued entries, which the incoming snapshot covers. Queued queries and digest requests are still valid after it.
    /// </summary>
    private void DropQueuedEntries()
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

    private void OnSnapshotRead(SnapshotRead read)
    {
        if (_mode is not MachineMode.Restoring { Restorer: var restorer } || !restorer.IsExpected(read))
            return;
        if (Apply(restorer, read))
            OnSnapshotRestored(restorer);
        else
            restorer.Store.Tell(restorer.Request, _self);
    }

    private static bool Apply(SnapshotRestorer restorer, SnapshotRead read)
    {
        try
        {
            return restorer.Apply(read);
        }
        catch (UnreadablePartException unreadable)
        {
            throw new InvalidDataException(
                $"The {restorer.Snapshot} can't be restored: {unreadable.Message} {UnreadablePartException.RemedyForStoredState}",
                unreadable);
        }
        catch (Exception thrown) when (thrown is not UnknownVersionException)
        {
            // The state is now partly old and partly new, and therefore unusable.
            throw new InvalidDataException($"The {restorer.Snapshot} can't be restored: {thrown.Message}", thrown);
        }
    }

    private void OnSnapshotRestored(SnapshotRestorer restorer)
    {
        _mode = new MachineMode.Running();
        if (restorer.IsRollback)
        {
            ReplaySinceBase();
            RunWaiting();
            return;
        }

        Adopt(restorer);
        BeginRollbackLog(restorer.Checkpoint);
        _isSnapshotOutdated = restorer.OmitsMembers;
        if (restorer.Checkpoint is null)
        {
            _rollback?.MarkLarge();
            _rollback?.Advance(restorer.Snapshot, restorer.Store);
        }

        ReportRestored(restorer.Snapshot.Id.Index);
    }

    private void Adopt(SnapshotRestorer restorer)
    {
        _entries.Restore(restorer.Header.Position, restorer.Sessions, restorer.Header.Chain, restorer.ScheduledWork);
        _entries.Results.Reset(restorer.Header.ExpectsReceipts);
        _entries.Forks = restorer.Header.Forks;
        _entries.Keys = new GroupKeys(_versions, restorer.Keys, restorer.Header.KeysOnDisk);
        _entries.HasStrictEntries = restorer.Header.HasStrictEntries;
    }

    private void OnSnapshotUnreadable(SnapshotUnreadable unreadable)
    {
        if (_mode is not MachineMode.Restoring { Restorer: var restorer } || restorer.Snapshot.Id != unreadable.Id)
            return;

        // A snapshot that a rollback cannot find may only be outdated. The next incarnation reads the snapshot that it really needs.
        throw unreadable.Failure.IsCorrupt && !restorer.IsRollback
            ? new CorruptSnapshotException(unreadable.Failure.Reason)
            : new InvalidDataException($"The {restorer.Snapshot} can't be read: {unreadable.Failure.Reason}");
    }

    private void ReportRestored(LogIndex at)
    {
        ReportVersion();
        var feed = _entries.ScheduledWork.Feed.TakeUpdate();
        var restored = new EntriesApplied(at, default, default) { Feed = feed, Decisions = _entries.DecisionProgress, IsRestored = true };
        _replica.Tell(WithResults(restored) with { Checkpoint = _written is null ? null : _entries.Position }, _self);
        RunWaiting();
    }

    /// <summary>Resumes work once the state is complete again: first the interrupted batch, then the queued messages in order.</summary>
    private void RunWaiting()
    {
        if (_interrupted is { } batch)
        {
            _interrupted = null;
            Continue(batch);
        }

        while (!_mode.QueuesMessages && _waiting.TryDequeue(out var message))
            Handle(message);
    }
}
