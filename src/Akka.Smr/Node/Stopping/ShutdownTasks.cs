using Akka.Actor;
using Akka.Smr.Model;
using Akka.Smr.Model.Settings;
using Akka.Smr.Runtime.Reflection;

namespace Akka.Smr.Node.Stopping;

/// <summary>
/// Registers the plugin's CoordinatedShutdown tasks. Leadership is transferred first, and the groups' actors stop last, while their
/// dependencies are still running. In between, the proxies close, and then the final snapshots and archives are written. In an
/// Akka.Cluster those steps wait until the node has left, because its shards and singletons call the groups until then.
/// </summary>
internal static class ShutdownTasks
{
    private const string LastPhaseInCluster = CoordinatedShutdown.PhaseBeforeActorSystemTerminate;

    // A wait must end before its phase does.
    private const double ShareOfPhase = 0.8;

    // With the earlier phases, this fits in a grace period of 60 s.
    private static readonly TimeSpan ExtendedTimeout = TimeSpan.FromSeconds(40);

    public static void Register(ExtendedActorSystem system, IActorRef guardian, SmrSettings settings)
    {
        AskIn(CoordinatedShutdown.PhaseBeforeClusterShutdown, "smr-hand-over", system, guardian, TransferLeaderships.Instance);
        AskIn(CoordinatedShutdown.PhaseBeforeActorSystemTerminate, "smr-stop-groups", system, guardian, StopGroups.Instance);
        var isInCluster = BootstrapValidator.IsInCluster(system);
        if (isInCluster)
        {
            CoordinatedShutdown.Get(system).AddTask(CoordinatedShutdown.PhaseBeforeServiceUnbind, "smr-depart", () => Depart(system));
            var limit = ShareOfPhase * TimeoutOf(system, CoordinatedShutdown.PhaseClusterShutdown);
            AskIn(CoordinatedShutdown.PhaseClusterExiting, "smr-await-singletons", system, guardian, AwaitClusterActors.Instance);
            AskIn(CoordinatedShutdown.PhaseClusterShutdown, "smr-close-proxies", system, guardian, CloseProxies.Instance);
            AskIn(CoordinatedShutdown.PhaseClusterShutdown, "smr-await-nodes", system, guardian, new AwaitStoppingNodes(limit));
        }

        // Snapshots that need longer than the last phase allows stay in the phase whose timeout the application has raised for them.
        if (AreSnapshotsLast(system, settings))
            guardian.Tell(new RunBeforeStop(guardian, TakeFinalSnapshots.Instance), ActorRefs.NoSender);
        else
            AskIn(CoordinatedShutdown.PhaseClusterShardingShutdownRegion, "smr-snapshot", system, guardian, TakeFinalSnapshots.Instance);
    }

    /// <summary>Returns the time for the final snapshots. In the last phase, they must leave some for the release of a slot.</summary>
    public static TimeSpan SnapshotLimit(ExtendedActorSystem system, SmrSettings settings) => AreSnapshotsLast(system, settings)
        ? TimeSpan.FromTicks(Math.Min(settings.StopSnapshotTimeout.Ticks, LimitAfterProxiesClose(system).Ticks))
        : settings.StopSnapshotTimeout;

    /// <summary>Like <see cref="AskIn"/>, in the last phase in which the proxies take requests.</summary>
    public static void AskBeforeProxiesClose(string task, ExtendedActorSystem system, IActorRef actor, object request) => AskIn(
        BootstrapValidator.IsInCluster(system) ? CoordinatedShutdown.PhaseClusterExitingDone : CoordinatedShutdown.PhaseServiceStop,
        task, system, actor, request);

    /// <summary>Like <see cref="AskIn"/>, when the proxies have completed their commands and the replicas still run.</summary>
    public static void AskAfterProxiesClose(string task, ExtendedActorSystem system, IActorRef guardian, IActorRef actor, object request)
    {
        if (BootstrapValidator.IsInCluster(system))
            guardian.Tell(new RunBeforeStop(actor, request), ActorRefs.NoSender);
        else
            AskIn(CoordinatedShutdown.PhaseClusterLeave, task, system, actor, request);
    }

    /// <summary>Returns the time that a step of <see cref="AskAfterProxiesClose"/> may take, so that it ends before its phase.</summary>
    public static TimeSpan LimitAfterProxiesClose(ExtendedActorSystem system) => ShareOfPhase * TimeoutOf(
        system, BootstrapValidator.IsInCluster(system) ? LastPhaseInCluster : CoordinatedShutdown.PhaseClusterLeave);

    /// <summary>Raises <see cref="LimitAfterProxiesClose"/> in an Akka.Cluster, unless the application has set that timeout.</summary>
    public static void ExtendLimitAfterProxiesClose(ActorSystem system)
    {
        var isChosen = system.Settings.Config.HasPath($"akka.coordinated-shutdown.phases.{LastPhaseInCluster}.timeout");
        if (!isChosen && TimeoutOf(system, LastPhaseInCluster) < ExtendedTimeout)
            AkkaInternals.Current.SetTimeout(CoordinatedShutdown.Get(system), LastPhaseInCluster, ExtendedTimeout);
    }

    /// <summary>
    /// Makes a phase wait until an actor replies with <see cref="Done"/>. Only the phase's own timeout, which uses the scheduler, limits
    /// the wait. A timeout on the Ask would use the real clock, even in a simulation.
    /// </summary>
    public static void AskIn(string phase, string task, ActorSystem system, IActorRef actor, object request) =>
        CoordinatedShutdown.Get(system).AddTask(phase, task, () => actor.Ask<Done>(request, Timeout.InfiniteTimeSpan));

    /// <summary>A node that was downed may return with its storage, so it announces no departure.</summary>
    private static Task<Done> Depart(ExtendedActorSystem system)
    {
        var isDowned = CoordinatedShutdown.Get(system).ShutdownReason is CoordinatedShutdown.ClusterDowningReason;
        FollowReports.Of(system).IsLeaving = !isDowned;
        return Task.FromResult(Done.Instance);
    }

    private static bool AreSnapshotsLast(ExtendedActorSystem system, SmrSettings settings) =>
        BootstrapValidator.IsInCluster(system) && settings.StopSnapshotTimeout <= TimeoutOf(system, LastPhaseInCluster);

    private static TimeSpan TimeoutOf(ActorSystem system, string phase) => CoordinatedShutdown.Get(system).Timeout(phase);
}
