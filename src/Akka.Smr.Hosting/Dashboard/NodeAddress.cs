using Akka.Actor;

namespace Akka.Smr.Hosting.Dashboard;

/// <summary>Where a node is: as Akka writes it, or in short as people do.</summary>
internal static class NodeAddress
{
    private const string Separator = "://";

    /// <summary>The whole address for one that may be "host:port": a node is reached as this one is, and its actor system has the same name.</summary>
    public static string Read(string text, ActorSystem system)
    {
        if (text.Contains(Separator, StringComparison.Ordinal))
            return text;
        var own = ((ExtendedActorSystem)system).Provider.DefaultAddress;
        var whole = $"{own.Protocol}{Separator}{own.System}@{text}";
        return Address.TryParse(whole, out var address) && address is { Host.Length: > 0, Port: > 0 and <= ushort.MaxValue }
            ? whole
            : throw new BadRequestException($"[{text}] is no address; write host:port, as in 127.0.0.1:4051.");
    }

    /// <summary>Host and port.</summary>
    public static string Shorten(string address) => address[(address.IndexOf('@', StringComparison.Ordinal) + 1)..];
}
