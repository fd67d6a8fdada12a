using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace Akka.Shared;

/// <summary>
/// Finds the port conflicts that BSD systems permit. .NET sets <c>SO_REUSEADDR</c>, with which they let one socket listen on all addresses
/// and another on one of them. The second then takes connections of the first.
/// </summary>
internal static class SharedPorts
{
    /// <summary>Throws the <see cref="SocketException"/> that binding the endpoint would throw on Linux.</summary>
    public static void ThrowIfInUse(IPEndPoint wanted)
    {
        if ((OperatingSystem.IsMacOS() || OperatingSystem.IsFreeBSD()) && Array.Exists(Listeners(), other => Overlap(wanted, other)))
            throw new SocketException((int)SocketError.AddressAlreadyInUse);
    }

    /// <summary>Returns true if two endpoints share a port, and one is the wildcard address of the other's family.</summary>
    public static bool Overlap(IPEndPoint one, IPEndPoint other) =>
        one.Port != 0 && one.Port == other.Port && one.AddressFamily == other.AddressFamily && (IsWildcard(one) || IsWildcard(other));

    private static bool IsWildcard(IPEndPoint endpoint) =>
        endpoint.Address.Equals(IPAddress.Any) || endpoint.Address.Equals(IPAddress.IPv6Any);

    private static IPEndPoint[] Listeners()
    {
        try
        {
            return IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners();
        }
        catch (NetworkInformationException)
        {
            // A sandbox may hide the list, which must not keep a node from starting.
            return [];
        }
    }
}
