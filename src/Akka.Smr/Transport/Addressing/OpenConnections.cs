using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Transport.Addressing;

/// <summary>
/// The open connections of a transport. It closes those that are dead sooner than Akka.Remote would, and reports a peer that gets no
/// replies. Thread-safe.
/// </summary>
/// <remarks>
/// A node that has lost power closes nothing. When it has restarted and connects, Akka.Remote reads the new connection, but keeps writing
/// to the old one until the <see cref="HeartbeatPause"/> is over.
/// </remarks>
internal sealed class OpenConnections(ActorSystem system, Action<string> warn)
{
    private const string PassiveConnections = "akka.remote.use-passive-connections";

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<OpenConnection, bool> _open = new();
    private readonly bool _closesAfterRestart = HeartbeatPause.IsLong(system.Settings.Config);
    private readonly bool _closesWhenSilent = HeartbeatPause.IsShortened(system.Settings.Config);
    private readonly bool _repliesOnInbound = system.Settings.Config.GetBoolean(PassiveConnections);

    // Akka.Remote adds these two as well.
    private readonly TimeSpan _maxSilence = HeartbeatPause.Short + system.Settings.Config.GetTimeSpan(HeartbeatPause.IntervalKey);

    public void Add(OpenConnection added)
    {
        _open[added] = true;
        foreach (var opposite in With(added.Peer, isOutbound: !added.IsOutbound))
        {
            if (opposite.Uid == added.Uid)
            {
                (added.IsOutbound ? opposite : added).OnReturnPath();
            }
            else if (opposite.IsOutbound && _closesAfterRestart)
            {
                system.Log.Info("Closed the old connection to {0}, because that node has restarted.", added.Peer);
                opposite.Close();
            }
        }

        if (_closesWhenSilent)
            _ = CloseWhenSilent(added);
    }

    public void Remove(OpenConnection connection) => _open.TryRemove(connection, out _);

    /// <summary>Notes an attempt to connect. Returns the action to call if it ends without the peer's handshake.</summary>
    public Action OnConnecting(string peer)
    {
        // A node that connects later may not have been listening yet.
        var waiting = _repliesOnInbound ? [] : With(peer, isOutbound: false);
        return () => waiting.ForEach(static inbound => inbound.OnReturnPathFailed());
    }

    public void OnFrame(OpenConnection connection)
    {
        if (!connection.OnFrame())
            return;
        warn($"{connection.Peer} is connected to this node, but gets no replies, because this node cannot connect to that address. If it "
            + $"is a client behind NAT or a firewall, set {PassiveConnections} = on here, which SmrDefaults.Config and Akka.Smr.Hosting "
            + "turn off. Otherwise check its DNS record and its public-hostname.");
    }

    private List<OpenConnection> With(string peer, bool isOutbound) =>
        [.. _open.Select(static entry => entry.Key).Where(open => open.IsOutbound == isOutbound && open.Peer == peer)];

    // It counts checks and reads no clock, so a pause of this process does not look like the peer's silence.
    private async Task CloseWhenSilent(OpenConnection connection)
    {
        for (var silence = TimeSpan.Zero; silence < _maxSilence;)
        {
            await new TaskClock(system).Delay(CheckInterval).ConfigureAwait(false);
            if (!_open.ContainsKey(connection))
                return;
            silence = connection.WasSilent() ? silence + CheckInterval : TimeSpan.Zero;
        }

        warn($"Closed a connection with {connection.Peer}, which has been silent for {_maxSilence.TotalSeconds:0} s. Messages to that node "
            + $"are lost until it is reached again. To keep them during a partition, set {HeartbeatPause.Key} = 120 s.");
        connection.Close();
    }
}
