using Akka.Actor;
using Akka.Remote.Sockets;
using RemoteTransport = Akka.Remote.Transport.Transport;

namespace Akka.Smr.Transport.ShortPaths;

/// <summary>The terms on which a transport offers the <see cref="ShortPath"/> to its peers.</summary>
/// <param name="System">This node's actor system.</param>
/// <param name="Clock">Its clock.</param>
/// <param name="Scheme">The scheme of actor addresses.</param>
/// <param name="MaxFrameBytes">The limit on a frame's payload.</param>
internal sealed record ShortPathOffer(ExtendedActorSystem System, ITimeProvider Clock, string Scheme, long MaxFrameBytes)
{
    /// <summary>
    /// Returns null if Akka.Remote must see every message: to filter it, to log it, or to pass it through another adapter. DotNetty makes
    /// no offer either, because only batches are cheap there.
    /// </summary>
    public static ShortPathOffer? For(RemoteTransport transport, ExtendedActorSystem system)
    {
        if (transport is not SocketTransport)
            return null;
        var remote = system.Settings.Config.GetConfig("akka.remote");
        var hasOtherTransport = remote.GetStringList("enabled-transports").Count > 1;
        var hasOtherAdapter = transport.Config.GetStringList("applied-adapters").Count > 1;
        var logsMessages = remote.GetBoolean("log-sent-messages") || remote.GetBoolean("log-received-messages");
        return hasOtherTransport || hasOtherAdapter || logsMessages || remote.GetBoolean("untrusted-mode")
            ? null
            : new ShortPathOffer(system, system.Scheduler, $"akka.{transport.SchemeIdentifier}", transport.MaximumPayloadBytes);
    }
}
