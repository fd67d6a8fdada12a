using Akka.Configuration;

namespace Akka.Smr.Node.Clustering;

/// <summary>Decides whether an application has its own way to join an Akka.Cluster. Both functions are pure.</summary>
internal static class ClusterJoinRules
{
    private const string Bootstrap = "akka.management.cluster.bootstrap";

    /// <summary>Returns true if Cluster Bootstrap chooses the cluster, so that the <see cref="ClusterJoinFallback"/> must not.</summary>
    /// <param name="config">The configuration, including what extensions have added.</param>
    /// <param name="runsBootstrap">True if Cluster Bootstrap's actor exists. It stops as soon as it has chosen a cluster.</param>
    /// <param name="hasAskedToJoin">True if anything has asked the node to join.</param>
    public static bool UsesBootstrap(Config config, bool runsBootstrap, bool hasAskedToJoin) =>
        !HasSeedNodes(config) && (runsBootstrap || StartsBootstrap(config) || (HasDiscovery(config) && hasAskedToJoin));

    /// <summary>Returns true if the node tries to join a cluster, or has a discovery method with which it may yet do so.</summary>
    /// <inheritdoc cref="UsesBootstrap" path="/param" />
    public static bool HasWayToJoin(Config config, bool runsBootstrap, bool hasAskedToJoin) =>
        hasAskedToJoin || runsBootstrap || HasSeedNodes(config) || StartsBootstrap(config) || HasDiscovery(config);

    // Cluster Bootstrap does nothing on a node with seed nodes.
    private static bool HasSeedNodes(Config config) => config.GetStringList("akka.cluster.seed-nodes", []).Count > 0;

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
