using Akka.Smr.Model;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;
using Akka.Smr.Storage.Snapshots;

namespace Akka.Smr.Replicas.Incarnations;

/// <summary>Distributes the state machine's reports that concern several components. The order of the calls matters.</summary>
internal sealed class MachineReports(ReplicaIncarnation incarnation, ReplicaComponents components) : ReplicaComponent
{
    private readonly ReplicaContext _host = incarnation.Host;

    // The end of the last block that the state machine was given.
    private LogIndex _sharedUpTo;

    public override void Register(ComponentRoutes routes)
    {
        routes.From<MachineStarted>(components.Machine, OnMachineStarted);
        routes.From<MachineFailed>(components.Machine, OnMachineFailed);
        routes.From<StateMeasured>(components.Machine, components.Memory.OnMeasured);
        routes.From<SerializationLossFound>(components.Machine, found => _host.Health.ReportLoss(found.Report));
    }

    public void OnEntriesApplied(EntriesApplied applied)
    {
        components.Requests.OnApplied(applied);
        components.Memory.OnApplied(applied);
        _host.FaultsInARow = 0;
        components.ReceiptWriter.Record(applied);
        components.Writer.RecordCommitLater();
        incarnation.Step(Input.Applied(applied.UpTo));
        if (applied.ScheduledWork is { } update && !incarnation.HasEnded)
            components.ScheduledWork.OnUpdate(update);
        if (!incarnation.HasEnded)
            OnResults(applied);
        components.Follower.Report();
        components.External?.OnApplied(applied);
        SharePackedEntries();
    }

    private void SharePackedEntries()
    {
        while (!incarnation.HasEnded && incarnation.Core.PackedAfter(_sharedUpTo) is { } block)
        {
            components.Machine.Tell(new EntriesPacked(block), _host.Me);
            _sharedUpTo = block.Last;
        }
    }

    /// <summary>Handles the results of entries that the core already knows to be applied.</summary>
    private void OnResults(EntriesApplied applied)
    {
        // The snapshot stands for the entries that showed what all members can read.
        if (applied is { IsRestored: true, FeatureLevel: > 0 })
            incarnation.Step(Input.VersionUsed(applied.FeatureLevel));

        components.Confirmations.OnApplied(applied);
        components.Divergence.OnApplied(applied);
        components.Platform.OnConfirmed(applied.Confirmed);
        components.Accepting.OnApplied(applied);
        components.Transfers.Check();
        components.Snapshots.UpdateThreshold();
        if (applied.IsSnapshotOutdated)
            incarnation.Step(Input.OptionalSnapshotWanted());
        components.ReceiptWriter.LogWhenDue();
    }

    private void OnMachineStarted(MachineStarted started)
    {
        var hasChanged = started.Version != components.Versions.ActiveVersion || started.AwaitsBackup
            || started.Forks.LastGap != incarnation.Forks.LastGap;
        components.Describer.Handled = started.Handled;
        components.Requests.Switch.CanDecide = started.CanDecide;
        components.External?.Machine = started;
        incarnation.Forks = started.Forks;
        components.Restoring.OnMachineStarted(started);
        components.Feed.OnMachineStarted(started);
        components.Tables.OnMachineStarted(started);
        components.Versions.OnVersionReport(started);
        components.Requests.Admission.SetReader(started.Reader);
        if (hasChanged)
            components.Describer.NotifyLocalProxy();
    }

    private void OnMachineFailed(MachineFailed failed)
    {
        if (components.Accepting.OnMachineFailed(failed))
            return;
        switch (failed.Cause)
        {
            case ResultMismatchException:
                components.Divergence.OnMismatch(failed);
                break;
            case TableFileException unreadable:
                components.Tables.Fail(unreadable.Message, unreadable.IsCorrupt);
                break;
            case CorruptSnapshotException corruption:
                _host.IsRepairable = true;
                incarnation.End(ReplicaFault.StorageDamaged, corruption.Message);
                break;
            case UnknownVersionException unknown:
                // The log determines the version. Continuing would apply commands differently from the other replicas.
                incarnation.End(ReplicaFault.MachineFailed,
                    $"This node can't run the state machine of its group: {unknown.Message} Install a version that can, and start the node "
                    + $"again: nothing is lost.", isPermanent: true);
                break;
            case UnknownCommandException unknown:
                // Skipping the command would yield wrong replies, and a new incarnation of the same version would stop at the same entry.
                incarnation.End(
                    ReplicaFault.MachineFailed,
                    $"Entry {failed.At} of the log holds a command that this version of the state machine can't run: {unknown.Message} "
                    + $"Install a version that knows it, and start the node again: nothing is lost. "
                    + $"A type or its handler may be removed only once every member has a snapshot that covers its last use.",
                    isPermanent: true);
                break;
            default:
                _host.TrustsCheckpoints &= !failed.IsCausedByCheckpoint;
                incarnation.End(ReplicaFault.MachineFailed, $"The state machine failed at entry {failed.At}: {failed.Cause.Message}");
                break;
        }
    }
}
