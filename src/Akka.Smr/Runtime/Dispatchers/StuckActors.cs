using Akka.Actor;
using Akka.Dispatch.SysMsg;

namespace Akka.Smr.Runtime.Dispatchers;

/// <summary>
/// Lets a parent continue without a child that is stuck in a message. Such a child cannot stop, and Akka.NET stops or restarts an actor,
/// and terminates an actor system, only after all children have stopped. These methods may be called from any thread.
/// </summary>
internal static class StuckActors
{
    /// <summary>Returns false once the child has terminated or has been abandoned.</summary>
    public static bool IsChildOf(IActorRef parent, IActorRef child) =>
        parent is ActorRefWithCell local && local.Underlying.ChildrenContainer.Contains(child);

    /// <summary>Returns true if the actor is stopping or restarting, and so has told its children to stop, or if it has stopped.</summary>
    public static bool IsWaitingForChildren(IActorRef actor) => actor is ActorRefWithCell { Underlying.ChildrenContainer.IsNormal: false };

    /// <summary>
    /// Makes the parent treat the child as terminated, as Akka.NET does for a child on a lost node. The child must have been told to stop.
    /// It does so if its message ever ends, and the parent ignores that second notification.
    /// </summary>
    public static void Abandon(IActorRef parent, IActorRef child) =>
        ((IInternalActorRef)parent).SendSystemMessage(
            new DeathWatchNotification(child, existenceConfirmed: true, addressTerminated: false));
}
