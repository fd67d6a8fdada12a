using System.Security.Cryptography.X509Certificates;
using Akka.Actor;

namespace Akka.Remote.Sockets.Tls;

/// <summary>Lets an audit log learn of the inbound connections whose certificate is missing or not trusted.</summary>
internal sealed class RefusedPeers : IExtension
{
    /// <summary>Receives the peer's certificate and its IP address, on the thread of the handshake.</summary>
    public Action<X509Certificate?, string>? Report { get; set; }

    public static RefusedPeers Of(ActorSystem system) => system.WithExtension<RefusedPeers, Provider>();

    private sealed class Provider : ExtensionIdProvider<RefusedPeers>
    {
        public override RefusedPeers CreateExtension(ExtendedActorSystem system) => new();
    }
}
