using Akka.Smr.Protocol.Messages;
using Akka.Smr.TestKit.Storage;

namespace Akka.Smr.TestKit.Clusters;

/// <summary>Injects faults into the nodes one after another, as the seed decides. Each fault ends by itself.</summary>
/// <param name="world">The world.</param>
/// <param name="operator">Starts nodes and sends admin requests.</param>
/// <param name="deployer">Deploys the planned releases; null if there are none.</param>
internal sealed class ClusterNemesis(SimulatedWorld world, NodeOperator @operator, ClusterDeployer? deployer)
{
    private static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MaxInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan MaxDeploymentInterval = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan MaxShardChangeInterval = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan MinFaultDuration = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MaxFaultDuration = TimeSpan.FromSeconds(2);

    private readonly SeededRandom _random = world.RandomOf("nemesis");
    private readonly List<(string? Name, Action<SimulatedNode, SimulatedNode> Inject)> _deck = [];
    private Troubles _troubles;
    private long _generation;

    /// <summary>Starts a split or a merge; null for a cluster without regions.</summary>
    public Action? ChangeShards { get; init; }

    /// <summary>True while no new fault may begin.</summary>
    public bool IsPaused { get; set; }

    public void Start(Troubles troubles)
    {
        if (troubles > 0 && troubles.HasFlag(Troubles.Corruption) && @operator is not ClusterOperator)
            throw new NotSupportedException("The nemesis cannot corrupt the storage of regions. Use Troubles.LostDisks instead.");
        if (troubles == Troubles.Deployments && deployer is null)
            throw new InvalidOperationException("The nemesis has nothing to deploy. Add releases to SimulatedClusterSettings.Releases.");
        Stop();
        _deck.Clear();

        // A complement has all higher bits set, and must not gain the faults of later versions.
        _troubles = troubles < 0 ? troubles & Troubles.All : troubles;
        if ((troubles & ~Troubles.Deployments) != Troubles.None)
            Repeat(MaxInterval, InjectFault);
        if (troubles.HasFlag(Troubles.Deployments) && deployer is not null)
            Repeat(MaxDeploymentInterval, deployer.DeployPlanned);
        if (troubles.HasFlag(Troubles.Operators) && ChangeShards is not null)
            Repeat(MaxShardChangeInterval, ChangeShards);
    }

    public void Stop() => _generation++;

    private void Repeat(TimeSpan maxInterval, Action inject)
    {
        var generation = _generation;
        world.After(_random.Next(MinInterval, maxInterval), "nemesis", () =>
        {
            if (generation != _generation)
                return;
            if (!IsPaused)
                inject();
            Repeat(maxInterval, inject);
        });
    }

    private void InjectFault()
    {
        // Draws without replacement, like from a deck of cards: every fault occurs once before any occurs again.
        if (_deck.Count == 0)
            _deck.AddRange(FaultCatalog().Where(card => _troubles.HasFlag(card.Kind)).Select(card => (card.Name, card.Inject)));
        var node = _random.Pick(world.Nodes);
        var other = _random.Pick(world.Nodes);
        if (node.State != NodeState.Running)
            return;
        var fault = _random.Pick(_deck);
        _deck.Remove(fault);
        if (fault.Name is not null)
            @operator.Timeline.Add($"{node.Name} {fault.Name}");
        fault.Inject(node, other);
    }

