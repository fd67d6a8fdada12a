using Akka.Actor;
using Akka.Smr.Product.Simulation.Oracle;

namespace Akka.Smr.Product.Simulation.Workloads.Lists;

/// <summary>Converts the product's results for the oracle.</summary>
internal static class Answers
{
    public static Answer Of(SmrResult<Numbers> result) =>
        new(result.Outcome, result.IsDone ? result.Value!.ToArray() : Numbers.InRefusal(result.Detail))
        {
            Rejection = result.Rejection,
            Unknown = result.Unknown,
            Detail = result.Detail,
        };

    public static Answer Of(Exception failure) => OutcomeOf(failure) with { Detail = failure.Message };

    /// <summary>Recognizes the answer to a retry whose reply its session has evicted. It still says whether the command ran.</summary>
    public static Answer InSession(Answer answer) => answer.Detail?.Contains("is no longer retained", StringComparison.Ordinal) == true
        ? new Answer(answer.Unknown == UnknownReason.UnreadableReply ? SmrOutcome.Done : answer.Outcome) { IsEvicted = true }
        : answer;

    private static Answer OutcomeOf(Exception failure) => failure switch
    {
        SmrKeyReusedException => new Answer(SmrOutcome.Rejected) { Rejection = SmrRejection.KeyReused },
        SmrRejectedException rejected => new Answer(SmrOutcome.Rejected) { Rejection = rejected.Reason },
        SmrUnknownOutcomeException unknown => Answer.None with { Unknown = unknown.Reason },
        SmrCommandFailedException => new Answer(SmrOutcome.Failed, Numbers.InRefusal(failure.Message)),
        _ => throw new InvalidOperationException("A request has failed in an undocumented way.", failure),
    };

    public static async Task<Answer> Of(Task<Numbers> reply)
    {
        try
        {
            return new Answer(SmrOutcome.Done, (await reply).ToArray());
        }
        catch (AkkaException failure)
        {
            return Of(failure);
        }
    }
}
