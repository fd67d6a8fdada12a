using Akka.Smr.TestKit.StateMachines;

namespace Akka.Smr.TestKit.Clusters;

/// <summary>The components of a simulated cluster that runs a replicated actor.</summary>
internal sealed class ClusterParts : NodeParts
{
    public const string GroupName = "simulated";

    private readonly StateMachineModel? _model;
    private readonly Action<SimulatedCluster> _script;

    public ClusterParts(ulong seed, SimulatedClusterSettings settings, Action<SimulatedCluster> script)
        : base(seed, settings.Nodes)
    {
        _model = settings.Model;
        _script = script;
        Releases = new ClusterReleases(settings, Recorder);
        Group = new SimulatedGroup(World, GroupName, settings.StateMachine!, Nodes, ClusterSettings.For(settings.Config));
        Operator = new ClusterOperator(World, Timeline, Group, Releases);
        Deployer = new ClusterDeployer(World, Operator, Releases, settings.Releases);
        Nemesis = new ClusterNemesis(World, Operator, settings.Releases.Count > 0 ? Deployer : null);
        Clients = new ClusterClients(World, Group, message => Reference.IsQuery(message));
    }

    public SimulatedGroup Group { get; }

    /// <summary>One unreplicated copy of the state machine, in the release that was deployed last.</summary>
    public InMemoryStateMachine Reference => Releases.ReferenceOf(Releases.Target);

    public ExecutionRecorder Recorder { get; } = new();

    public ClusterReleases Releases { get; }

    public override ClusterOperator Operator { get; }

    public override ClusterDeployer Deployer { get; }

    public override ClusterNemesis Nemesis { get; }

    public ClusterClients Clients { get; }

    /// <summary>The readers of the events that the state machine publishes.</summary>
    public List<ClusterReader> Readers { get; } = [];

    public override string Hint =>
        (Deployer.CanRollBack ? "A release that changes the result of an existing command needs a new [StateMachineVersion]. " : "")
        + $"If {Reference.Name} depends on anything besides its commands, or its snapshot omits part of the state, "
        + $"DeterminismCheck.Of<{Reference.Name}>(commands) can find the cause.";

    public override bool HasOpenCalls => Clients.OpenCalls > 0;

    public override long Run()
    {
        foreach (var node in World.Nodes)
            Operator.Start(node);
        _script(new SimulatedCluster(this));
        return new FinalVerification(this).Verify(_model);
    }

    public override void StopClients() => Clients.Stop();

    public override void PauseClients() => Clients.Pause();

    public override void ResumeClients() => Clients.ResumeInNewSessions();

    public override IReadOnlyList<string> ApplicationGroups() => [GroupName];

    protected override string? FindFailure() => base.FindFailure() ?? Recorder.Contradiction;
}
