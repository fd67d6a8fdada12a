using Akka.Actor;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines.Snapshots;
using Akka.Smr.Storage.Snapshots;

namespace Akka.Smr.StateMachines.Hosting;

/// <summary>Loads the snapshot of a backup and runs its entries, without a store.</summary>
internal sealed class BackupRunner(MachineContext context, StateRollback rollback, TableCheckpoints tables)
{
    public void LoadSnapshot(Backup backup)
    {
        var snapshot = backup.Header.Snapshot;
        if (snapshot.Length == 0)
        {
            context.Versions.Restore(1);
            context.Versions.Current.ResetToInitial(snapshot.Id.Index);
            context.Entries.Reset(new Position(snapshot.Id, snapshot.ClusterTimeTicks, 0), snapshot.Configuration.Sessions);
            return;
        }

        if (TableMarker.Is(snapshot) && backup.File is { } file)
        {
            tables.LoadBackupTables(file);
            return;
        }

        var restorer = new SnapshotRestorer(snapshot, ActorRefs.Nobody, context.Versions, context.Settings);
        restorer.Apply(new SnapshotRead(snapshot.Id, 0, backup.State, IsLast: true));
        context.Adopt(restorer);
    }

    public void Run(Entry old)
    {
        context.Entries.Run(old);
        if (old.Kind == EntryKind.MachineVersion)
            rollback.Begin(rollback.TakeBase(old.Index));
        rollback.TrySettle(old);
    }
}
