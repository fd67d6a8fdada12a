using Akka.Smr.TestKit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>Injects the faults of a run, chosen by its seed.</summary>
/// <param name="world">The world.</param>
/// <param name="start">Starts a node that is down, and its clients.</param>
/// <param name="holder">Returns the node that held the lock last. Pausing that node exercises the fencing tokens.</param>
internal sealed class NemesisFaultInjector(SimulatedWorld world, Action<SimulatedNode> start, Func<string> holder)
{
    private static readonly Latency QuickDisk = Latency.LongTail(TimeSpan.FromMicroseconds(150), TimeSpan.FromMicroseconds(100));
    private static readonly Latency SlowDisk = Latency.LongTail(TimeSpan.FromMilliseconds(20), TimeSpan.FromMilliseconds(100));

    private readonly SeededRandom _random = world.RandomOf("turmoil");
    private readonly List<Action<SimulatedNode, string>> _remainingFaults = [];

    /// <summary>Returns the time until the next fault.</summary>
    public TimeSpan NextInterval() => _random.Next(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(2));

    /// <summary>Injects a fault on a random node, or recovers that node if it is down or paused.</summary>
    public void InjectFault()
    {
        var node = _random.Pick(world.Nodes);
        switch (node.State)
        {
            case NodeState.Down:
                start(node);
                break;
            case NodeState.Paused:
                node.Resume();
                break;
            default:
                // Draw without replacement, so that every fault occurs once before any repeats.
                if (_remainingFaults.Count == 0)
                    _remainingFaults.AddRange([.. Processes(), .. Network(), .. Disks()]);
                var fault = _random.Pick(_remainingFaults);
                _remainingFaults.Remove(fault);
                fault(node, _random.Pick(world.Nodes).Name);
                break;
        }
    }

    /// <summary>Heals all faults and gets every node running.</summary>
    public void Heal()
    {
        HealNetwork();
        foreach (var node in world.Nodes)
        {
            node.Disk.Resume();
            node.Disk.WriteLatency = QuickDisk;
            node.Clock.Drift(0);
            if (node.State == NodeState.Paused)
                node.Resume();
            if (node.State == NodeState.Down)
                start(node);
        }
    }

    private void HealNetwork() => world.Network.All.Heal().Loss(0).Delay(Latency.LongTail(TimeSpan.Zero, TimeSpan.FromMilliseconds(1)));

    private Action<SimulatedNode, string>[] Processes() =>
    [
        (node, _) => node.Kill(),
        (node, _) => node.Kill(),
        (node, _) => node.Crash(),
        (node, _) => node.Pause(),
        (_, _) => PauseHolder(),
        (_, _) => PauseHolder(),
    ];

    private Action<SimulatedNode, string>[] Network() =>
    [
        (node, _) => world.Network.Around(node.Name).Partition(),
        (node, _) => world.Network.Around(node.Name).Partition(),
        (node, other) => Pair(node, other, links => links.Partition()),
        (node, other) => Pair(node, other, links => links.Reset()),
        (node, _) => world.Network.Around(node.Name).Loss(0.1),
        (node, _) =>
            world.Network.Around(node.Name).Delay(Latency.LongTail(TimeSpan.Zero, TimeSpan.FromMilliseconds(1 + _random.Next(40)))),
        (_, _) => HealNetwork(),
        (_, _) => HealNetwork(),
        (_, _) => HealNetwork(),
    ];

    private Action<SimulatedNode, string>[] Disks() =>
    [
        (node, _) => node.Disk.Stall(),
        (node, _) => node.Disk.WriteLatency = SlowDisk,
        (node, _) => node.Clock.Drift(_random.Next(4000) - 2000),
        (_, _) =>
        {
            foreach (var node in world.Nodes)
                node.Disk.Resume();
        },
    ];

    private void PauseHolder()
    {
        if (world[holder()] is { State: NodeState.Running } node)
            node.Pause();
    }

    private void Pair(SimulatedNode node, string other, Action<Links> inject)
    {
        if (node.Name != other)
            inject(world.Network.OneWay(node.Name, other));
    }
}
