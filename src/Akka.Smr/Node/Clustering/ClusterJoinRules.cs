using Akka.Configuration;

namespace Akka.Smr.Node.Clustering;

/// <summary>The way in which an application joins its Akka.Cluster without Akka.Smr.</summary>
internal enum JoinMethod
{
    /// <summary>There is none, or the settings put the <see cref="ClusterJoinFallback"/> before it.</summary>
    None,

    /// <summary>Akka.Management's Cluster Bootstrap runs, or has asked the node to join.</summary>
    ClusterBootstrap,

    /// <summary>Akka.Management has a discovery method, so the program may yet start Cluster Bootstrap.</summary>
    Discovery,

    SeedNodes,

    /// <summary>The program has called <c>Join</c> or <c>JoinSeedNodes</c>.</summary>
    Code,
}

/// <summary>
/// Decides whether the <see cref="ClusterJoinFallback"/> may run. A group's majority does not prove that no cluster exists: the split
/// brain resolver counts all nodes, and may have downed that majority.
/// </summary>
internal static class ClusterJoinRules
{
    private const string Bootstrap = "akka.management.cluster.bootstrap";

    /// <summary>Returns the method that the fallback must leave in charge.</summary>
    /// <param name="config">The configuration, including what extensions have added.</param>
    /// <param name="isExplicit">True if <c>form-cluster-after</c> is a duration.</param>
    /// <param name="runsBootstrap">True if Cluster Bootstrap's actor exists. It stops as soon as it has chosen a cluster.</param>
    /// <param name="hasAskedToJoin">True if anything has asked the node to join.</param>
    public static JoinMethod Find(Config config, bool isExplicit, bool runsBootstrap, bool hasAskedToJoin)
    {
        // Cluster Bootstrap does nothing on a node with seed nodes.
        if (config.GetStringList("akka.cluster.seed-nodes", []).Count > 0)
            return isExplicit ? JoinMethod.None : JoinMethod.SeedNodes;
        var hasDiscovery = HasDiscovery(config);
        if (runsBootstrap || StartsBootstrap(config) || (hasDiscovery && hasAskedToJoin))
            return JoinMethod.ClusterBootstrap;
        return isExplicit ? JoinMethod.None
            : hasDiscovery ? JoinMethod.Discovery
            : hasAskedToJoin ? JoinMethod.Code
            : JoinMethod.None;
    }

    private static bool StartsBootstrap(Config config) => config.GetStringList("akka.extensions", [])
        .Any(static extension => extension.Contains("ClusterBootstrapProvider", StringComparison.Ordinal));

    // The extension would be no evidence, because Akka.Management loads it for its routes.
    private static bool HasDiscovery(Config config) => config.GetString($"{Bootstrap}.contact-point-discovery.discovery-method") switch
    {
        null or "akka.discovery" =>
            config.HasPath(Bootstrap) && config.GetString("akka.discovery.method") is not (null or "" or "<method>"),
        _ => true,
    };
}
