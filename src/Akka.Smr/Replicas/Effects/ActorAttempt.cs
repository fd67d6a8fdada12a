using Akka.Actor;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Replicas.Effects;

/// <summary>An attempt with its own instance of the user's actor, so that a slow or failing attempt does not block others.</summary>
internal sealed class ActorAttempt(Props worker) : EffectAttempt
{
    private string _failure = "The effect's actor stopped without replying.";

    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(cause =>
    {
        _failure = cause.GetBaseException().Message;
        return Directive.Stop;
    });

    protected override void Begin(EffectCall call) => Context.Watch(Context.ActorOf(worker, "worker")).Tell(call, Self);

    protected override void OnReceive(object message)
    {
        if (message is Terminated)
            Fail(_failure);
        else
            base.OnReceive(message);
    }
}