    // A fault without a name may have no effect, so it is noted where it happens.
    private IEnumerable<(Troubles Kind, string? Name, Action<SimulatedNode, SimulatedNode> Inject)> FaultCatalog() =>
    [
        (Troubles.Kills, FaultNames.Kill, (node, _) => Down(node, node.Kill)),
        (Troubles.Kills, FaultNames.Kill, (node, _) => Down(node, node.Kill)),
        (Troubles.Kills, "shuts down", (node, _) => Down(node, () => @operator.Leave(node))),
        (Troubles.Kills, "and all other nodes are killed", (_, _) => All(static node => node.Kill())),
        (Troubles.PowerCuts, FaultNames.PowerCut, (node, _) => Down(node, node.Crash)),
        (Troubles.PowerCuts, "and all other nodes lose power", (_, _) => All(static node => node.Crash())),
        (Troubles.Pauses, FaultNames.Pause, (node, _) => InjectTemporarily(node.Pause, () => Resume(node))),
        (Troubles.Partitions, FaultNames.Partition, (node, _) =>
            Links(world.Network.Around(node.Name), static links => links.Partition(), static links => links.Heal())),
        (Troubles.Partitions, FaultNames.Partition, (node, _) =>
            Links(world.Network.Around(node.Name), static links => links.Partition(), static links => links.Heal())),
        (Troubles.Partitions, null, (node, other) =>
            Pair(node, other, "cannot send to", static links => links.Partition(), static links => links.Heal())),
        (Troubles.BadNetwork, null, (node, other) =>
            Pair(node, other, "loses its connection to", static links => links.Reset(), static _ => { })),
        (Troubles.BadNetwork, "loses packets", (node, _) =>
            Links(world.Network.Around(node.Name), static links => links.Loss(0.2), static links => links.Loss(0))),
        (Troubles.BadNetwork, "duplicates messages", (node, _) =>
            Links(world.Network.Around(node.Name), static links => links.Duplication(0.5), static links => links.Duplication(0))),
        (Troubles.BadNetwork, "has a slow network", (node, _) => Links(world.Network.Around(node.Name), Slow(_random.Next(40)), Slow(0))),
        (Troubles.BadDisks, "has a stalled disk", (node, _) => InjectTemporarily(node.Disk.Stall, node.Disk.Resume)),
        (Troubles.BadDisks, "has a full disk", (node, _) => InjectTemporarily(node.Disk.Fill, node.Disk.Free)),
        (Troubles.BadDisks, "fails its next write", (node, _) => node.Disk.FailNextWrite()),
        (Troubles.BadDisks, "gets no result for its next write", (node, _) => node.Disk.FailNextWrite(WriteFault.Unknown)),
        (Troubles.BadDisks, "fails its next read", (node, _) => node.Disk.FailNextRead()),
        (Troubles.LostDisks, null, (node, _) => LoseDisk(node)),
        (Troubles.Clocks, "has a clock that jumps", (node, _) =>
            node.Clock.Jump(_random.Next(TimeSpan.FromHours(-2), TimeSpan.FromHours(2)))),
        (Troubles.Clocks, "has a clock that drifts", (node, _) => node.Clock.Drift(_random.Next(4000) - 2000)),
        (Troubles.Operators, "is asked to transfer leadership", (node, other) => @operator.Tell(node, new TransferLeadership(other.Name))),
        (Troubles.Operators, "takes snapshots", (node, _) => @operator.Tell(node, DemandSnapshot.Instance)),
        (Troubles.Corruption, null, (node, _) => Corrupt(node)),
    ];

    private void InjectTemporarily(Action begin, Action end)
    {
        begin();
        world.After(_random.Next(MinFaultDuration, MaxFaultDuration), "nemesis", end);
    }

    private void Down(SimulatedNode node, Action end) => InjectTemporarily(end, () => RestartIfDown(node));

    private void All(Action<SimulatedNode> end)
    {
        foreach (var node in world.Nodes)
            Down(node, () => end(node));
    }

    private void LoseDisk(SimulatedNode node)
    {
        if (@operator.MayLoseDisk)
            @operator.LoseDisk(node);
    }

    private void Corrupt(SimulatedNode node)
    {
        if (@operator is not ClusterOperator { MayLoseDisk: true, Leader: not null } ofGroup)
            return;
        Down(node, node.Crash);
        DiskCorruption.Inject(node.Disk, _random);
        ofGroup.AwaitRepair(node);
    }

    private void Links(Links links, Action<Links> begin, Action<Links> end) => InjectTemporarily(() => begin(links), () => end(links));

    private void Pair(SimulatedNode node, SimulatedNode other, string fault, Action<Links> begin, Action<Links> end)
    {
        if (node == other)
            return;
        @operator.Timeline.Add($"{node.Name} {fault} {other.Name}");
        Links(world.Network.OneWay(node.Name, other.Name), begin, end);
    }

    private void RestartIfDown(SimulatedNode node)
    {
        if (node.State == NodeState.Down)
            @operator.Start(node);
    }

    private static void Resume(SimulatedNode node)
    {
        if (node.State == NodeState.Paused)
            node.Resume();
    }

    private static Action<Links> Slow(int milliseconds) =>
        links => links.Delay(Latency.LongTail(TimeSpan.Zero, TimeSpan.FromMilliseconds(1 + milliseconds)));
}
