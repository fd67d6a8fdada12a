using Akka.Actor;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Runtime.Dispatchers;

/// <summary>Chooses where the continuations of tasks run that an actor of the plugin completes.</summary>
internal static class Continuations
{
    /// <summary>
    /// Continuations run on the .NET thread pool, so that a caller cannot block an actor. In a simulation they run synchronously, because
    /// virtual time would keep advancing while the pool schedules them.
    /// </summary>
    public static TaskCreationOptions In(ActorSystem system) =>
        system.Scheduler is ISimulatedScheduler ? TaskCreationOptions.None : TaskCreationOptions.RunContinuationsAsynchronously;

    /// <summary>Asks a local actor that always replies. Akka.NET's own Ask continues on the thread pool in a simulation too.</summary>
    public static Task<T> AskWithoutTimeout<T>(this IActorRef actor, ActorSystem system, object message)
    {
        var reply = new TaskCompletionSource<T>(In(system));
        actor.Tell(message, ((ExtendedActorSystem)system).Provider.CreateFutureRef(reply));
        return reply.Task;
    }
}
