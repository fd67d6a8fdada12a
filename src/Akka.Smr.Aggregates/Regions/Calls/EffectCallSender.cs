using Akka.Actor;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Calls;
using Akka.Smr.Clients;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Regions.Calls;

/// <summary>
/// Makes one attempt of an <see cref="AggregateCall"/>, as a typed call with the effect's key and metadata. Only an outcome that the key
/// stores ends the effect. A rejection does not, because an earlier attempt may have been applied.
/// </summary>
internal static class EffectCallSender
{
    /// <summary>Returns the answer, or a <see cref="Status.Failure"/> if the call must be repeated.</summary>
    public static async Task<object?> Send(Smr smr, EffectCall effect, CancellationToken cancellationToken)
    {
        var call = (AggregateCall)effect.Message;
        var command = new AggregateMessage(call.Id, call.Command)
        {
            Call = effect.PredatesRestore ? TypedCall.OfEffect with { PredatesRestore = true } : TypedCall.OfEffect,
            Metadata = effect.Metadata.Count > 0 ? effect.Metadata : null,
        };
        var positions = new CallPositions(effect, call);
        var result = await TypedCalls.Send<object?>(smr, call.Region, call.Id, Prepare, cancellationToken).ConfigureAwait(false);
        if (AnswerOf(call, result.WithoutVersion()) is { } answer)
            return positions.AddTo(answer);
        return new Status.Failure(new InvalidOperationException(
            $"The aggregate \"{call.Id}\" of the region \"{call.Region}\" has not answered {call.Command.GetType().Name}: {result}"));

        RouteCall? Prepare(ReadConsistency consistency, RequestCompletion caller) =>
            positions.AddTo(TypedCalls.WithKey(smr.System, call.Region, command, effect.Key, caller));
    }

    /// <summary>Converts the result of an attempt. Returns null if the command has been neither applied nor finally refused.</summary>
    public static CommandAnswered? AnswerOf(AggregateCall call, in SmrResult<object?> result)
    {
        var hasRun = result is { IsDone: true } or { Outcome: SmrOutcome.Failed }
            or { Outcome: SmrOutcome.Unknown, Unknown: UnknownReason.UnreadableReply };

        // Only this effect has the key. A deployment has therefore changed the command's fingerprint, and the first outcome is its own.
        var outcome = hasRun ? SmrKeyOutcome.Of(result) : result.FirstOutcome;
        var answer = new CommandAnswered(call.Region, call.Id, call.Command);
        return outcome switch
        {
            { State: SmrKeyState.Done, HasReply: true } => answer with { Value = outcome.Reply },
            { State: SmrKeyState.Done } => answer.WithoutContent(outcome.Detail ?? ""),
            { State: SmrKeyState.Failed, Failure: not SmrFailure.Threw } =>
                answer with { Refusal = outcome.Detail ?? "", RefusalValue = outcome.RefusalValue },
            _ => null,
        };
    }
}
