using System.Net;
using Akka.Configuration;

namespace Akka.Smr.Coordination.Etcd.Settings;

/// <summary>Where the server listens, and whether it may.</summary>
internal static class ListenEndpoint
{
    /// <summary>
    /// The address to listen on. Throws <see cref="ConfigurationException"/> if others than this machine's could come in, unless the connection is
    /// encrypted and they have to say who they are.
    /// </summary>
    public static IPAddress AddressOf(EtcdSettings settings)
    {
        if (settings.Hostname.Equals("localhost", StringComparison.OrdinalIgnoreCase))
            return IPAddress.Loopback;
        if (!IPAddress.TryParse(settings.Hostname, out var address))
            throw Refuse(settings, "it must be an IP address of this node, or localhost.");
        if (!IPAddress.IsLoopback(address) && !settings.Tls.IsOn)
            throw Refuse(settings, $"others than this machine can reach that, so that {EtcdSettings.Path}.tls.certificate must name a certificate.");
        if (!IPAddress.IsLoopback(address) && !settings.Tls.AsksClients && settings.Users.Count == 0)
            throw Refuse(settings, $"others than this machine can reach that, so that {EtcdSettings.Path}.users or {EtcdSettings.Path}.tls.client-authorities must say who may come in.");
        return address;
    }

    private static ConfigurationException Refuse(EtcdSettings settings, string rule) => new($"{EtcdSettings.Path}.hostname = \"{settings.Hostname}\": {rule}");
}
