using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;

namespace Akka.Smr.Hosting.Health;

/// <summary>How single replicas are, asked without their group's ref, which would ask others too.</summary>
internal static class Replicas
{
    /// <summary>Shorter than the second that Kubernetes gives a probe by default.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(400);

    /// <summary>The status of the replica on a node; null if it does not answer soon.</summary>
    public static async Task<GroupStatus?> Ask(ActorSystem system, string group, Address node, CancellationToken cancellationToken)
    {
        try
        {
            var report = await system.ActorSelection(GroupPaths.ReplicaAt(node, group)).Ask<StatusReport>(GetStatus.Instance, Patience, cancellationToken).ConfigureAwait(false);
            return report.Status;
        }
        catch (AskTimeoutException)
        {
            return null;
        }
    }

    /// <summary>The address of this node.</summary>
    public static Address OwnAddress(this ActorSystem system) => ((ExtendedActorSystem)system).Provider.DefaultAddress;
}
