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
        Reference = new InMemoryStateMachine(settings.StateMachine!, settings.Config);
        var members = Enumerable.Range(1, settings.Nodes).Select(number => $"n{number}").ToArray();
        Group = new SimulatedGroup(World, GroupName, Recorder.Watch(settings.StateMachine!), members,
            ClusterSettings.For(settings.Config))
        { Effects = settings.Effects };
        Operator = new ClusterOperator(World, Group);
        Nemesis = new ClusterNemesis(World, Operator);
        Clients = new ClusterClients(World, Group, Reference);
    }

    public SimulatedWorld World { get; }

    public SeededRandom Random { get; }

    public SimulatedGroup Group { get; }

    /// <summary>One unreplicated copy of the state machine.</summary>
    public InMemoryStateMachine Reference { get; }

    public ExecutionRecorder Recorder { get; } = new();

    public ClusterOperator Operator { get; }

    public ClusterNemesis Nemesis { get; }

    public ClusterClients Clients { get; }

    /// <summary>The readers of the events that the state machine publishes.</summary>
    public List<ClusterReader> Readers { get; } = [];

    /// <summary>A hint for failure messages on how to diagnose a non-deterministic state machine.</summary>
    public string Hint =>
        $"If {Reference.Name} depends on anything besides its commands, or its snapshot omits part of the state, "
        + $"DeterminismCheck.Of<{Reference.Name}>(commands) can find the cause.";

    /// <summary>Throws if the replicas have diverged or an unexpected fault was recorded.</summary>
    public void ThrowIfFailed()
    {
        if (Operator.HasDiverged)
            throw DivergenceError();
        if ((Operator.UnexpectedFault ?? Recorder.Contradiction) is { } problem)
            throw new SimulationException(problem);
    }

    /// <summary>Creates the exception for diverged replicas.</summary>
    public SimulationException DivergenceError() => new($"its replicas have diverged although they executed the same commands. {Hint}");
}
