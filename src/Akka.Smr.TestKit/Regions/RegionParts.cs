using Akka.Configuration;
using Akka.Smr.Extensibility;
using Akka.Smr.TestKit.Clusters;

namespace Akka.Smr.TestKit.Regions;

/// <summary>The components of a simulated cluster that runs regions.</summary>
internal sealed class RegionParts : NodeParts
{
    public const string AwaitAdvice =
        "It may await only calls of its Smr and the cluster's Delay, and not Ask, Task.Delay or Task.Run, which use real time and threads.";

    /// <summary>The virtual time in which a cluster without faults must recover from any earlier ones.</summary>
    public static readonly TimeSpan RecoveryTimeout = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(400);

    // A short run gets to replace a lost disk and to passivate aggregates. Invariants need the past states.
    private static readonly Config RegionDefaults = ConfigurationFactory.ParseString("""
        akka.smr.region { shards = 2, beacon-interval = 1 s, away-after = 4 s, awake-aggregates = 4, past-states = 1 m }
        """);

    private readonly Action<SimulatedRegions> _script;
    private readonly SeededRandom _random;
    private SimulationException? _failure;

    public RegionParts(ulong seed, SimulatedRelease first, SimulatedClusterSettings settings, Action<SimulatedRegions> script)
        : base(seed, settings.Nodes)
    {
        _script = script;
        _random = World.RandomOf("requests");
        var config = ClusterSettings.For(settings.Config).WithFallback(RegionDefaults).WithFallback(SimulatedGroup.NodeSettings);
        foreach (var node in Nodes)
        {
            var identity = ConfigurationFactory.ParseString($"akka.smr {{ node-name = {node}, random-seed = \"{seed}\" }}");
            World.AddNode(node, identity.WithFallback(config));
        }

        Releases = new RegionReleases(first);
        foreach (var release in settings.Releases)
            Releases.Check(release);
        Operator = new RegionOperator(World, Timeline, Releases);
        Deployer = new ClusterDeployer(World, Operator, Releases, settings.Releases);
        Nemesis = new ClusterNemesis(World, Operator, settings.Releases.Count > 0 ? Deployer : null)
        {
            ChangeShards = Operator.ChangeShards,
        };
        Clients = new RegionClients(this);
        Applications = new ApplicationClients(this);
        Invariants = new Invariants(this);
        Progress = new ClientProgress(this);

        // The commands of transactions, timers and effects fail without a client of the simulator seeing it.
        World.Trace.Logged = (node, text) =>
        {
            if (first.Regions[0].FindNondeterminism(text) is { } cause)
                Fail($"a command has failed on {node}. {cause}");
        };
    }

    public RegionReleases Releases { get; }

    public override RegionOperator Operator { get; }

    public override ClusterDeployer Deployer { get; }

    public override ClusterNemesis Nemesis { get; }

    public RegionClients Clients { get; }

    public ApplicationClients Applications { get; }

    public Invariants Invariants { get; }

    public ClientProgress Progress { get; }

    /// <summary>True while the clients must begin no call or operation.</summary>
    public bool AreClientsPaused { get; private set; }

    public override bool HasOpenCalls => Clients.HasOpenCalls || Applications.Running.Count > 0;

    public override string Account => $"\n{Timeline}";

    public override string Hint => Deployer.CanRollBack
        ? "If the deployment changes an event handler, keep the old class, and give the new one the next [StateMachineVersion] and Upgrade."
        : "An event handler may use only the state and the event, so let the command handler put a time or a random value into the event.";

    public override long Run()
    {
        foreach (var node in World.Nodes)
            Operator.Start(node);
        var serving = Task.WhenAll(World.Nodes.Select(static node => Smr.Get(node.System).WaitUntilServing()));
        RunUntil(() => serving.IsCompleted, RecoveryTimeout, "the regions do not start");
        serving.GetAwaiter().GetResult();
        Timeline.Add("the regions serve, and the script starts");
        _script(new SimulatedRegions(this));
        new RegionVerification(this).Verify();
        Progress.Check();
        var answered = Clients.Answered + Applications.Completed;
        return answered > 0 || Clients.LastRejection is not { } rejection
            ? answered
            : throw new SimulationException($"every call was rejected, so the test proves nothing. The last one was {rejection}");
    }

