using Akka.Actor;
using Akka.Smr.Model.Health;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Hosting.Health;

/// <summary>Queries the status of a single replica directly. The group's proxy would also query other replicas.</summary>
internal static class ReplicaStatusProbe
{
    /// <summary>Shorter than the second that Kubernetes gives a probe by default.</summary>
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromMilliseconds(400);

    /// <summary>Returns the status of the replica on a node, as a health check may show it; null if it does not reply in time.</summary>
    public static async Task<GroupStatus?> Ask(ActorSystem system, string group, Address node, CancellationToken cancellationToken)
    {
        try
        {
            var report = await system.ActorSelection(GroupPaths.ReplicaAt(node, group))
                .Ask<StatusReport>(GetStatus.WithLinks, ProbeTimeout, cancellationToken).ConfigureAwait(false);
            return report.Status.WithoutQuotations();
        }
        catch (AskTimeoutException)
        {
            return null;
        }
    }

    /// <summary>The address of this node.</summary>
    public static Address OwnAddress(this ActorSystem system) => ((ExtendedActorSystem)system).Provider.DefaultAddress;
}
