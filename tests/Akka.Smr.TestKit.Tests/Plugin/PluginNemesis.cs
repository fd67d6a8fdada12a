using Akka.Actor;
using Akka.Smr.Protocol.Messages;

namespace Akka.Smr.TestKit.Tests.Plugin;

/// <summary>Injects the faults of a run, chosen by its seed.</summary>
internal sealed class PluginNemesis(PluginWorld plugin)
{
    private readonly SeededRandom _random = plugin.World.RandomOf("nemesis");
    private readonly List<Action<SimulatedNode, string>> _deck = [];
    private readonly SimulatedWorld _world = plugin.World;

    // Actor systems that are shutting down. Healing must not treat them as running.
    private readonly HashSet<ActorSystem> _leaving = [];

    /// <summary>The number of injected faults, by name.</summary>
    public SortedDictionary<string, long> Injected { get; } = new(StringComparer.Ordinal);

    public TimeSpan Pause() => _random.Next(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(2));

    public void InjectNext()
    {
        var node = _world.Nodes[_random.Next(_world.Nodes.Count)];
        switch (node.State)
        {
            case NodeState.Down:
                plugin.Start(node);
                break;
            case NodeState.Paused:
                node.Resume();
                break;
            default:
                // Draws without replacement: every fault is injected once before any is repeated.
                if (_deck.Count == 0)
                    _deck.AddRange([.. Processes(), .. Network(), .. Disks(), .. Group()]);
                var fault = _random.Pick(_deck);
                _deck.Remove(fault);
                fault(node, _random.Pick(PluginWorld.Names));
                break;
        }
    }

    /// <summary>Repairs every fault that can be repaired, and gets all nodes running.</summary>
    public void Heal()
    {
        _world.Note("heal");
        _world.Network.All.Heal().Loss(0).Duplication(0).Delay(Latency.LongTail(TimeSpan.Zero, TimeSpan.FromMilliseconds(1)));
        foreach (var node in _world.Nodes)
        {
            node.Disk.Resume();
            node.Disk.Free();
            node.Clock.Drift(0);
            if (node.State == NodeState.Paused)
                node.Resume();
            if (node.State == NodeState.Down || _leaving.Contains(node.System))
                plugin.Start(node);
        }

        plugin.Operator.EndQuarantines();
    }

    private Action<SimulatedNode, string>[] Processes() =>
    [
        (node, _) => Inject("kill", node.Kill),
        (node, _) => Inject("kill", node.Kill),
        (node, _) => Inject("leave", () =>
        {
            node.Leave();
            _leaving.Add(node.System);
        }),
        (node, _) => Inject("power cut", node.Crash),
        (node, _) => Inject("pause", node.Pause),
        (node, _) => Inject("clock jump", () => node.Clock.Jump(_random.Next(TimeSpan.FromHours(-2), TimeSpan.FromHours(2)))),
        (node, _) => Inject("clock drift", () => node.Clock.Drift(_random.Next(4000) - 2000)),
        (node, other) => Pair(node, other, () =>
        {
            if (_world[other].State == NodeState.Down)
                return;
            Inject("quarantine", () => node.Quarantine(_world[other]));
            plugin.Operator.ExpectQuarantine(_world[other]);
        }),
        (_, _) => Inject("all killed", () =>
        {
            foreach (var node in _world.Nodes)
                node.Kill();
        }),
    ];

    private Action<SimulatedNode, string>[] Network() =>
    [
        (node, _) => Inject("isolation", () => _world.Network.Around(node.Name).Partition()),
        (node, other) => Pair(node, other, () => Inject("one-way cut", () => _world.Network.OneWay(node.Name, other).Partition())),
        (_, _) => Inject("heal", () => _world.Network.All.Heal()),
        (_, _) => Inject("heal", () => _world.Network.All.Heal()),
        (node, other) => Pair(node, other, () => Inject("reset", () => _world.Network.Between(node.Name, other).Reset())),
        (node, _) => Inject("loss", () => _world.Network.Around(node.Name).Loss(0.2)),
        (node, _) => Inject("duplication", () => _world.Network.Around(node.Name).Duplication(0.5)),
        (node, _) =>
            Inject("slow network", () =>
                _world.Network.Around(node.Name).Delay(Latency.LongTail(TimeSpan.Zero, TimeSpan.FromMilliseconds(1 + _random.Next(40))))),
    ];

    private Action<SimulatedNode, string>[] Disks() =>
    [
        (node, _) => Inject("stalled disk", node.Disk.Stall),
        (node, _) => Inject("disk goes on", node.Disk.Resume),
        (node, _) => Inject("full disk", node.Disk.Fill),
        (node, _) => Inject("free disk", node.Disk.Free),
        (node, _) => Inject("failed write", () => node.Disk.FailNextWrite()),
        (node, _) => Inject("failed write that lands", () => node.Disk.FailNextWrite(WriteFault.FailsButLands)),
        (node, _) => Inject("write of unknown outcome", () => node.Disk.FailNextWrite(WriteFault.Unknown)),
        (node, _) => Inject("rejected write", node.Disk.RejectNextWrite),
        (node, _) => Inject("failed read", node.Disk.FailNextRead),
        (node, _) => Lose(node, "wiped disk", () => plugin.Operator.Wipe(node)),
        (node, _) => Lose(node, "damaged record", () => Damage(node)),
        (node, _) => Lose(node, "power cut in a write", () => Tear(node)),
    ];

    private Action<SimulatedNode, string>[] Group() =>
    [
        (node, other) => Member(node, "transfer", new TransferLeadership(other)),
        (node, _) => Member(node, "snapshot", DemandSnapshot.Instance),
    ];

    /// <summary>Corrupts a record and restarts the process, because corruption is detected only on reading.</summary>
    private void Damage(SimulatedNode node)
    {
        node.Kill();
        if (node.Disk.PersistenceIds is { Count: > 0 } ids)
        {
            var id = _random.Pick(ids);
            node.Disk.Damage(id, _random.Pick(node.Disk.EventsOf(id)));
            plugin.Operator.ExpectDamage(node);
        }

        plugin.Start(node);
    }

    /// <summary>Cuts the power during a write, which leaves a torn write.</summary>
    private void Tear(SimulatedNode node)
    {
        var (disk, latency) = (node.Disk, node.Disk.WriteLatency);
        (disk.ShowsTornWrites, disk.WriteLatency) = (true, Latency.Of(TimeSpan.FromMilliseconds(5)));
        for (var i = 0; i < 500 && !disk.IsWriting; i++)
            _world.RunFor(TimeSpan.FromMilliseconds(2));
        node.Crash();
        (disk.ShowsTornWrites, disk.WriteLatency) = (false, latency);
        plugin.Start(node);
        if (disk.IsDamaged)
            plugin.Operator.ExpectDamage(node);
    }

    private void Lose(SimulatedNode node, string fault, Action inject)
    {
        if (PluginWorld.Members.Contains(node.Name) && plugin.Operator.MayLoseDisk)
            Inject(fault, inject);
    }

    private static void Pair(SimulatedNode node, string other, Action inject)
    {
        if (node.Name != other)
            inject();
    }

    private void Member(SimulatedNode node, string fault, object message)
    {
        if (PluginWorld.Members.Contains(node.Name))
            Inject(fault, () => plugin.TellReplica(node.Name, message));
    }

    private void Inject(string fault, Action inject)
    {
        Injected[fault] = Injected.GetValueOrDefault(fault) + 1;
        _world.Note(fault);
        inject();
    }
}
