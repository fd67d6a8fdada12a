using Akka.Actor;
using Akka.Smr.Runtime;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.Replicas.Effects;

/// <summary>From an attempt: the user's actor has replied.</summary>
internal sealed record AttemptAnswered(WorkId Call, int Number, object Answer) : ILocalMessage;

/// <summary>From an attempt: the attempt has failed.</summary>
internal sealed record AttemptFailed(WorkId Call, int Number, string Reason) : ILocalMessage;

/// <summary>
/// One attempt to execute an effect. It creates its own instance of the user's actor, so that a slow or failing attempt does not block
/// others.
/// </summary>
internal sealed class EffectAttempt : UntypedActor
{
    private readonly Props _worker;
    private readonly EffectCall _message;
    private readonly WorkId _call;
    private readonly TimeSpan _patience;
    private string _failure = "The effect's actor stopped without replying.";

    public EffectAttempt(Props worker, EffectCall message, WorkId call, TimeSpan patience)
    {
        _worker = worker;
        _message = message;
        _call = call;
        _patience = patience;
    }

    public static Props Props(Props worker, EffectCall message, WorkId call, TimeSpan patience) =>
        Actor.Props.Create(() => new EffectAttempt(worker, message, call, patience));

    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(cause =>
    {
        _failure = cause.GetBaseException().Message;
        return Directive.Stop;
    });

    protected override void PreStart()
    {
        Context.SetReceiveTimeout(_patience);
        Context.Watch(Context.ActorOf(_worker, "worker")).Tell(_message, Self);
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Status.Failure failure:
                End(new AttemptFailed(_call, _message.Attempt, failure.Cause?.Message ?? "The effect's actor replied with a failure."));
                break;
            case Terminated:
                End(new AttemptFailed(_call, _message.Attempt, _failure));
                break;
            case ReceiveTimeout:
                End(new AttemptFailed(_call, _message.Attempt, $"The effect's actor did not reply within {_patience.TotalSeconds:0.#} s; see effects.attempt-timeout."));
                break;
            default:
                End(new AttemptAnswered(_call, _message.Attempt, message));
                break;
        }
    }

    private static void End(ILocalMessage news)
    {
        Context.Parent.Tell(news);
        Context.Stop(Context.Self);
    }
}
