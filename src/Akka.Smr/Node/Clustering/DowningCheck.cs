using Akka.Configuration;

namespace Akka.Smr.Node.Clustering;

/// <summary>Finds settings with which the split brain resolver can terminate all members of a healthy group.</summary>
internal static class DowningCheck
{
    private const string Resolver = "akka.cluster.split-brain-resolver";

    /// <summary>Returns the role whose nodes the resolver counts; empty if it counts all.</summary>
    public static string CountedRole(Config config) =>
        config.GetString($"{Resolver}.{config.GetString($"{Resolver}.active-strategy")}.role") ?? "";

    /// <summary>Returns the warning for a resolver that counts a node without a replica; null if no resolver counts nodes.</summary>
    public static string? Warning(Config config)
    {
        var provider = config.GetString("akka.cluster.downing-provider-class") ?? "";
        if (!provider.StartsWith("Akka.Cluster.", StringComparison.Ordinal)
            || !provider.Contains("SplitBrainResolver", StringComparison.Ordinal))
            return null;
        var strategy = config.GetString($"{Resolver}.active-strategy") ?? "";
        if (strategy is "" or "off" or "lease-majority")
            return null;
        var counting = strategy is "keep-majority" or "static-quorum" or "keep-oldest" ? strategy : "keep-majority";
        return $"{Resolver}.active-strategy = {strategy} does not consider which nodes are members of a group. If enough other nodes "
            + "fail, it terminates all members, although they are healthy. To prevent that, first give the members a role of their own. "
            + $"Then use {counting} with {Resolver}.{counting}.role set to it on all nodes. The cluster then stops if most nodes of that "
            + "role fail. Alternatively, use lease-majority with the leases of Akka.Smr.Coordination.";
    }
}
