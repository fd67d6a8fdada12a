using Akka.Actor;
using Akka.Configuration;
using Akka.Shared.Listeners;
using Akka.Smr.Coordination.Etcd.Members;
using Akka.Smr.Coordination.Etcd.Server;

namespace Akka.Smr.Coordination.Etcd;

/// <summary>
/// Serves etcd clients, including <c>etcdctl</c>, on this node. Its keys are those of <see cref="Coordination.Keys"/>, and its leases are
/// sessions. The endpoint and access control are configured in <c>akka.smr.coordination.etcd</c>. It stops when the node leaves.
/// </summary>
public sealed class EtcdServer : IExtension
{
    internal EtcdServer(ExtendedActorSystem system)
    {
        var listener = EtcdWebServer.Start(system);
        Address = listener.Address;
        ClientUrlAdvertiser.Start(system, GroupMembers.Advertiser, Address);
        CoordinatedShutdown.Get(system).AddTask(CoordinatedShutdown.PhaseServiceUnbind, "smr-etcd-stop", listener.Stop);

        // An actor system may terminate without a coordinated shutdown.
        _ = system.WhenTerminated.ContinueWith(
            _ => listener.Stop(), CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);
    }

    /// <summary>The address that the server listens on, in the format of <c>etcdctl --endpoints</c>.</summary>
    public Uri Address { get; }

    /// <summary>Returns the server of an actor system. The first call starts it.</summary>
    /// <param name="system">The actor system.</param>
    /// <exception cref="ConfigurationException">
    /// A setting is invalid, or would allow unprotected remote access. The message names the key.
    /// </exception>
    public static EtcdServer Get(ActorSystem system) => system.WithExtension<EtcdServer, EtcdServerProvider>();
}
