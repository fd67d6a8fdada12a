using Akka.Actor;

namespace Akka.Smr.Node;

/// <summary>The plugin's part in the coordinated shutdown: leadership is handed over before the node leaves its cluster, and the group's actors stop while everything they need is still there.</summary>
internal static class ShutdownTasks
{
    public static void Arrange(ExtendedActorSystem system, IActorRef guardian)
    {
        AskIn(CoordinatedShutdown.PhaseBeforeClusterShutdown, "smr-hand-over", system, guardian, HandOver.Instance);
        AskIn(CoordinatedShutdown.PhaseBeforeActorSystemTerminate, "smr-stop-groups", system, guardian, StopGroups.Instance);
    }

    /// <summary>
    /// Has a phase wait until an actor answers with <see cref="Done"/>. The phase's own time-out bounds that, by the scheduler; one of the question would
    /// go by the real clock, also in a simulation.
    /// </summary>
    public static void AskIn(string phase, string task, ActorSystem system, IActorRef actor, object question) =>
        CoordinatedShutdown.Get(system).AddTask(phase, task, () => actor.Ask<Done>(question, Timeout.InfiniteTimeSpan));
}
