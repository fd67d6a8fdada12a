using System.Net;
using Akka.Configuration;

namespace Akka.Shared.Listeners;

/// <summary>Resolves the server's listen address and checks that it is safe.</summary>
internal static class ListenEndpoint
{
    /// <summary>
    /// Returns the address to listen on. Throws <see cref="ConfigurationException"/> if other machines can reach it, unless both TLS and
    /// client authentication are configured, or the user has waived them.
    /// </summary>
    public static IPAddress AddressOf(IListenerSettings settings)
    {
        if (settings.Hostname.Equals("localhost", StringComparison.OrdinalIgnoreCase))
            return IPAddress.Loopback;
        if (!IPAddress.TryParse(settings.Hostname, out var address))
            throw Refuse(settings, "it must be an IP address of this node, or localhost.");
        if (IPAddress.IsLoopback(address) || settings.AllowsUnauthenticated)
            return address;
        if (!settings.Tls.IsOn)
            throw Refuse(
                settings, $"other machines can reach this address, so {settings.SectionPath}.tls.certificate must name a certificate.");
        if (!settings.Tls.RequiresClientCertificate && settings.Users.Count == 0)
            throw Refuse(
                settings,
                $"other machines can reach this address, so {settings.SectionPath}.users or {settings.SectionPath}.tls.client-authorities "
                + "must be set to authenticate clients.");
        return address;
    }

    private static ConfigurationException Refuse(IListenerSettings settings, string rule) =>
        new($"{settings.SectionPath}.hostname = \"{settings.Hostname}\": {rule}");
}
