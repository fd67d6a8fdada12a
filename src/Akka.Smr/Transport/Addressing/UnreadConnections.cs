using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using Akka.Remote.Transport;
using Akka.Smr.Runtime.Reflection;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Transport.Addressing;

/// <summary>Closes an accepted connection for which Akka.Remote starts no reader, so that the other node connects again.</summary>
/// <remarks>
/// Akka.Remote defers an inbound connection until its own attempt to reach that node has ended. It forgets the connection if an earlier
/// attempt terminates meanwhile, which can happen when a node restarts for a second time. Heartbeats then keep the connection open, while
/// all its messages queue in memory.
/// </remarks>
internal sealed class UnreadConnections(ActorSystem system)
{
    // An attempt ends within the handshake timeout. The margin is for a busy node.
    private readonly TimeSpan _timeout = new AkkaProtocolSettings(system.Settings.Config).HandshakeTimeout + TimeSpan.FromSeconds(5);

    /// <summary>Schedules the only check of a connection whose handshake has arrived.</summary>
    public void Watch(IHandleEventListener connection, string origin) => _ = CloseIfUnread(connection, origin);

    // No event tells whether a connection is read.
    private static bool LacksReader(IHandleEventListener connection) =>
        connection is ActorHandleEventListener { Actor: ActorRefWithCell { Underlying: ActorCell { IsTerminated: false } cell } }
        && AkkaInternals.Current.LacksReader(cell);

    private async Task CloseIfUnread(IHandleEventListener connection, string origin)
    {
        await new TaskClock(system).Delay(_timeout).ConfigureAwait(false);
        if (!LacksReader(connection))
            return;
        system.Log.Warning(
            "Closed a connection from {0}, because Akka.Remote has not begun to read it within {1:0} s. That node connects again.",
            origin, _timeout.TotalSeconds);
        connection.Notify(new Disassociated(DisassociateInfo.Unknown));
    }
}