    public override void StopClients()
    {
        Clients.Stop();
        Applications.Stop();
    }

    public override void PauseClients() => AreClientsPaused = true;

    public override void ResumeClients() => AreClientsPaused = false;

    public override IReadOnlyList<string> ApplicationGroups() =>
        [.. Releases.Regions.SelectMany(SettledGroupsOf).Where(static group => group.Slices > 0).Select(static group => group.Name)];

    /// <summary>Checks the invariants at intervals, and stops at the first failure, so that the account ends with its cause.</summary>
    public override void RunFor(TimeSpan duration)
    {
        for (var end = World.Now + duration; World.Now < end;)
        {
            TryRunUntil(static () => false, end - World.Now < CheckInterval ? end - World.Now : CheckInterval);
            Invariants.CheckIfReadable();
        }
    }

    public override void RunUntil(Func<bool> condition, TimeSpan within, string otherwise)
    {
        if (!TryRunUntil(condition, within))
            throw new SimulationException($"after {Timeline.Show(within)} of virtual time, {otherwise}");
    }

    /// <summary>Runs until the condition is true or the time is up. Returns true in the first case.</summary>
    public bool TryRunUntil(Func<bool> condition, TimeSpan within)
    {
        var isMet = World.TryRunUntil(() => _failure is not null || FindFailure() is not null || condition(), within);
        if (_failure is not null)
            throw _failure;
        ThrowIfFailed();
        return isMet;
    }

    /// <summary>Repeats a check until it finds no obstacle.</summary>
    /// <param name="otherwise">Says what has gone wrong if an obstacle remains.</param>
    /// <param name="findObstacle">The check. It may run the world.</param>
    public void Poll(string otherwise, Func<string?> findObstacle)
    {
        var startedAt = World.Now;
        while (findObstacle() is { } obstacle)
        {
            var waited = World.Now - startedAt;
            if (waited > RecoveryTimeout)
                throw new SimulationException($"{otherwise}: {obstacle}");
            TryRunUntil(static () => false, PollInterval + (waited / 10));
        }
    }

    /// <summary>Runs until a task of a node has completed. Returns false if it has not in time, or if the node has stopped.</summary>
    public bool TryAwait(SimulatedNode node, Task task, TimeSpan within)
    {
        var running = new NodeTask(node, task);
        return TryRunUntil(() => running.HasEnded, within) && task.IsCompleted;
    }

    /// <summary>Makes a request through any running node, and repeats it until it is done.</summary>
    public T Insist<T>(string otherwise, Func<Smr, Task<SmrResult<T>>> request)
    {
        T value = default!;
        Poll(otherwise, () =>
        {
            var node = AwaitRunningNode();
            var result = request(Smr.Get(node.System));
            if (!TryAwait(node, result, DefaultTimeout))
                return $"{node.Name} does not answer.";
            var answer = result.GetAwaiter().GetResult();
            value = answer.Value!;
            return answer.IsDone ? null : answer.Detail ?? $"The outcome is {answer.Outcome}.";
        });
        return value;
    }

    /// <summary>Runs until no split, merge or move is in progress in a region, and returns its groups.</summary>
    public IReadOnlyList<TestedGroup> SettledGroupsOf(TestedRegion region) =>
        Insist($"the region \"{region.Name}\" does not come to rest", region.ReadSettledGroups);

    public SimulatedNode? PickRunning(SeededRandom random) =>
        World.Nodes.Where(static node => node.State == NodeState.Running).ToList() is [_, ..] running ? random.Pick(running) : null;

    public SimulatedNode AwaitRunningNode()
    {
        RunUntil(() => World.Nodes.Any(static node => node.State == NodeState.Running), DefaultTimeout, "no node is running. Call Heal.");
        return PickRunning(_random)!;
    }

    /// <summary>Records the run's first failure, which ends the script's current wait.</summary>
    public void Fail(string message, Exception? cause = null) => _failure ??= new SimulationException(message, cause);

    /// <summary>Runs a client's step in the loop. An exception of the test's code fails the run.</summary>
    public void Guard(Action step)
    {
        try
        {
            step();
        }
        catch (Exception thrown)
        {
            Fail($"a client has thrown {thrown.GetType().Name}: {thrown.Message}", thrown);
        }
    }
}
