using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;

namespace Akka.Smr.Transport.Liveness;

/// <summary>
/// Handles the node-to-node traffic that all groups share: coalesced heartbeats (see <see cref="HeartbeatCoalescer"/>) and failure
/// detection for quiesced groups, whose leaders send no heartbeats. A pair of nodes exchanges a single liveness probe for all groups. A
/// live node may no longer be the leader (hazard 74), so the probed node is told which leaderships the sender relies on, and its reply
/// lists those that it has lost.
/// </summary>
internal sealed class NodeLivenessActor : UntypedActor
{
    // A heartbeat waits for others for at most this fraction of the probe interval, which is small compared to any election timeout.
    private const int LeavingsInInterval = 10;

    private readonly SmrSettings _settings;
    private readonly ActorTimers _timers = new(Context);
    private readonly SortedDictionary<string, long> _led = new(StringComparer.Ordinal);
    private readonly SortedDictionary<Address, MonitoredNode> _nodes = new(Address.Comparer);
    private readonly Dictionary<Address, LivenessProbe> _listed = [];
    private readonly HeartbeatCoalescer _carrier;
    private long _lists;
    private TimeSpan _tickedAt;

    public NodeLivenessActor(SmrSettings settings)
    {
        _settings = settings;
        _carrier = new HeartbeatCoalescer(Context.System, Self);

        // Start at a random list id, so that a restarted node's lists are not mistaken for those of its earlier run.
        _lists = RandomSource.For(Context.System, "vigil").NextLong() & (long.MaxValue >> 1);
    }

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    public static Props Props(SmrSettings settings) => Actor.Props.Create(() => new NodeLivenessActor(settings));

    /// <summary>Returns the liveness actor of the given node.</summary>
    public static IActorRef At(ActorSystem system, Address node) =>
        ((ExtendedActorSystem)system).Provider.ResolveActorRef((new RootActorPath(NodeAddress.Spell(node)) / "system" / GroupPaths.Vigil).ToSerializationFormat());

    protected override void PostStop() => _timers.CancelAll();

    protected override bool AroundReceive(Receive receive, object message) => !_timers.Admit(ref message) || base.AroundReceive(receive, message);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case SendBeat beat:
                _carrier.Add(beat);
                if (!_timers.IsTimerActive(Leave.Instance))
                    _timers.StartSingleTimer(Leave.Instance, Leave.Instance, _settings.PulseInterval / LeavingsInInterval);
                break;
            case HeartbeatBatch beats:
                _carrier.Deliver(beats, Sender.Path.Address);
                break;
            case Leave:
                _carrier.Send();
                break;
            case RegisterReplica hosts:
                _carrier.Host(hosts.Group, Sender);
                break;
            case LivenessProbe pulse:
                Answer(pulse);
                break;
            case PulseAnswer answer when _nodes.TryGetValue(Sender.Path.Address, out var node):
                Hear(node, answer);
                break;
            case PulseAnswer:
                // No local replica relies on that node any more.
                break;
            case WatchQuiescedLeader asleep:
                End(asleep.Group);
                Watch(asleep);
                break;
            case UnwatchQuiescedLeader awake:
                End(awake.Group);
                break;
            case Leads leads:
                _led[leads.Group] = leads.Term;
                break;
            case LeadsNoMore former:
                _led.Remove(former.Group);
                break;
            case Tick:
                Ask();
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void Watch(WatchQuiescedLeader asleep)
    {
        if (!_nodes.TryGetValue(asleep.Leader, out var node))
            _nodes[asleep.Leader] = node = new MonitoredNode(At(Context.System, asleep.Leader), Now);
        node.Add(asleep, Sender, ++_lists);
        if (_timers.IsTimerActive(Tick.Instance))
            return;
        _tickedAt = Now;
        _timers.StartSingleTimer(Tick.Instance, Tick.Instance, _settings.PulseInterval);
    }

    private void End(string group)
    {
        foreach (var (address, node) in _nodes)
        {
            if (!node.Remove(group, ++_lists))
                continue;
            if (node.IsEmpty)
                _nodes.Remove(address);
            return;
        }
    }

    private void Ask()
    {
        // If this process was itself paused, it could not receive replies, so the pause does not count against other nodes.
        var late = Now - _tickedAt - (2 * _settings.PulseInterval);
        _tickedAt = Now;
        foreach (var (address, node) in _nodes.ToArray())
        {
            if (late > TimeSpan.Zero)
                node.HeardAt += late;
            if (Now - node.HeardAt < _settings.PulseTimeout)
            {
                node.Ask(Self);
                continue;
            }

            node.RouseAll(Self);
            _nodes.Remove(address);
        }

        if (_nodes.Count > 0)
            _timers.StartSingleTimer(Tick.Instance, Tick.Instance, _settings.PulseInterval);
    }

    private void Hear(MonitoredNode node, PulseAnswer answer)
    {
        node.Hear(answer, Now);
        if (answer.List != node.List)
            return;
        foreach (var group in answer.Gone)
            node.Rouse(group, Self);
    }

    private void Answer(LivenessProbe pulse)
    {
        var asker = Sender.Path.Address;
        if (pulse.Groups.Count > 0)
            _listed[asker] = pulse;
        if (!_listed.TryGetValue(asker, out var listed) || listed.List != pulse.List)
        {
            Sender.Tell(new PulseAnswer(0, []), Self);
            return;
        }

        List<string>? gone = null;
        foreach (var (group, term) in listed.Groups)
        {
            if (!_led.TryGetValue(group, out var present) || present != term)
                (gone ??= []).Add(group);
        }

        Sender.Tell(new PulseAnswer(pulse.List, gone ?? []), Self);
    }

    private sealed record Tick : Runtime.ILocalMessage
    {
        public static Tick Instance { get; } = new();
    }

    private sealed record Leave : Runtime.ILocalMessage
    {
        public static Leave Instance { get; } = new();
    }
}
