using Akka.Actor;
using Akka.Smr.Runtime;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Replicas.Effects;

/// <summary>To an attempt, as its first message: the effect to execute.</summary>
internal sealed record BeginAttempt(WorkId EffectId, EffectCall Call, TimeSpan Timeout) : ILocalMessage;

/// <summary>From an attempt: the user's actor or handler has replied.</summary>
internal sealed record AttemptAnswered(WorkId EffectId, int Number, object Answer) : ILocalMessage;

/// <summary>From an attempt: the attempt has failed.</summary>
internal sealed record AttemptFailed(WorkId EffectId, int Number, string Reason, Exception? Cause = null) : ILocalMessage;

/// <summary>One attempt to execute an effect. It reports the first reply or its timeout to its parent, and stops.</summary>
internal abstract class EffectAttempt : UntypedActor
{
    // The first message sets it.
    private BeginAttempt _attempt = null!;

    /// <summary>Starts the user's code, whose reply must be sent to this actor.</summary>
    protected abstract void Begin(EffectCall call);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case BeginAttempt attempt:
                _attempt = attempt;
                Context.SetReceiveTimeout(attempt.Timeout);
                Begin(attempt.Call);
                break;
            case Status.Failure failure:
                Fail(failure.Cause?.Message ?? "The effect's actor replied with a failure.", failure.Cause);
                break;
            case ReceiveTimeout:
                var seconds = _attempt.Timeout.TotalSeconds;
                Fail($"It gave no result within {seconds:0.#} s; see effects.attempt-timeout, or its AttemptTimeout.");
                break;
            default:
                Finish(new AttemptAnswered(_attempt.EffectId, _attempt.Call.Attempt, message));
                break;
        }
    }

    protected void Fail(string reason, Exception? cause = null) =>
        Finish(new AttemptFailed(_attempt.EffectId, _attempt.Call.Attempt, reason, cause));

    private static void Finish(ILocalMessage result)
    {
        Context.Parent.Tell(result);
        Context.Stop(Context.Self);
    }
}
