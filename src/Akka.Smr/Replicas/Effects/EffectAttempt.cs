using Akka.Actor;
using Akka.Smr.Runtime;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Replicas.Effects;

/// <summary>From an attempt: the user's actor has replied.</summary>
internal sealed record AttemptAnswered(WorkId EffectId, int Number, object Answer) : ILocalMessage;

/// <summary>From an attempt: the attempt has failed.</summary>
internal sealed record AttemptFailed(WorkId EffectId, int Number, string Reason, Exception? Cause = null) : ILocalMessage;

/// <summary>
/// One attempt to execute an effect. It creates its own instance of the user's actor, so that a slow or failing attempt does not block
/// others.
/// </summary>
internal sealed class EffectAttempt : UntypedActor
{
    private readonly Props _worker;
    private readonly EffectCall _message;
    private readonly WorkId _effectId;
    private readonly TimeSpan _timeout;
    private string _failure = "The effect's actor stopped without replying.";

    public EffectAttempt(Props worker, EffectCall message, WorkId effectId, TimeSpan timeout)
    {
        _worker = worker;
        _message = message;
        _effectId = effectId;
        _timeout = timeout;
    }

    public static Props Props(Props worker, EffectCall message, WorkId effectId, TimeSpan timeout) =>
        Actor.Props.Create(() => new EffectAttempt(worker, message, effectId, timeout));

    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(cause =>
    {
        _failure = cause.GetBaseException().Message;
        return Directive.Stop;
    });

    protected override void PreStart()
    {
        Context.SetReceiveTimeout(_timeout);
        Context.Watch(Context.ActorOf(_worker, "worker")).Tell(_message, Self);
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Status.Failure failure:
                var reason = failure.Cause?.Message ?? "The effect's actor replied with a failure.";
                Finish(new AttemptFailed(_effectId, _message.Attempt, reason, failure.Cause));
                break;
            case Terminated:
                Finish(new AttemptFailed(_effectId, _message.Attempt, _failure));
                break;
            case ReceiveTimeout:
                Finish(
                    new AttemptFailed(
                        _effectId,
                        _message.Attempt,
                        $"It gave no result within {_timeout.TotalSeconds:0.#} s; see effects.attempt-timeout, or its AttemptTimeout."));
                break;
            default:
                Finish(new AttemptAnswered(_effectId, _message.Attempt, message));
                break;
        }
    }

    private static void Finish(ILocalMessage result)
    {
        Context.Parent.Tell(result);
        Context.Stop(Context.Self);
    }
}
