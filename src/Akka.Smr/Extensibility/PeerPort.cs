using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Remote.Sockets.Tls;
using Akka.Smr.Runtime;

namespace Akka.Smr.Extensibility;

/// <summary>The node's Akka.Remote port, on which a peer can do anything.</summary>
[ExtensionApi]
internal static class PeerPort
{
    /// <inheritdoc cref="PeerAuthorities.Include" />
    public static bool Trusts(ActorSystem system, X509Certificate2Collection authorities) =>
        PeerAuthorities.Of(system).Include(authorities);
}
