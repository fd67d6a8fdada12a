using Akka.Smr.Protocol.Messages;

namespace Akka.Smr.TestKit.Tests.Plugin;

/// <summary>
/// Runs complete nodes on a simulated network and simulated disks: the extension, proxies, replicas, journals, snapshot stores and state
/// machines, as users run them. Clients on every node write and read while the seed's faults are injected. Then all faults are healed, and
/// the replies that clients received are checked.
/// </summary>
internal sealed class PluginRun
{
    private static readonly TimeSpan Turmoil = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Convalescence = TimeSpan.FromSeconds(90);

    private readonly PluginWorld _plugin;
    private readonly PluginNemesis _nemesis;

    private PluginRun(ulong seed, PluginScene scene)
    {
        _plugin = new PluginWorld(seed, scene);
        _nemesis = new PluginNemesis(_plugin);
    }

    /// <summary>The number of operations that succeeded.</summary>
    public int Done => History.Done;

    /// <summary>The trace of the run.</summary>
    public SimulationTrace Trace => World.Trace;

    /// <summary>Counts, by name, of the faults that were injected, took effect or were detected, and of the checked reads.</summary>
    public IEnumerable<KeyValuePair<string, long>> Troubles =>
    [
        .. _nemesis.Dealt,
        .. World.Faults,
        .. _plugin.Counter.Judged,
        new("damage found", _plugin.Operator.DamagesFound),
        new("quarantine heard", _plugin.Operator.QuarantinesHeard),
    ];

    private History History => _plugin.History;

    private SimulatedWorld World => _plugin.World;

    /// <summary>Runs a seed and checks the result.</summary>
    /// <exception cref="SimulationException">A guarantee was violated.</exception>
    public static PluginRun Of(ulong seed, PluginScene? scene = null) => SimulatedWorld.Run(() => Play(seed, scene));

    private static PluginRun Play(ulong seed, PluginScene? scene)
    {
        var run = new PluginRun(seed, scene ?? new PluginScene());
        try
        {
            run.All();
            return run;
        }
        catch (Exception failure) when (!failure.Message.StartsWith("Seed ", StringComparison.Ordinal))
        {
            throw run.Broken($"{failure.GetType().Name}: {failure.Message}", failure);
        }
    }

    private void All()
    {
        foreach (var node in World.Nodes)
            _plugin.Start(node);
        World.RunUntil(() => History.Done > 10, TimeSpan.FromSeconds(30));
        var end = World.Now + Turmoil;
        while (World.Now < end)
        {
            _nemesis.Strike();
            World.RunFor(_nemesis.Pause());
            Operate();
        }

        _nemesis.Heal();
        AwaitService();
        AwaitAgreement();
        if (PluginJudge.Judge(_plugin) is { } wrong)
            throw Broken(wrong);
    }

    private void Operate()
    {
        _plugin.Operator.Operate();
        if (_plugin.Operator.Complaint is { } complaint)
            throw Broken(complaint);
    }

    /// <summary>Waits until the group serves again and every client has received a reply or has stopped.</summary>
    private void AwaitService()
    {
        var before = History.Done;
        var deadline = World.Now + Convalescence;
        while (History.Done < before + 20)
        {
            if (World.Now > deadline)
                throw Broken($"the group does not serve after healing: {DescribeReplicas()}");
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
        var deadline = World.Now + Convalescence;
        while (true)
        {
            var statuses = Statuses();
            if (statuses.All(status => status.IsHealthy && status.AppliedIndex == status.LastLogIndex && status.AppliedIndex == statuses[0].AppliedIndex))
                return;
            if (World.Now > deadline)
                throw Broken($"the replicas do not agree after healing: {DescribeReplicas()}");
            Operate();
            World.RunFor(TimeSpan.FromMilliseconds(500));
        }
    }

    private List<GroupStatus> Statuses() =>
        [.. PluginWorld.Members.Select(name => _plugin.AskReplica<StatusReport>(name, GetStatus.Instance).Status)];

    private string DescribeReplicas() => string.Join("; ", Statuses().Select(Describe));

    private static string Describe(GroupStatus status) =>
        $"{status.Node} {status.Role} term {status.Term} applied {status.AppliedIndex} of {status.LastLogIndex} {status.Fault}";

    private SimulationException Broken(string what, Exception? cause = null) =>
        new($"Seed {World.Seed} (SMR_PLUGIN_FROM={World.Seed} SMR_PLUGIN_SEEDS=1 repeats it): {what}.", cause) { Trace = Trace };
}
