using Akka.Actor;

namespace Akka.Smr.Coordination.Etcd;

/// <summary>
/// The extension id. <c>akka.extensions = ["Akka.Smr.Coordination.Etcd.EtcdServerProvider, Akka.Smr.Coordination.Etcd"]</c> starts the
/// server with the actor system.
/// </summary>
public sealed class EtcdServerProvider : ExtensionIdProvider<EtcdServer>
{
    /// <inheritdoc />
    public override EtcdServer CreateExtension(ExtendedActorSystem system) => new(system);
}
