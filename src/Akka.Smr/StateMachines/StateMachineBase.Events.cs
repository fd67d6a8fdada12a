namespace Akka.Smr.StateMachines;

/// <content>Event publishing.</content>
public abstract partial class StateMachineBase
{
    /// <summary>
    /// Publishes an event to the group's feed. Call it in a command handler. Readers receive the event once, in order, after the command is
    /// committed. If the command fails, the event is discarded. Events are not part of the state and stay in memory only briefly. See
    /// <see cref="SmrClient.ReadEvents"/>, and the <c>Akka.Smr.Events</c> package for event streams.
    /// </summary>
    /// <param name="happened">The event. Its serialized size must be less than 64 KiB and must fit in a remoting frame.</param>
    protected void Publish(object happened) => Definition.ScheduledWork.Publish(happened);
}
