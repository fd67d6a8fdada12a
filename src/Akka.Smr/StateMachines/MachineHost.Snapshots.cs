using Akka.Actor;
using Akka.Event;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.StateMachines.Snapshots;
using Akka.Smr.Storage.Snapshots;

namespace Akka.Smr.StateMachines;

/// <summary>Writes snapshots to the store.</summary>
internal sealed partial class MachineHost
{
    private SnapshotTaker? _taker;
    private bool _isSnapshotOutdated;

    /// <summary>
    /// Returns true once if the restored snapshot has an earlier format. A default that is added later does not apply to that format, so
    /// no member may keep it longer than the others. A receipt or a strict entry shows that the group cannot return to version 1.0.0.
    /// </summary>
    private bool TakeOutdatedSnapshot()
    {
        var isDue = _isSnapshotOutdated && (_entries.Results.ExpectsReceipts || _entries.HasStrictEntries);
        _isSnapshotOutdated &= !isDue;
        return isDue;
    }

    private void OnTakeSnapshot(TakeSnapshot request)
    {
        AbandonTaking("Another snapshot was requested.");
        if (UsesTables)
        {
            TakeMarker(request);
            return;
        }

        if (request.Snapshot.Id != _entries.Position.At)
        {
            Abandon(request.Store, request.Snapshot.Id, $"The state has already advanced to {_entries.Position.At}.");
            return;
        }

        if (_mode is MachineMode.AwaitingBackup)
        {
            Abandon(request.Store, request.Snapshot.Id, "The group is being restored from a backup.");
            return;
        }

        if (!_trustsCheckpoints)
        {
            Abandon(
                request.Store, request.Snapshot.Id,
                "The state machine's code threw while restoring its state. "
                + "Until that is fixed, no snapshot is taken and nothing replaces the log.");
            return;
        }

        try
        {
            _taker = new SnapshotTaker(request, _entries, _versions, _settings);
        }
        catch (Exception thrown)
        {
            OnTakingFailed(request.Store, request.Snapshot.Id, thrown);
            return;
        }

        ContinueTaking(request.Snapshot.Id);
    }

    private void ContinueTaking(EntryId id)
    {
        if (_taker is not { IsComplete: false } taker || taker.Id != id)
            return;
        try
        {
            taker.Store.Tell(taker.Next(), _self);
        }
        catch (Exception thrown)
        {
            ReleaseTaker(id);
            OnTakingFailed(taker.Store, id, thrown);
        }
    }

    /// <summary>Called when the store has accepted a piece and verified that its parts can be deserialized.</summary>
    private void OnSnapshotAppended(EntryId id)
    {
        if (_taker is { IsComplete: true } taker && taker.Id == id && taker.Checkpoint is { } checkpoint)
            _rollback?.Advance(checkpoint);
        else
            ContinueTaking(id);
    }

    /// <summary>Abandons this snapshot. The state itself is unaffected.</summary>
    private void OnTakingFailed(IActorRef store, EntryId id, Exception thrown)
    {
        _log.Error(thrown, "The state machine of group {0} could not take its snapshot {1}", _settings.Name, id);
        Abandon(store, id, thrown.Message);
    }

    private void Abandon(IActorRef store, EntryId id, string reason) => store.Tell(new AbandonSnapshot(id, reason), _self);

    private void AbandonTaking(string reason)
    {
        AbandonMarker(reason);
        if (_taker is { IsComplete: false } taker)
            Abandon(taker.Store, taker.Id, reason);
        if (_taker is not null)
            ReleaseTaker(_taker.Id);
    }

    private void ReleaseTaker(EntryId id)
    {
        if (_taker is not { } taker || taker.Id != id)
            return;
        _taker = null;
        taker.Release();
    }

    /// <summary>
    /// Called when this replica's own snapshot is durable. It becomes the rollback base of a state too large for a checkpoint.
    /// </summary>
    private void OnSnapshotStored(SnapshotMeta snapshot)
    {
        if (_taker is not { IsComplete: true } taker || taker.Id != snapshot.Id)
            return;
        ReleaseTaker(snapshot.Id);
        if (_rollback is null || taker.Checkpoint is not null)
            return;
        _rollback.MarkLarge();
        _rollback.Advance(snapshot, taker.Store);

        // A rollback in progress is reading the older snapshot, but the commands to replay on it were just discarded. Restart it.
        if (_mode is MachineMode.Restoring { Restorer.IsRollback: true })
            BeginReading(snapshot, taker.Store, isRollback: true);
    }
}
