using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Transport.Liveness;

/// <summary>
/// Probes the nodes that <see cref="NodeLinks"/> was recently asked about. Every version answers a probe that lists no groups. Probes are
/// counted instead of time, so that a pause of this process is not taken for a broken link.
/// </summary>
internal sealed class LinkProbeActor(ConcurrentDictionary<Address, LinkState> states) : TimerActor
{
    private const int MaxUnanswered = 4;

    // Half a minute, which spans the intervals at which health checks and metrics ask.
    private const int ProbesPerWatch = 60;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);
    private static readonly LivenessProbe Probe = new(0, []);

    private readonly SortedDictionary<Address, Link> _links = new(Address.Comparer);

    public static Props Props(ConcurrentDictionary<Address, LinkState> states) => Actor.Props.Create(() => new LinkProbeActor(states));

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Watch watch when _links.TryGetValue(watch.Node, out var known):
                known.ProbesLeft = ProbesPerWatch;
                break;
            case Watch watch:
                var added = _links[watch.Node] = new Link(NodeLivenessActor.At(Context.System, watch.Node));
                added.Peer.Tell(Probe, Self);
                ScheduleProbes();
                break;
            case LivenessProbeResponse when _links.TryGetValue(Sender.Path.Address, out var answered):
                answered.Unanswered = 0;
                states[Sender.Path.Address] = LinkState.Working;
                break;
            case LivenessProbeResponse:
                break;
            case Signal.ProbesDue:
                SendProbes();
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void SendProbes()
    {
        foreach (var (node, link) in _links.ToArray())
        {
            if (--link.ProbesLeft < 0)
            {
                _links.Remove(node);
                states.TryRemove(node, out _);
                continue;
            }

            if (link.Unanswered >= MaxUnanswered)
                states[node] = LinkState.Broken;
            link.Unanswered++;
            link.Peer.Tell(Probe, Self);
        }

        ScheduleProbes();
    }

    private void ScheduleProbes()
    {
        if (_links.Count > 0 && !Timers.IsTimerActive(Signal.ProbesDue))
            Timers.StartSingleTimer(Signal.ProbesDue, Interval);
    }

    /// <summary>Starts or extends the probing of a node.</summary>
    internal sealed record Watch(Address Node) : ILocalMessage;

    private enum Signal
    {
        ProbesDue,
    }

    private sealed class Link(IActorRef peer)
    {
        public IActorRef Peer => peer;

        public int ProbesLeft { get; set; } = ProbesPerWatch;

        public int Unanswered { get; set; } = 1;
    }
}
