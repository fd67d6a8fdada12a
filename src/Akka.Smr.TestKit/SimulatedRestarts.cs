namespace Akka.Smr.TestKit;

/// <summary>The way in which a deployment restarts the nodes of a <see cref="SimulatedCluster"/>.</summary>
public enum SimulatedRestarts
{
    /// <summary>Each node shuts down gracefully, once the previous one is healthy and has caught up.</summary>
    OrderlyOneByOne = 0,

    /// <summary>Each node is killed or loses power, once the previous one is healthy and has caught up.</summary>
    UncleanOneByOne = 1,

    /// <summary>All nodes shut down gracefully at the same time.</summary>
    OrderlyAllAtOnce = 2,

    /// <summary>All nodes are killed or lose power at the same time.</summary>
    UncleanAllAtOnce = 3,
}
