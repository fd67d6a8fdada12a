using Akka.Smr.TestKit.StateMachines;

namespace Akka.Smr.TestKit.Clusters;

/// <summary>The components of a simulated cluster.</summary>
internal sealed class ClusterParts
{
    public const string GroupName = "simulated";

    /// <summary>The virtual time limit for operations that should complete quickly.</summary>
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromMinutes(1);

    public ClusterParts(ulong seed, SimulatedClusterSettings settings)
    {
        World = new SimulatedWorld(seed);
        Random = World.RandomOf("script");
        Releases = new ClusterReleases(settings, Recorder);
        var members = Enumerable.Range(1, settings.Nodes).Select(number => $"n{number}").ToArray();
        Group = new SimulatedGroup(World, GroupName, settings.StateMachine!, members, ClusterSettings.For(settings.Config));
        Operator = new ClusterOperator(World, Group, Releases);
        Deployer = new ClusterDeployer(World, Group, Operator, Releases, settings.Releases);
        Nemesis = new ClusterNemesis(World, Operator, settings.Releases.Count > 0 ? Deployer : null);
        Clients = new ClusterClients(World, Group, message => Reference.IsQuery(message));
    }

    public SimulatedWorld World { get; }

    public SeededRandom Random { get; }

    public SimulatedGroup Group { get; }

    /// <summary>One unreplicated copy of the state machine, in the release that was deployed last.</summary>
    public InMemoryStateMachine Reference => Releases.ReferenceOf(Releases.Target);

    public ExecutionRecorder Recorder { get; } = new();

    public ClusterReleases Releases { get; }

    public ClusterOperator Operator { get; }

    public ClusterDeployer Deployer { get; }

    public ClusterNemesis Nemesis { get; }

    public ClusterClients Clients { get; }

    /// <summary>The readers of the events that the state machine publishes.</summary>
    public List<ClusterReader> Readers { get; } = [];

    /// <summary>A hint for failure messages on how to diagnose a non-deterministic state machine.</summary>
    public string Hint =>
        (Deployer.CanRollBack ? "A release that changes the result of an existing command needs a new [StateMachineVersion]. " : "")
        + $"If {Reference.Name} depends on anything besides its commands, or its snapshot omits part of the state, "
        + $"DeterminismCheck.Of<{Reference.Name}>(commands) can find the cause.";

    /// <summary>Throws if the replicas have diverged or an unexpected fault was recorded.</summary>
    public void ThrowIfFailed()
    {
        if (!Deployer.IsFaultExpected && Deployer.Fault is { } fault)
            throw new SimulationException($"the deployment has stopped: {fault}");
        if (!Deployer.IsFaultExpected && Operator.Divergence is not null)
            throw DivergenceError();
        if ((Operator.UnexpectedFault ?? Recorder.Contradiction) is { } problem)
            throw new SimulationException(problem);
    }

    /// <summary>Creates the exception for diverged replicas.</summary>
    public SimulationException DivergenceError() =>
        new($"its replicas have diverged although they executed the same commands. {Hint} {Operator.Divergence}".TrimEnd());
}
