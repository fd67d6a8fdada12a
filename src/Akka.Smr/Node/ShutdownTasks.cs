using Akka.Actor;

namespace Akka.Smr.Node;

/// <summary>
/// Registers the plugin's CoordinatedShutdown tasks. Leadership is transferred and snapshots are taken before the node leaves its cluster,
/// and the groups' actors stop while their dependencies are still running.
/// </summary>
internal static class ShutdownTasks
{
    public static void Register(ExtendedActorSystem system, IActorRef guardian)
    {
        AskIn(CoordinatedShutdown.PhaseBeforeClusterShutdown, "smr-hand-over", system, guardian, TransferLeaderships.Instance);
        AskIn(CoordinatedShutdown.PhaseClusterShardingShutdownRegion, "smr-snapshot", system, guardian, TakeFinalSnapshots.Instance);
        AskIn(CoordinatedShutdown.PhaseBeforeActorSystemTerminate, "smr-stop-groups", system, guardian, StopGroups.Instance);
    }

    /// <summary>
    /// Makes a phase wait until an actor replies with <see cref="Done"/>. Only the phase's own timeout, which uses the scheduler, limits
    /// the wait. A timeout on the Ask would use the real clock, even in a simulation.
    /// </summary>
    public static void AskIn(string phase, string task, ActorSystem system, IActorRef actor, object request) =>
        CoordinatedShutdown.Get(system).AddTask(phase, task, () => actor.Ask<Done>(request, Timeout.InfiniteTimeSpan));
}
