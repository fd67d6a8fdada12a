using System.Collections.Concurrent;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Shared;

namespace Akka.Remote.Sockets.Tls;

/// <summary>Lets the node's other ports check that their clients' certificates do not admit a peer. Thread-safe.</summary>
internal sealed class PeerAuthorities : IExtension
{
    private readonly ConcurrentBag<Func<X509Certificate2Collection, bool>> _transports = [];

    public static PeerAuthorities Of(ActorSystem system) => system.WithExtension<PeerAuthorities, Provider>();

    /// <summary>Records a transport that admits peers by authority: by the named ones, or else by the root of its certificate.</summary>
    public void Add(Func<X509Certificate2> current, IssuerFiles? issuers, TrustedAuthorities? named) => _transports.Add(others =>
    {
        var own = current();
        return named is null
            ? Authorities.LeadsTo(others, own, issuers?.StoredWith(own) ?? [])
            : Authorities.Overlap(others, named.Current());
    });

    /// <summary>Returns true if a certificate from one of these authorities admits a peer.</summary>
    public bool Include(X509Certificate2Collection others) => _transports.Any(admits => admits(others));

    private sealed class Provider : ExtensionIdProvider<PeerAuthorities>
    {
        public override PeerAuthorities CreateExtension(ExtendedActorSystem system) => new();
    }
}
