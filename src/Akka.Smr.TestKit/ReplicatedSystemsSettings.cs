using Akka.Actor;
using Akka.Configuration;

namespace Akka.Smr.TestKit;

/// <summary>The settings of <see cref="ReplicatedSystems"/>.</summary>
public sealed record ReplicatedSystemsSettings
{
    /// <summary>The number of nodes, from 1 to 9. Three tolerate the loss of one node, and five the loss of two.</summary>
    public int Nodes { get; init; } = 3;

    /// <summary>The group's name, for <c>Smr.Get(system).Client(name)</c>.</summary>
    public string Group { get; init; } = "replicated";

    /// <summary>Creates the state machine if its constructor has arguments; null otherwise.</summary>
    public Props? StateMachine { get; init; }

    /// <summary>
    /// Additional configuration for the nodes, which takes precedence. <c>akka.loglevel</c> is off unless it is set here.
    /// </summary>
    public Config? Config { get; init; }

    /// <summary>
    /// The timeout of operations of <see cref="ReplicatedSystems"/> that should complete quickly. The default is generous, to allow for
    /// busy machines.
    /// </summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromMinutes(1);
}
