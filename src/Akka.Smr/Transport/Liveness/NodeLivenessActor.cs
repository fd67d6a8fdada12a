using Akka.Actor;
using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Runtime.Randomness;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Transport.Liveness;

/// <summary>
/// Handles the node-to-node traffic that all groups share: coalesced heartbeats (see <see cref="HeartbeatCoalescer"/>) and failure
/// detection for quiesced groups, whose leaders send no heartbeats. A pair of nodes exchanges a single liveness probe for all groups. A
/// live node may no longer be the leader (<c>tests/HAZARDS.md</c>, 74), so the probed node is told which leaderships the sender relies on,
/// and its reply lists those that it has lost.
/// </summary>
internal sealed class NodeLivenessActor : TimerActor
{
    // A heartbeat waits for others for at most this fraction of the probe interval.
    private const int FlushesPerInterval = 10;

    // One lost reply must not count as a node failure.
    private const int ProbesPerTimeout = 3;

    private static readonly TimeSpan DefaultTimeout = new SmrSettings().PulseTimeout;

    private readonly SmrSettings _settings;
    private readonly SortedDictionary<string, long> _ledTerms = new(StringComparer.Ordinal);
    private readonly SortedDictionary<Address, MonitoredNode> _nodes = new(Address.Comparer);
    private readonly Dictionary<Address, LivenessProbe> _lastProbes = [];
    private readonly HeartbeatCoalescer _coalescer;
    private readonly int _maxListBytes = FrameBudget.MaxMessageBytes(Context.System.Settings.Config) - FrameBudget.EnvelopeBytes;
    private long _lastListId;
    private TimeSpan _interval;
    private TimeSpan _tickedAt;
    private TimeSpan _flushAt;

    public NodeLivenessActor(SmrSettings settings)
    {
        _settings = settings;
        _interval = settings.PulseInterval;
        _coalescer = new HeartbeatCoalescer(Context.System, Self);

        // Start at a random list id, so that a restarted node's lists are not mistaken for those of its earlier run.
        _lastListId = RandomSource.For(Context.System, "vigil").NextLong() & (long.MaxValue >> 1);
    }

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    public static Props Props(SmrSettings settings) => Actor.Props.Create(() => new NodeLivenessActor(settings));

    /// <summary>Returns the liveness actor of the given node.</summary>
    public static IActorRef At(ActorSystem system, Address node) =>
        ((ExtendedActorSystem)system).Provider.ResolveActorRef(
            (new RootActorPath(NodeAddress.Normalize(node)) / "system" / GroupPaths.NodeLiveness).ToSerializationFormat());

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case SendHeartbeat beat:
                _coalescer.Add(beat);
                FlushWithin(Min(beat.MaxDelay, _settings.PulseInterval / FlushesPerInterval));
                break;
            case HeartbeatBatch beats:
                _coalescer.Deliver(beats, Sender.Path.Address);
                break;
            case Signal.FlushHeartbeats:
                _coalescer.Send();
                break;
            case RegisterReplica register:
                _coalescer.Register(register.Group, Sender);
                break;
            case LivenessProbe probe:
                OnProbe(probe);
                break;
            case LivenessProbeResponse answer when _nodes.TryGetValue(Sender.Path.Address, out var node):
                OnProbeResponse(node, answer);
                break;
            case LivenessProbeResponse:
                // No local replica relies on that node any more.
                break;
            case WatchQuiescedLeader watch:
                Unwatch(watch.Group);
                Watch(watch.Leader, watch.Group, new NodeWatcher(Sender, watch.Term, TimeoutFor(watch.ElectionTimeout)));
                break;
            case WatchQuiescedFollowers watch:
                Unwatch(watch.Group);
                foreach (var address in watch.Nodes)
                    Watch(address, watch.Group, new NodeWatcher(Sender, LeaderTerm: null, TimeoutFor(watch.ElectionTimeout)));
                break;
            case UnwatchNodes unwatch:
                Unwatch(unwatch.Group);
                break;
            case LeadershipGained leads:
                _ledTerms[leads.Group] = leads.Term;
                break;
            case LeadershipEnded former:
                _ledTerms.Remove(former.Group);
                break;
            case Signal.Tick:
                ProbeNodes();
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private static TimeSpan Min(TimeSpan first, TimeSpan second) => first < second ? first : second;

    private void FlushWithin(TimeSpan delay)
    {
        if (Timers.IsTimerActive(Signal.FlushHeartbeats) && _flushAt <= Now + delay)
            return;
        _flushAt = Now + delay;
        Timers.StartSingleTimer(Signal.FlushHeartbeats, delay);
    }

    /// <summary>By default, a quiesced group tolerates the same silence as an active one.</summary>
    private TimeSpan TimeoutFor(TimeSpan electionTimeout) =>
        _settings.PulseTimeout == DefaultTimeout ? electionTimeout : _settings.PulseTimeout;

    private void Watch(Address address, string group, NodeWatcher watcher)
    {
        if (!_nodes.TryGetValue(address, out var node))
            _nodes[address] = node = new MonitoredNode(At(Context.System, address), _maxListBytes);
        node.Add(group, watcher, ++_lastListId);
        node.LastReplyAt = Now;
        var interval = Min(_interval, watcher.Timeout / ProbesPerTimeout);
        if (Timers.IsTimerActive(Signal.Tick) && interval == _interval)
            return;
        _interval = interval;
        _tickedAt = Now;
        Timers.StartSingleTimer(Signal.Tick, _interval);
    }

    private void Unwatch(string group)
    {
        foreach (var node in _nodes.Values)
            node.Remove(group, ++_lastListId);
    }

    private void ProbeNodes()
    {
        // If this process was itself paused, it could not receive replies, so the pause does not count against other nodes.
        var late = Now - _tickedAt - (2 * _interval);
        _tickedAt = Now;
        foreach (var (address, node) in _nodes.ToArray())
        {
            if (late > TimeSpan.Zero)
                node.LastReplyAt += late;
            foreach (var group in node.FindTimedOut(Now))
            {
                node.NotifyLost(group, Self);
                node.Remove(group, ++_lastListId);
            }

            if (node.IsEmpty)
                _nodes.Remove(address);
            else
                node.Probe(Self, ++_lastListId);
        }

        if (_nodes.Count > 0)
            Timers.StartSingleTimer(Signal.Tick, _interval);
    }

    private void OnProbeResponse(MonitoredNode node, LivenessProbeResponse answer)
    {
        node.OnResponse(answer, Now);
        if (answer.ListId != node.ListId)
            return;
        foreach (var group in answer.Gone)
            node.NotifyLost(group, Self);
    }

    private void OnProbe(LivenessProbe probe)
    {
        var prober = Sender.Path.Address;
        if (probe.Groups.Count > 0)
            _lastProbes[prober] = probe;
        if (!_lastProbes.TryGetValue(prober, out var listed) || listed.ListId != probe.ListId)
        {
            Sender.Tell(new LivenessProbeResponse(0, []), Self);
            return;
        }

        List<string>? gone = null;
        foreach (var (group, term) in listed.Groups)
        {
            if (!_ledTerms.TryGetValue(group, out var present) || present != term)
                (gone ??= []).Add(group);
        }

        Sender.Tell(new LivenessProbeResponse(probe.ListId, gone ?? []), Self);
    }

    private enum Signal
    {
        Tick,
        FlushHeartbeats,
    }
}
