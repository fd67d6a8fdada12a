namespace Akka.Smr.Product.Simulation.Contracts;

/// <summary>One feature of the product as an application uses it: its groups and regions, its operations and its checks.</summary>
internal interface IWorkload
{
    /// <summary>The groups and regions. The simulation configures their members and storage, and operates them.</summary>
    IReadOnlyList<Part> Parts { get; }

    /// <summary>The number of operations that have succeeded. It shows with which actions the workload has overlapped.</summary>
    long Acknowledged { get; }

    /// <summary>Returns HOCON for a node's next start. It takes precedence over the simulation's settings.</summary>
    string Settings(Host host) => "";

    /// <summary>Returns the setup for a node's next start; null for none. At most one workload of a plan may have one.</summary>
    Actor.Setup.ActorSystemSetup? Setup(Host host) => null;

    /// <summary>Starts all parts on a node whose process has just started: as proxies on a client. It must not run the world.</summary>
    void Start(Host host);

    /// <summary>Starts further operations. It is called in the loop several times a second, also during faults and runbooks.</summary>
    void Tick();

    /// <summary>Writes once to every part through a node. The result is true if all writes were acknowledged.</summary>
    Task<bool> Probe(Host host);

    /// <summary>Is called outside the loop when a fork has ended and everything serves again. It may run the world.</summary>
    void Forked(Fork fork)
    {
    }

    /// <summary>
    /// Reads the final state and judges the history. It is called once, outside the loop and after the last <see cref="Tick"/>, when all
    /// faults have ended and everything is resumed. It may run the world.
    /// </summary>
    void Verify();
}
