using System.Net;
using System.Net.Sockets;
using Akka.Actor;

namespace Akka.Smr.Runtime.Names;

/// <summary>
/// Normalizes addresses to the form that the node itself uses. Akka.Remote drops messages to any other spelling without notifying the
/// sender. Normalizing lets users write host names with capitals and IP addresses in any notation.
/// </summary>
internal static class NodeAddress
{
    /// <summary>Returns the normalized address. Akka.NET has already converted host names to lower case.</summary>
    public static Address Normalize(Address address)
    {
        if (!IPAddress.TryParse(address.Host, out var ip))
            return address;
        var host = ip.AddressFamily == AddressFamily.InterNetworkV6 ? $"[{ip}]" : ip.ToString();
        return host == address.Host ? address : address.WithHost(host);
    }

    /// <summary>Normalizes an address given as text. An invalid address is returned unchanged, so that validation can report it.</summary>
    public static string Normalize(string text) => AddressCache.TryParse(text, out var address) ? Normalize(address).ToString() : text;

    /// <summary>True if an address differs from the node's own only in the case of the system name, or as localhost for its IP.</summary>
    public static bool IsOtherSpelling(string text, Address own) =>
        AddressCache.TryParse(text, out var listed) && listed != own && listed.Port == own.Port
        && listed.System.Equals(own.System, StringComparison.OrdinalIgnoreCase)
        && (listed.Host == own.Host
            || (listed.Host, own.Host) is ("localhost", "127.0.0.1" or "[::1]") or ("127.0.0.1" or "[::1]", "localhost"));
}
