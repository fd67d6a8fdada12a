using Akka.Smr.TestKit.StateMachines;

namespace Akka.Smr.TestKit.Clusters;

/// <summary>What a simulated cluster consists of.</summary>
internal sealed class ClusterParts
{
    public const string GroupName = "simulated";

    /// <summary>The most virtual time that anything may take which should be soon.</summary>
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

    /// <summary>Those who read what the state machine publishes.</summary>
    public List<ClusterReader> Readers { get; } = [];

    /// <summary>Where to find out why a state machine is not what it should be.</summary>
    public string Hint => $"If {Alone.Name} depends on more than its commands, or its snapshot forgets something, DeterminismCheck.Of<{Alone.Name}>(commands) says so.";

    /// <summary>Throws what an operator would call a bug, if there is any.</summary>
    public void Complain()
    {
        if (Operator.HasDiverged)
            throw Differing();
        if ((Operator.Complaint ?? Witness.Contradiction) is { } complaint)
            throw new SimulationException(complaint);
    }

    /// <summary>What is wrong when replicas differ.</summary>
    public SimulationException Differing() => new($"its replicas have done the same commands, and differ. {Hint}");
}
