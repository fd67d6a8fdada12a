using Akka.Actor;

namespace Akka.Smr.Tests.Groups;

/// <summary>Waits for an actor's termination from outside the actor system.</summary>
internal static class ActorTermination
{
    /// <summary>Completes with true when a local actor has terminated.</summary>
    public static async Task<bool> WatchAsync(this IActorRef actor, TimeSpan timeout)
    {
        var system = ((IInternalActorRef)actor).Provider.Settings.System;
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        system.ActorOf(Props.Create(() => new Watcher(actor, ended)));
        await ended.Task.WaitAsync(timeout);
        return true;
    }

    private sealed class Watcher(IActorRef actor, TaskCompletionSource ended) : UntypedActor
    {
        protected override void PreStart() => Context.Watch(actor);

        protected override void OnReceive(object message)
        {
            if (message is Terminated)
                ended.TrySetResult();
        }
    }
}
