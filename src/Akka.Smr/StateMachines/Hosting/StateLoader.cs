using Akka.Smr.Protocol.Records;
using Akka.Smr.StateMachines.Hosting.Earlier;
using Akka.Smr.StateMachines.Keys;
using Akka.Smr.StateMachines.Snapshots;
using Akka.Smr.Storage.Snapshots;
using Akka.Smr.Storage.Tables;

namespace Akka.Smr.StateMachines.Hosting;

/// <summary>Replaces the state with a stored snapshot. Each step returns true if it has completed the state.</summary>
internal sealed class StateLoader(
    MachineContext context, StateRollback rollback, TableCheckpoints tables, LoggedRestore restore, ProgressReporter reporter)
{
    public bool Begin(RestoreSnapshot request)
    {
        rollback.Reset();
        tables.Reset();

        // The heap may have no room for both the old and the new keys.
        context.Entries.Keys = new GroupKeys(context.Versions);
        if (TableMarker.Is(request.Snapshot))
        {
            tables.BeginOpening(request.Snapshot);
            return false;
        }

        if (request.Snapshot.Length > 0)
        {
            context.BeginReading(request.Snapshot, request.Store, isRollback: false);
            return false;
        }

        // The empty snapshot of a new group: start from the constructor's state, at whatever index the log begins.
        var initialSnapshot = request.Snapshot;
        context.Versions.Restore(1);
        context.Entries.Reset(
            new Position(initialSnapshot.Id, initialSnapshot.ClusterTimeTicks, 0), initialSnapshot.Configuration.Sessions);
        rollback.Begin(context.Versions.CurrentOrNull?.ResetToInitial(initialSnapshot.Id.Index));
        restore.AwaitBackup(initialSnapshot);
        reporter.ReportRestored(initialSnapshot.Id.Index);
        return true;
    }

    public bool OnRead(SnapshotRead read)
    {
        if (context.Mode is not MachineMode.Restoring { Restorer: var restorer } || !restorer.IsExpected(read))
            return false;
        var isComplete = restorer.ApplyOrExplain(read);
        if (isComplete)
            OnRestored(restorer);
        else
            restorer.Store.Tell(restorer.Request, context.Self);
        return isComplete;
    }

    public bool OnTablesOpened(TablesOpened opened)
    {
        if (context.Mode is not MachineMode.OpeningTables { Marker: var marker } || !tables.TryLoad(marker, opened))
            return false;
        context.Mode = new MachineMode.Running();
        reporter.ReportRestored(marker.Id.Index);
        return true;
    }

    public bool OnPastCheckpoint(PastCheckpoint past)
    {
        if (context.Mode is not MachineMode.OpeningTables { Marker: var marker })
            return false;
        tables.Load(marker, past);
        context.Mode = new MachineMode.Running();
        reporter.ReportRestored(marker.Id.Index);
        return true;
    }

    public void OnUnreadable(SnapshotUnreadable unreadable)
    {
        if (context.Mode is not MachineMode.Restoring { Restorer: var restorer } || restorer.Snapshot.Id != unreadable.Id)
            return;

        // A snapshot that a rollback cannot find may only be outdated. The next incarnation reads the snapshot that it really needs.
        throw unreadable.Failure.IsCorrupt && !restorer.IsRollback
            ? new CorruptSnapshotException(unreadable.Failure.Reason)
            : new InvalidDataException($"The {restorer.Snapshot} can't be read: {unreadable.Failure.Reason}");
    }

    private void OnRestored(SnapshotRestorer restorer)
    {
        context.Mode = new MachineMode.Running();
        if (restorer.IsRollback)
        {
            rollback.ReplaySinceBase();
            return;
        }

        context.Adopt(restorer);
        rollback.Begin(restorer.Checkpoint);
        reporter.IsSnapshotOutdated = restorer.OmitsMembers;
        if (restorer.Checkpoint is null)
            rollback.Advance(restorer.Snapshot, restorer.Store);
        reporter.ReportRestored(restorer.Snapshot.Id.Index);
    }
}
