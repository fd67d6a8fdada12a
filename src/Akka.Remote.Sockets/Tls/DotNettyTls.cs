using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote.Sockets.Settings;
using Akka.Shared;

namespace Akka.Remote.Sockets.Tls;

/// <summary>Checks and monitors the TLS settings of a node that uses DotNetty, which reports nothing about its certificate.</summary>
internal static class DotNettyTls
{
    /// <summary>Publishes the expiry until the system terminates. Throws for authorities, which DotNetty would ignore.</summary>
    public static void Monitor(ExtendedActorSystem system)
    {
        foreach (var tcp in Sections(system))
        {
            if (TrustedAuthorities.AreSet(tcp))
                throw tcp.Invalid(TrustedAuthorities.Key, "has no effect with DotNetty. Select the socket transport, or remove it.");
            if (tcp.Switch("enable-ssl"))
                Publish(system, tcp);
        }
    }

    /// <summary>Throws if DotNetty admits the peers of other authorities than the node's own.</summary>
    public static void CheckPeers(ExtendedActorSystem system) => DotNettyPeers.Of(system)
        .Require(Sections(system).Count(tcp => tcp.Switch("enable-ssl") && TlsSettings.AdmitsByAuthority(system, tcp)));

    private static IEnumerable<SettingsReader> Sections(ExtendedActorSystem system) => system.Provider is not IRemoteActorRefProvider
        ? []
        : system.Settings.Config.GetStringList("akka.remote.enabled-transports", [])
            .Select(section => new SettingsReader(system.Settings.Config.GetConfig(section), section))
            .Where(static tcp => tcp.Text("transport-class").StartsWith("Akka.Remote.Transport.DotNetty.", StringComparison.Ordinal));

    private static void Publish(ActorSystem system, SettingsReader tcp)
    {
        try
        {
            var (setup, issuers) = TlsSettings.Read(system, tcp);

            // Like DotNetty, this reads a single file once. It also starts the first search of a folder, which throws until it is done.
            _ = CertificateExpiry.Remaining(Expiry);
            system.RegisterOnTermination(CertificateExpiry.Publish("remoting", Expiry).Dispose);

            DateTimeOffset Expiry()
            {
                var certificate = setup.Certificate;
                return CertificateExpiry.Of(certificate, issuers?.StoredWith(certificate) ?? [], trusted: []);
            }
        }
        catch (ConfigurationException unreadable)
        {
            // DotNetty already has the certificate, so the node works.
            system.Log.Warning("The expiry of the TLS certificate is not monitored. {0}", unreadable.Message);
        }
    }
}
