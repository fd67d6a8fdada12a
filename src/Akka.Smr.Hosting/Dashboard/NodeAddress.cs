using Akka.Actor;

namespace Akka.Smr.Hosting.Dashboard;

/// <summary>Converts between Akka addresses and the short form host:port.</summary>
internal static class NodeAddress
{
    private const string Separator = "://";

    /// <summary>
    /// Expands "host:port" to a full address with this node's protocol and actor system name. A full address is returned unchanged.
    /// </summary>
    public static string Read(string text, ActorSystem system)
    {
        if (text.Contains(Separator, StringComparison.Ordinal))
            return text;
        var own = ((ExtendedActorSystem)system).Provider.DefaultAddress;
        var whole = $"{own.Protocol}{Separator}{own.System}@{text}";
        return Address.TryParse(whole, out var address) && address is { Host.Length: > 0, Port: > 0 and <= ushort.MaxValue }
            ? whole
            : throw new BadRequestException($"[{text}] is not an address. Use host:port, for example 127.0.0.1:4051.");
    }

    /// <summary>Returns the host and port of an address.</summary>
    public static string Shorten(string address) => address[(address.IndexOf('@', StringComparison.Ordinal) + 1)..];
}
