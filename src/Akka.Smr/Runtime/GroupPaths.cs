using Akka.Actor;

namespace Akka.Smr.Runtime;

/// <summary>
/// Where a group's actors are, the same on every node: directly below "system", since only there an actor can be made from outside
/// without waiting for another one. The replica lives as long as its actor system: whatever restarts, restarts below it, so that a
/// ref to it, resolved once, stays good.
/// </summary>
internal static class GroupPaths
{
    /// <summary>The guardian, under "system".</summary>
    public const string Guardian = "smr";

    /// <summary>What watches over the groups that sleep, under "system".</summary>
    public const string Vigil = "smr-vigil";

    /// <summary>What carries the messages of many groups together, under "system". That it is there says that the node reads packets.</summary>
    public const string Post = "smr-post";

    /// <summary>The name of a group's replica, under "system".</summary>
    public static string Replica(string group) => $"smr-replica-{group}";

    /// <summary>The name of a group's proxy, under "system".</summary>
    public static string Proxy(string group) => $"smr-proxy-{group}";

    /// <summary>The name of the actor that makes a group's calls to the outside, under "system".</summary>
    public static string Calls(string group) => $"smr-calls-{group}";

    /// <summary>The replica of a group on the node at an address.</summary>
    public static ActorPath ReplicaAt(Address node, string group) => AddressCache.SystemAt(node) / Replica(group);

    /// <summary>The post of the node at an address.</summary>
    public static ActorPath PostAt(Address node) => new RootActorPath(node) / "system" / Post;

    /// <summary>Whether it is one of those beside the guardian, on any node.</summary>
    public static bool IsOfPlugin(ActorPath path) => path is { Depth: 2, Parent.Name: "system" } && path.Name.StartsWith("smr-", StringComparison.Ordinal);
}
