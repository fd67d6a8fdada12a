using Akka.Actor;
using Akka.Smr.Runtime;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.Replicas.Effects;

/// <summary>From an attempt: the user's actor has answered.</summary>
internal sealed record AttemptAnswered(WorkId Call, int Number, object Answer) : ILocalMessage;

/// <summary>From an attempt: it has failed.</summary>
internal sealed record AttemptFailed(WorkId Call, int Number, string Reason) : ILocalMessage;

/// <summary>
/// One attempt at a call to the outside, by an actor of the user's that is made for it: so one that takes long, or fails, holds up no other.
/// </summary>
internal sealed class EffectAttempt : UntypedActor
{
    private readonly Props _worker;
    private readonly EffectCall _message;
    private readonly WorkId _call;
    private readonly TimeSpan _patience;
    private string _failure = "It has ended without an answer.";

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
                End(new AttemptFailed(_call, _message.Attempt, failure.Cause?.Message ?? "It has answered with a failure."));
                break;
            case Terminated:
                End(new AttemptFailed(_call, _message.Attempt, _failure));
                break;
            case ReceiveTimeout:
                End(new AttemptFailed(_call, _message.Attempt, $"It has not answered within {_patience.TotalSeconds:0.#} s; see effects.attempt-timeout."));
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
