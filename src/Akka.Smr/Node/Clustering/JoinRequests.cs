using Akka.Actor;
using Akka.Smr.Runtime.Reflection;

namespace Akka.Smr.Node.Clustering;

/// <summary>Finds out whether a node has been asked to join an Akka.Cluster. Akka.NET has no public API for that.</summary>
internal static class JoinRequests
{
    /// <summary>Returns true while Cluster Bootstrap looks for a cluster.</summary>
    public static bool RunsClusterBootstrap(ExtendedActorSystem system) =>
        !system.SystemGuardian.GetChild(["bootstrapCoordinator"]).IsNobody();

    /// <summary>
    /// Returns true after a call of <c>Join</c> or <c>JoinSeedNodes</c>. The cluster's daemon has a child while it asks the seed nodes,
    /// and leaves its initial behavior permanently when it contacts one node.
    /// </summary>
    public static bool Exist(ExtendedActorSystem system) =>
        system.SystemGuardian.GetChild(["cluster", "core", "daemon"]) is ActorRefWithCell { Underlying: ActorCell cell } daemon
        && (daemon.Children.Any(static child => child.Path.Name.Contains("SeedNodeProcess", StringComparison.Ordinal))
            || HasChangedBehavior(cell));

    // The initial behavior is a method of the actor, and any later one is a closure.
    private static bool HasChangedBehavior(ActorCell cell) => AkkaInternals.Current.BehaviorOf(cell) is { Target: not ActorBase };
}
