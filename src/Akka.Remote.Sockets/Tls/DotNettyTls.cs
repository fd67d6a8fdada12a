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
        if (system.Provider is not IRemoteActorRefProvider)
            return;
        var config = system.Settings.Config;
        foreach (var section in config.GetStringList("akka.remote.enabled-transports", []))
        {
            var tcp = new SettingsReader(config.GetConfig(section), section);
            if (!tcp.Text("transport-class").StartsWith("Akka.Remote.Transport.DotNetty.", StringComparison.Ordinal))
                continue;
            if (TrustedAuthorities.AreSet(tcp))
                throw tcp.Invalid(TrustedAuthorities.Key, "has no effect with DotNetty. Select the socket transport, or remove it.");
            if (tcp.Switch("enable-ssl"))
                Publish(system, tcp);
        }
    }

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
