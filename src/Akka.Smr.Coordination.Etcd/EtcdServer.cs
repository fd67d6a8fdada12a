using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Coordination.Etcd.Members;
using Akka.Smr.Coordination.Etcd.Server;

namespace Akka.Smr.Coordination.Etcd;

/// <summary>
/// Serves etcd's clients, <c>etcdctl</c> among them, on this node: its keys are those of <see cref="Coordination.Keys"/>, its leases are sessions. Where and
/// for whom says <c>akka.smr.coordination.etcd</c>. It stops when the node leaves.
/// </summary>
public sealed class EtcdServer : IExtension
{
    internal EtcdServer(ExtendedActorSystem system)
    {
        var listener = Listener.Start(system);
        Address = listener.Address;
        ClientUrlAdvertiser.PutUp(system, Address);
        CoordinatedShutdown.Get(system).AddTask(CoordinatedShutdown.PhaseServiceUnbind, "smr-etcd-stop", listener.Stop);

        // An actor system may end without a coordinated shutdown.
        _ = system.WhenTerminated.ContinueWith(_ => listener.Stop(), CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);
    }

    /// <summary>Where it listens, as <c>etcdctl --endpoints</c> takes it.</summary>
    public Uri Address { get; }

    /// <summary>The server of an actor system. The first call starts it.</summary>
    /// <param name="system">The actor system.</param>
    /// <exception cref="ConfigurationException">The settings make no sense, or would let anybody in; the message names the key.</exception>
    public static EtcdServer Get(ActorSystem system) => system.WithExtension<EtcdServer, EtcdServerProvider>();
}
