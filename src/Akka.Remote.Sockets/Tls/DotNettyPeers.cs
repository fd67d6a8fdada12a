using System.Reflection;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Configuration;

namespace Akka.Remote.Sockets.Tls;

/// <summary>
/// Restricts DotNetty's peers to the authority of the node's certificate. DotNetty accepts every authority that the machine trusts, and
/// takes a validator only from a setup in code, so the validator is put into its settings by reflection.
/// </summary>
internal sealed class DotNettyPeers(PeerAuthorities authorities) : IExtension
{
    private const BindingFlags Any = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    // The certificate of each restricted transport. It is complete when Akka.Remote has started.
    private readonly List<Func<X509Certificate2>> _certificates = [];

    public static DotNettyPeers Of(ActorSystem system) => system.WithExtension<DotNettyPeers, Provider>();

    /// <summary>Sets the validator of a transport that does not listen yet, if it is DotNetty and admits peers by authority.</summary>
    public void Restrict(Transport.Transport transport)
    {
        var settings = ValueOf(transport, "Settings");
        var ssl = ValueOf(settings, "Ssl");
        var admitsByAuthority = ValueOf(settings, "EnableSsl") is true
            && ValueOf(ssl, "RequireMutualAuthentication") is true
            && ValueOf(ssl, "SuppressValidation") is false;
        if (!admitsByAuthority || ssl!.GetType().GetField("CustomValidator", Any) is not { } field || field.GetValue(ssl) is not null)
            return;

        // DotNetty sends no intermediate authorities, so they are on each machine.
        field.SetValue(ssl, PeerValidation.OfOwnAuthority(Current, issuers: null, ValueOf(ssl, "ValidateCertificateHostname") is true));
        _certificates.Add(Current);
        authorities.Add(Current, issuers: null, named: null);

        X509Certificate2 Current() => (X509Certificate2)ValueOf(ssl, "Certificate")!;
    }

    /// <summary>Throws unless a number of started transports are restricted, each to a private authority.</summary>
    public void Require(int transports)
    {
        if (_certificates.Count < transports)
        {
            throw new ConfigurationException(
                "DotNetty would accept peers from every authority that this machine trusts. List check-address of SmrDefaults.Config first "
                + "in applied-adapters, select the socket transport, or pass a validator in a DotNettySslSetup.");
        }

        foreach (var current in _certificates)
            PeerValidation.RefusePublicAuthority(current(), issuers: null, authorities: null);
    }

    private static object? ValueOf(object? owner, string name) =>
        owner?.GetType().GetField(name, Any)?.GetValue(owner) ?? owner?.GetType().GetProperty(name, Any)?.GetValue(owner);

    private sealed class Provider : ExtensionIdProvider<DotNettyPeers>
    {
        public override DotNettyPeers CreateExtension(ExtendedActorSystem system) => new(PeerAuthorities.Of(system));
    }
}
