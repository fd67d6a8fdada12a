using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;

namespace Akka.Smr.Transport.Liveness;

/// <summary>
/// What nodes say to each other for all groups between them: heartbeats, see <see cref="HeartbeatCoalescer"/>, and what those need that sleep. Their leaders say nothing, and yet somebody must notice when one of
/// them is gone. A pair of nodes exchanges one pulse for all groups between them. That a node lives does not say that its replica still
/// leads (hazard 74): so the other side knows who relies on it for what, and each answer says which of that is not so any more.
/// </summary>
internal sealed class NodeLivenessActor : UntypedActor
{
    // A heartbeat may wait for others for this part of the interval: a small one of any election timeout.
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

        // A node that was restarted must not be taken for what it was before.
        _lists = RandomSource.For(Context.System, "vigil").NextLong() & (long.MaxValue >> 1);
    }

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    public static Props Props(SmrSettings settings) => Actor.Props.Create(() => new NodeLivenessActor(settings));

    /// <summary>That of the node at an address.</summary>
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
                // Nobody relies on that node any more.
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
        // Who has slept itself, process and all, does not know who has spoken meanwhile.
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
