using Akka.Actor;

namespace Akka.Smr.TestKit.Tests.Plugin;

/// <summary>
/// The parameters of a run. The default must pass. Other values break a guarantee on purpose, to show that the checks detect it.
/// </summary>
internal sealed record PluginScenario
{
    /// <summary>
    /// The consistency of the clients' queries. Null selects lease reads for every third seed and linearizable reads for the others.
    /// </summary>
    public ReadConsistency? Read { get; init; }

    /// <summary>Returns the read consistency for a seed.</summary>
    public ReadConsistency ReadUnder(ulong seed) => Read ?? (seed % 3 == 0 ? ReadConsistency.Lease : ReadConsistency.Linearizable);

    /// <summary>Returns the state machine for a node name.</summary>
    public Func<string, Props> Machine { get; init; } = static _ => Props.Create(() => new Store());

    /// <summary>If false, the plugin does not compare the replicas' results, so only the run's own checks can find a difference.</summary>
    public bool ComparesResults { get; init; } = true;

    /// <summary>If true, the trace keeps its text.</summary>
    public bool KeepsText { get; init; }

    /// <summary>If true, clients retry a command without a session when its outcome is unknown, which is incorrect.</summary>
    public bool ClientsRepeatBlindly { get; init; }

    /// <summary>If true, clients send local reads where they need a bounded read, which is incorrect.</summary>
    public bool ClientsForgetBounds { get; init; }
}
