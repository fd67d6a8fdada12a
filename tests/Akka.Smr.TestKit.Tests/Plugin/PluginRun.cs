using Akka.Smr.Protocol.Messages;

namespace Akka.Smr.TestKit.Tests.Plugin;

/// <summary>
/// Runs complete nodes on a simulated network and simulated disks: the extension, proxies, replicas, journals, snapshot stores and state
/// machines, as users run them. Clients on every node write and read while the seed's faults are injected. Then all faults are healed, and
/// the replies that clients received are checked.
/// </summary>
internal sealed class PluginRun
{
    private static readonly TimeSpan FaultPeriod = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RecoveryTimeout = TimeSpan.FromSeconds(90);

    private readonly PluginWorld _plugin;
    private readonly PluginNemesis _nemesis;

    private PluginRun(ulong seed, PluginScenario scene)
    {
        _plugin = new PluginWorld(seed, scene);
        _nemesis = new PluginNemesis(_plugin);
    }

    /// <summary>The number of operations that succeeded.</summary>
    public int Done => History.Done;

    /// <summary>The trace of the run.</summary>
    public SimulationTrace Trace => World.Trace;

    /// <summary>Counts, by name, of the faults that were injected, took effect or were detected, and of the checked reads.</summary>
    public IEnumerable<KeyValuePair<string, long>> FaultCounts =>
    [
        .. _nemesis.Injected,
        .. World.Faults,
        .. _plugin.Counter.Checked,
        new("damage found", _plugin.Operator.DamagesFound),
        new("quarantine heard", _plugin.Operator.QuarantinesReported),
    ];

    private History History => _plugin.History;

    private SimulatedWorld World => _plugin.World;

    /// <summary>Runs a seed and checks the result.</summary>
    /// <exception cref="SimulationException">A guarantee was violated.</exception>
    public static PluginRun Of(ulong seed, PluginScenario? scene = null) => SimulatedWorld.Run(() => Run(seed, scene));

    private static PluginRun Run(ulong seed, PluginScenario? scene)
    {
        var run = new PluginRun(seed, scene ?? new PluginScenario());
        try
        {
            run.Execute();
            return run;
        }
        catch (Exception failure) when (!failure.Message.StartsWith("Seed ", StringComparison.Ordinal))
        {
            throw run.Failure($"{failure.GetType().Name}: {failure.Message}", failure);
        }
    }

    private void Execute()
    {
        foreach (var node in World.Nodes)
            _plugin.Start(node);
        World.RunUntil(() => History.Done > 10, TimeSpan.FromSeconds(30));
        var end = World.Now + FaultPeriod;
        while (World.Now < end)
        {
            _nemesis.InjectNext();
            World.RunFor(_nemesis.Pause());
            Operate();
        }

        _nemesis.Heal();
        AwaitService();
        AwaitAgreement();
        if (PluginChecker.Check(_plugin) is { } wrong)
            throw Failure(wrong);
    }

    private void Operate()
    {
        _plugin.Operator.Operate();
        if (_plugin.Operator.Violation is { } violation)
            throw Failure(violation);
    }

    /// <summary>Waits until the group serves again and every client has received a reply or has stopped.</summary>
    private void AwaitService()
    {
        var before = History.Done;
        var deadline = World.Now + RecoveryTimeout;
        while (History.Done < before + 20)
        {
            if (World.Now > deadline)
                throw Failure($"the group does not serve after healing: {DescribeReplicas()}");
            Operate();
            World.RunFor(TimeSpan.FromMilliseconds(500));
        }

        _plugin.IsOver = true;

        // A proxy replies within its request timeout.
        World.RunFor(TimeSpan.FromSeconds(5));
    }

    /// <summary>Waits until all replicas are healthy and have applied the same entries.</summary>
    private void AwaitAgreement()
    {
        var deadline = World.Now + RecoveryTimeout;
        while (true)
        {
            var statuses = Statuses();
            if (statuses.All(status =>
                status.IsHealthy && status.AppliedIndex == status.LastLogIndex && status.AppliedIndex == statuses[0].AppliedIndex))
                return;
            if (World.Now > deadline)
                throw Failure($"the replicas do not agree after healing: {DescribeReplicas()}");
            Operate();
            World.RunFor(TimeSpan.FromMilliseconds(500));
        }
    }

    private List<GroupStatus> Statuses() =>
        [.. PluginWorld.Members.Select(name => _plugin.AskReplica<StatusReport>(name, GetStatus.Instance).Status)];

    private string DescribeReplicas() => string.Join("; ", Statuses().Select(Describe));

    private static string Describe(GroupStatus status) =>
        $"{status.Node} {status.Role} term {status.Term} applied {status.AppliedIndex} of {status.LastLogIndex} {status.Fault}";

    private SimulationException Failure(string what, Exception? cause = null) =>
        new($"Seed {World.Seed} (SMR_PLUGIN_FROM={World.Seed} SMR_PLUGIN_SEEDS=1 repeats it): {what}.", cause) { Trace = Trace };
}
