using Akka.Actor;

namespace Akka.Smr.Runtime;

/// <summary>Where code goes on that has waited for an actor of the plugin.</summary>
internal static class Continuations
{
    /// <summary>
    /// On .NET's pool, so that a caller holds no actor up. In a simulation at once, within the event that was waited for: virtual time would run
    /// on for as long as the pool takes.
    /// </summary>
    public static TaskCreationOptions In(ActorSystem system) =>
        system.Scheduler is ISimulatedScheduler ? TaskCreationOptions.None : TaskCreationOptions.RunContinuationsAsynchronously;
}
