using Akka.Actor;

namespace Akka.Smr.Runtime;

/// <summary>Chooses where the continuations of tasks run that an actor of the plugin completes.</summary>
internal static class Continuations
{
    /// <summary>
    /// Continuations run on the .NET thread pool, so that a caller cannot block an actor. In a simulation they run synchronously, because
    /// virtual time would keep advancing while the pool schedules them.
    /// </summary>
    public static TaskCreationOptions In(ActorSystem system) =>
        system.Scheduler is ISimulatedScheduler ? TaskCreationOptions.None : TaskCreationOptions.RunContinuationsAsynchronously;
}
