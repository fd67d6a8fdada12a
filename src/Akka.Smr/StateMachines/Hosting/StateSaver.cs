using Akka.Actor;
using Akka.Event;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.StateMachines.Snapshots;
using Akka.Smr.Storage.Tables;
using Akka.Smr.Values.Code;

namespace Akka.Smr.StateMachines.Hosting;

/// <summary>Writes snapshots to the store, one at a time and piece by piece.</summary>
internal sealed class StateSaver(MachineContext context, StateRollback rollback, TableCheckpoints tables)
{
    public const string UntrustedState =
        "The state machine's code threw while restoring its state. Until that is fixed, no snapshot is taken and nothing replaces the log.";

    // A view that is not known to be stable is serialized at once, up to this size.
    private const int MaxPiecesAhead = 16;

    private SnapshotTaker? _taker;
    private bool _hasWarned;

    // True once a proof has failed too late to hash the parts instead.
    private bool _mustHash;

    // True once a snapshot has failed while commands could change its parts, or its parts could not be hashed.
    private bool _mustPause;

    public void Take(TakeSnapshot request)
    {
        AbandonTaking("Another snapshot was requested.");
        if (tables.AreInUse)
        {
            tables.TakeMarker(request);
            return;
        }

        if (request.Snapshot.Id != context.Entries.Position.At)
        {
            context.Abandon(request.Store, request.Snapshot.Id, $"The state has already advanced to {context.Entries.Position.At}.");
            return;
        }

        if (context.Mode is MachineMode.AwaitingBackup)
        {
            context.Abandon(request.Store, request.Snapshot.Id, "The group is being restored from a backup.");
            return;
        }

        if (!context.TrustsCheckpoints)
        {
            context.Abandon(request.Store, request.Snapshot.Id, UntrustedState);
            return;
        }

        try
        {
            // A piece has fewer objects than bytes, so one step for each piece keeps the proof ahead of the serializer.
            var proof = _mustHash ? null : new StableView(visitsPerStep: context.Settings.SnapshotChunkBytes);
            _taker = new SnapshotTaker(request, context.Entries, context.Versions, context.Settings, proof);
        }
        catch (Exception thrown)
        {
            OnTakingFailed(request.Store, request.Snapshot.Id, thrown);
            return;
        }

        context.Entries.Growth.OnSaving();
        ContinueTaking(request.Snapshot.Id);
    }

    /// <summary>Called before a batch. Returns true if it must wait, because it could change the snapshot in progress.</summary>
    public bool TryPause()
    {
        if (_taker is { } taker)
        {
            taker.HaveCommandsRun = true;
            context.Entries.Growth.OnSerialized(taker.StateSize);
        }

        if (TryFinishReading())
            return false;
        context.Mode = new MachineMode.AwaitingSnapshot();
        WarnOfDelay(
            "its snapshots are written, because an earlier one failed while commands ran, or because a serializer's output differs on "
            + "every call");
        return true;
    }

    /// <summary>Called after the store has answered. Returns true if that ends a pause.</summary>
    public bool TryResume()
    {
        if (context.Mode is not MachineMode.AwaitingSnapshot || !TryFinishReading())
            return false;
        context.Mode = new MachineMode.Running();
        return true;
    }

    /// <summary>Called when the store has accepted a piece and verified that its parts can be deserialized.</summary>
    public void OnAppended(EntryId id)
    {
        if (_taker is { IsComplete: true } taker && taker.Id == id && taker.Checkpoint is { } checkpoint)
            rollback.Advance(checkpoint);
        else
            ContinueTaking(id);
    }

    /// <summary>
    /// Called when this replica's own snapshot is durable. It becomes the rollback base of a state too large for a checkpoint.
    /// </summary>
    public void OnStored(SnapshotMeta snapshot)
    {
        if (_taker is not { IsComplete: true } taker || taker.Id != snapshot.Id)
            return;
        ReleaseTaker(snapshot.Id);
        context.Entries.Growth.OnSaved(taker.StateSize);
        if (!rollback.IsEnabled || taker.Checkpoint is not null)
            return;
        rollback.Advance(snapshot, taker.Store);

        // A rollback in progress is reading the older snapshot, but the commands to replay on it were just discarded. Restart it.
        if (context.Mode is MachineMode.Restoring { Restorer.IsRollback: true })
            context.BeginReading(snapshot, taker.Store, isRollback: true);
    }

    public void AbandonTaking(string reason)
    {
        tables.AbandonMarker(reason);
        if (_taker is { IsComplete: false } taker)
            context.Abandon(taker.Store, taker.Id, reason);
        if (_taker is not null)
            ReleaseTaker(_taker.Id);
    }

    public void ReleaseTaker(EntryId id)
    {
        if (_taker is not { } taker || taker.Id != id)
            return;
        _taker = null;
        taker.Release();
    }

    /// <summary>Serializes a small live view, or hashes a large one. Returns false if commands must wait for the rest of it.</summary>
    private bool TryFinishReading()
    {
        if (_taker is not { ReadsLiveState: true } taker)
            return true;
        try
        {
            taker.CutAhead(TableMemory.Of(context.Actor.System).Scaled(MaxPiecesAhead));
            if (taker.ReadsLiveState && !_mustPause)
                Hash(taker);
            return !taker.ReadsLiveState;
        }
        catch (Exception thrown)
        {
            _mustPause |= taker.DetectsChanges;
            ReleaseTaker(taker.Id);
            OnTakingFailed(taker.Store, taker.Id, thrown);
            return true;
        }
    }

    private void Hash(SnapshotTaker taker)
    {
        _mustPause = !taker.TryDetectChanges();
        if (!_mustPause)
            WarnOfDelay("the parts of each snapshot are hashed, because a command might change them or what their serializer reads");
    }

    private void WarnOfDelay(string activity)
    {
        if (!_hasWarned)
            context.Log.Warning(
                "Group {0}: requests wait while {1}. Return copies or immutable objects from Snapshot. If it does, and their serializer "
                + "reads no state, pass isStable: true.",
                context.Settings.Name, activity);
        _hasWarned = true;
    }

    private void ContinueTaking(EntryId id)
    {
        if (_taker is not { IsComplete: false } taker || taker.Id != id)
            return;
        try
        {
            taker.Store.Tell(taker.Next() with { IsAwaited = context.Mode is MachineMode.AwaitingSnapshot }, context.Self);
        }
        catch (Exception thrown)
        {
            _mustPause |= taker.DetectsChanges;
            _mustHash |= taker.IsRefuted;
            ReleaseTaker(id);
            OnTakingFailed(taker.Store, id, thrown);
        }
    }

    /// <summary>Abandons this snapshot. The state itself is unaffected.</summary>
    private void OnTakingFailed(IActorRef store, EntryId id, Exception thrown)
    {
        context.Log.Error(thrown, "The state machine of group {0} could not take its snapshot {1}", context.Settings.Name, id);
        context.Abandon(store, id, thrown.Message);
    }
}
