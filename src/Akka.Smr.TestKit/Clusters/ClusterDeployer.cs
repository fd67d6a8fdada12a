namespace Akka.Smr.TestKit.Clusters;

/// <summary>
/// Rolls a release out, as an orchestrator with a readiness check does. A rollout proceeds by itself while the world runs, and stops at the
/// first replica that cannot run the release.
/// </summary>
internal sealed class ClusterDeployer(
    SimulatedWorld world, NodeOperator @operator, NodeReleases releases, IReadOnlyList<SimulatedRelease> planned)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MaxDowntime = TimeSpan.FromSeconds(1);

    // A process that has not shut down by then is killed.
    private static readonly TimeSpan GracePeriod = TimeSpan.FromSeconds(10);

    private readonly SeededRandom _random = world.RandomOf("deployer");
    private readonly Stack<SimulatedRelease> _earlier = [];
    private int _nextPlanned;

    /// <summary>True while a rollout is in progress.</summary>
    public bool IsBusy { get; private set; }

    /// <summary>Describes the fault that has stopped the last rollout; null if there was none.</summary>
    public string? Fault { get; private set; }

    /// <summary>True if the script has asked for the fault of the last rollout, so that it does not fail the run.</summary>
    public bool IsFaultExpected { get; private set; }

    public bool CanRollBack => _earlier.Count > 0;

    public void Deploy(SimulatedRelease release, SimulatedRestarts restarts, bool mayFail)
    {
        releases.Check(release);
        _earlier.Push(releases.Target);
        IsFaultExpected = mayFail;
        RollOut(release, restarts, "deployment", isRollback: false);
    }

    public void RollBack(SimulatedRestarts restarts) => RollOut(_earlier.Pop(), restarts, "rollback", isRollback: true);

    /// <summary>
    /// Deploys the next planned release or rolls the last one back, as the seed decides. A new version is never rolled back, because the
    /// group's switch to it is final.
    /// </summary>
    public void DeployPlanned()
    {
        if (IsBusy || Fault is not null)
            return;
        var restarts = _random.Pick(Enum.GetValues<SimulatedRestarts>());
        var mayRollBack = _nextPlanned > 0 && ReferenceEquals(releases.Target, planned[_nextPlanned - 1])
            && releases.HaveSameVersion(_earlier.Peek(), releases.Target);
        if (mayRollBack && (_nextPlanned == planned.Count || _random.Chance(0.25)))
        {
            _nextPlanned--;
            RollBack(restarts);
        }
        else if (_nextPlanned < planned.Count)
        {
            Deploy(planned[_nextPlanned++], restarts, mayFail: false);
        }
    }

    private void RollOut(SimulatedRelease release, SimulatedRestarts restarts, string name, bool isRollback)
    {
        var isAfterFault = isRollback && Fault is not null;
        (releases.Target, IsBusy, Fault) = (release, true, null);
        world.Note($"{name} {restarts}");
        @operator.Timeline.Add($"a {name} begins ({restarts})");
        var outdated = world.Nodes.Where(node => !releases.IsInstalled(node)).OrderBy(_ => _random.NextUInt64()).ToList();
        var isOneByOne = restarts is SimulatedRestarts.OrderlyOneByOne or SimulatedRestarts.UncleanOneByOne;
        var batches = new Queue<SimulatedNode[]>(outdated.Chunk(isOneByOne ? 1 : world.Nodes.Count));
        Next();

        void Next()
        {
            if (!batches.TryDequeue(out var batch))
            {
                world.CountFault(name);
                Finish();
                return;
            }

            // After a fault, a majority may have stopped, and no node can become ready before the others are rolled back too.
            Restart(batch, restarts is SimulatedRestarts.OrderlyOneByOne or SimulatedRestarts.OrderlyAllAtOnce, () =>
                AwaitReady(!isAfterFault ? batch : batches.Count == 0 ? [.. outdated] : [], Next));
        }

        void Finish()
        {
            IsBusy = false;
            if (!isRollback)
                return;
            IsFaultExpected = false;
            @operator.Divergence = null;
        }
    }

    private void Restart(SimulatedNode[] nodes, bool isOrderly, Action started)
    {
        var processes = Array.ConvertAll(nodes, static node => node.System);
        var deadline = world.Now + (isOrderly ? GracePeriod : TimeSpan.Zero);
        foreach (var node in nodes.Where(node => isOrderly && node.State == NodeState.Running))
            @operator.Leave(node);
        When(() => world.Now >= deadline || nodes.All(node => node.State == NodeState.Down || !processes.Contains(node.System)), () =>
        {
            foreach (var node in nodes)
            {
                if (!isOrderly && _random.Chance(0.5))
                    node.Crash();
                else
                    node.Kill();
                releases.Install(node);
                @operator.Timeline.Add($"{node.Name} stops for the rollout");
            }

            world.After(_random.Next(TimeSpan.Zero, MaxDowntime), "deployer", () =>
            {
                foreach (var node in nodes.Where(static node => node.State == NodeState.Down))
                    @operator.Start(node);
                started();
            });
        });
    }

    private void AwaitReady(SimulatedNode[] nodes, Action ready)
    {
        var probes = nodes.Select(node => new ReadinessProbe(node, @operator)).ToList();
        When(
            () =>
            {
                probes.ForEach(static probe => probe.Poll());
                return probes.TrueForAll(static probe => probe.IsReady) || probes.Exists(static probe => probe.Fault is not null);
            },
            () =>
            {
                Fault = probes.Select(static probe => probe.Fault).FirstOrDefault(static fault => fault is not null);
                if (Fault is null)
                    ready();
                else
                    IsBusy = false;
            });
    }

    private void When(Func<bool> condition, Action action)
    {
        if (condition())
            action();
        else
            world.After(PollInterval, "deployer", () => When(condition, action));
    }
}
