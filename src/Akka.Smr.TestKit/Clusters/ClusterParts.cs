using Akka.Smr.TestKit.StateMachines;

namespace Akka.Smr.TestKit.Clusters;

/// <summary>The components of a simulated cluster.</summary>
internal sealed class ClusterParts
{
    public const string GroupName = "simulated";

    /// <summary>The virtual time limit for operations that should complete quickly.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    public ClusterParts(ulong seed, SimulatedClusterSettings settings)
    {
        World = new SimulatedWorld(seed);
        Chance = World.RandomOf("script");
        Alone = new InMemoryStateMachine(settings.StateMachine!, settings.Config);
        var members = Enumerable.Range(1, settings.Nodes).Select(number => $"n{number}").ToArray();
        Group = new SimulatedGroup(World, GroupName, Witness.Watch(settings.StateMachine!), members, ClusterSettings.For(settings.Config)) { Effects = settings.Effects };
        Operator = new ClusterOperator(World, Group);
        Nemesis = new ClusterNemesis(World, Operator);
        Clients = new ClusterClients(World, Group, Alone);
    }

    public SimulatedWorld World { get; }

    public SeededRandom Chance { get; }

    public SimulatedGroup Group { get; }

    /// <summary>One unreplicated copy of the state machine.</summary>
    public InMemoryStateMachine Alone { get; }

    public ExecutionRecorder Witness { get; } = new();

    public ClusterOperator Operator { get; }

    public ClusterNemesis Nemesis { get; }

    public ClusterClients Clients { get; }

    /// <summary>The readers of the events that the state machine publishes.</summary>
    public List<ClusterReader> Readers { get; } = [];

    /// <summary>A hint for failure messages on how to diagnose a non-deterministic state machine.</summary>
    public string Hint => $"If {Alone.Name} depends on anything besides its commands, or its snapshot omits part of the state, DeterminismCheck.Of<{Alone.Name}>(commands) can find the cause.";

    /// <summary>Throws if the replicas have diverged or an unexpected fault was recorded.</summary>
    public void Complain()
    {
        if (Operator.HasDiverged)
            throw Differing();
        if ((Operator.Complaint ?? Witness.Contradiction) is { } complaint)
            throw new SimulationException(complaint);
    }

    /// <summary>Creates the exception for diverged replicas.</summary>
    public SimulationException Differing() => new($"its replicas have diverged although they executed the same commands. {Hint}");
}
