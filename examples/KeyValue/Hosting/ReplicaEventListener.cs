using Akka.Actor;
using Akka.Smr;
using Akka.Smr.Observability;

namespace KeyValue.Hosting;

/// <summary>Prints the events of this node's replica, and shuts down the process after a fatal fault.</summary>
internal sealed class ReplicaEventListener(ShutdownSignal shutdown, Func<string?> findCorruption) : UntypedActor
{
    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case SmrRoleChanged changed:
                Console.WriteLine($"{changed.Role} in term {changed.Term}, leader {changed.Leader ?? "unknown"}");
                break;
            case SmrReplicaFaulted { Kind: ReplicaFault.StorageDamaged } fault:
                // A replica repairs itself only while its process runs. It cannot repair the structure of a database.
                Console.Error.WriteLine($"{fault.Kind}: {fault.Detail}");
                ExitIfDatabaseIsCorrupt();
                StatusOf(Context.System).PipeTo(Self, failure: _ => fault);
                break;
            case GroupStatus { FaultKind: ReplicaFault.StorageDamaged, Storage: null or { Repair: null } }:
                shutdown.Request(ExitCode.StorageDamaged, $"This storage is not repaired automatically. {StorageException.Rejoin}");
                break;
            case SmrReplicaFaulted { Kind: ReplicaFault.Quarantined } fault:
                shutdown.Request(ExitCode.Quarantined, $"{fault.Detail} Restart the node.");
                break;
            case SmrReplicaFaulted fault:
                Console.Error.WriteLine($"{fault.Kind}: {fault.Detail}");
                // A corrupt file can also show up as a failed state machine, if the machine cannot read its initial snapshot.
                if (fault.Kind is ReplicaFault.DiskFault or ReplicaFault.MachineFailed)
                    ExitIfDatabaseIsCorrupt();
                break;
            case SmrReplicaRecovered:
                Console.WriteLine("recovered");
                break;
            case SmrDiverged diverged:
                Console.Error.WriteLine($"The state of {diverged.Member} has diverged at index {diverged.Index}.");
                break;
        }
    }

    private static async Task<GroupStatus> StatusOf(ActorSystem system) =>
        await Smr.Get(system).Client(NodeConfiguration.Group).Status().ConfigureAwait(false);

    private void ExitIfDatabaseIsCorrupt()
    {
        if (findCorruption() is { } corruption)
            shutdown.Request(ExitCode.StorageDamaged, $"{corruption} {StorageException.Rejoin}");
    }
}
