using Akka.Actor;

namespace Akka.Smr.Runtime.Timers;

/// <summary>
/// The base class of actors with <see cref="ActorTimers"/>. It discards the messages of cancelled timers, and cancels all timers before the
/// actor stops or restarts.
/// </summary>
internal abstract class TimerActor : UntypedActor
{
    /// <summary>The timers of this actor, which it may share with its components.</summary>
    protected ActorTimers Timers { get; } = new(Context);

    public sealed override void AroundPreRestart(Exception cause, object message)
    {
        Timers.CancelAll();
        base.AroundPreRestart(cause, message);
    }

    public sealed override void AroundPostStop()
    {
        Timers.CancelAll();
        base.AroundPostStop();
    }

    protected override bool AroundReceive(Receive receive, object message) =>
        !Timers.Admit(ref message) || base.AroundReceive(receive, message);
}
