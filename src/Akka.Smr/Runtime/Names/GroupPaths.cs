using Akka.Actor;

namespace Akka.Smr.Runtime.Names;

/// <summary>
/// The names and paths of a group's actors, which are the same on every node. The actors are direct children of <c>/system</c>, because
/// only there can outside code create an actor without waiting for another actor. The replica actor lives as long as its actor system and
/// restarts happen below it, so a resolved ref to it stays valid.
/// </summary>
internal static class GroupPaths
{
    /// <summary>The name of the guardian, under <c>/system</c>.</summary>
    public const string Guardian = "smr";

    /// <summary>The name of the node liveness actor, which monitors quiesced groups, under <c>/system</c>.</summary>
    public const string NodeLiveness = "smr-vigil";

    /// <summary>The name of the actor that probes the links between followers, under <c>/system</c>.</summary>
    public const string Links = "smr-links";

    /// <summary>
    /// The name of the actor that batches the messages of many groups, under <c>/system</c>. Its existence shows that the node accepts
    /// message batches.
    /// </summary>
    public const string Batcher = "smr-post";

    /// <summary>The name of the actor whose existence shows that the node can decompress messages, under <c>/system</c>.</summary>
    public const string Compression = "smr-compression";

    /// <summary>The name of the actor that knows the role of the node's site, under <c>/system</c>.</summary>
    public const string Site = "smr-site";

    /// <summary>The name of the actor that asks whether a sender's node has the package, under <c>/system</c>.</summary>
    public const string PackageProbe = "smr-package-probe";

    /// <summary>The name of a group's replica, under <c>/system</c>.</summary>
    public static string Replica(string group) => $"smr-replica-{group}";

    /// <summary>The name of a group's proxy, under <c>/system</c>.</summary>
    public static string Proxy(string group) => $"smr-proxy-{group}";

    /// <summary>The name of a group's effect executor, under <c>/system</c>.</summary>
    public static string EffectExecutor(string group) => $"smr-calls-{group}";

    /// <summary>The name of the actor that renews the site's lease, under <c>/system</c>.</summary>
    public const string SiteLease = "smr-site-lease";

    /// <summary>The name of that actor's proxy of the third site's group, under <c>/system</c>.</summary>
    public const string SiteLeaseProxy = "smr-site-lease-proxy";

    /// <summary>The path of a group's replica on the given node.</summary>
    public static ActorPath ReplicaAt(Address node, string group) => AddressCache.SystemAt(node) / Replica(group);

    /// <summary>The path of the message batch actor on the given node.</summary>
    public static ActorPath BatcherAt(Address node) => new RootActorPath(node) / "system" / Batcher;

    /// <summary>The path of the compression negotiator on the given node.</summary>
    public static ActorPath CompressionAt(Address node) => new RootActorPath(node) / "system" / Compression;

    /// <summary>Returns true for the path of a plugin actor that is a sibling of the guardian, on any node.</summary>
    public static bool IsPluginActor(ActorPath path) =>
        path is { Depth: 2, Parent.Name: "system" } && path.Name.StartsWith("smr-", StringComparison.Ordinal);
}
