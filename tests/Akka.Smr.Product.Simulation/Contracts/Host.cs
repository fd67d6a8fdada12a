using Akka.Actor;

namespace Akka.Smr.Product.Simulation.Contracts;

/// <summary>A node that runs the application.</summary>
internal sealed class Host(SimulatedNode node, string site, bool isClient)
{
    public SimulatedNode Node => node;

    public string Name => node.Name;

    public string Site => site;

    /// <summary>True for a node with only proxies. Operators do not stop it, so it outlives forks. It can crash.</summary>
    public bool IsClient => isClient;

    /// <summary>True for a copy in a staging cluster. It must run no clients or readers, and its effects must reach nothing.</summary>
    public bool IsClone { get; init; }

    /// <summary>
    /// The application's build, from 0 to 3. An odd release can be rolled back to the one before it, also after all nodes have run it. An
    /// even one may raise versions, and is rolled back only while some member of each group has never run it.
    /// </summary>
    public int Release { get; set; }

    /// <summary>The number of starts. The tasks of an earlier process never complete.</summary>
    public int Starts { get; set; }

    public bool IsRunning => node.State == NodeState.Running;

    public ActorSystem System => node.System;

    public Smr Smr => Smr.Get(node.System);

    public override string ToString() => Name;
}
