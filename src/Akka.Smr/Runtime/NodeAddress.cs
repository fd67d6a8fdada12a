using System.Net;
using System.Net.Sockets;
using Akka.Actor;

namespace Akka.Smr.Runtime;

/// <summary>
/// How a node spells its own address. Akka.Remote drops, without a word to the sender, what is addressed to any other spelling: so
/// people may write host names with capitals and IP addresses in any form, and here they become what the node itself says.
/// </summary>
internal static class NodeAddress
{
    /// <summary>The same address as its node spells it. Akka's addresses have no capitals in host names already.</summary>
    public static Address Spell(Address address)
    {
        if (!IPAddress.TryParse(address.Host, out var ip))
            return address;
        var host = ip.AddressFamily == AddressFamily.InterNetworkV6 ? $"[{ip}]" : ip.ToString();
        return host == address.Host ? address : address.WithHost(host);
    }

    /// <summary>The same for a text; one that is no address stays as it is, for whoever complains of it.</summary>
    public static string Spell(string text) => Address.TryParse(text, out var address) ? Spell(address).ToString() : text;

    /// <summary>Whether an address differs from a node's own only by the system name's case, or by localhost for its IP.</summary>
    public static bool IsOtherSpelling(string text, Address own) =>
        Address.TryParse(text, out var listed) && listed != own && listed.Port == own.Port
        && listed.System.Equals(own.System, StringComparison.OrdinalIgnoreCase)
        && (listed.Host == own.Host
            || (listed.Host, own.Host) is ("localhost", "127.0.0.1" or "[::1]") or ("127.0.0.1" or "[::1]", "localhost"));
}
