using Akka.Smr.Coordination.Model;

namespace Akka.Smr.Coordination.Clients;

/// <summary>Converts an unsuccessful result to an exception.</summary>
internal static class StoreFailure
{
    public static Exception Of(in SmrResult<object?> result)
    {
        var detail = result.Detail ?? "";
        return result.Outcome switch
        {
            SmrOutcome.Failed => Refusal(detail),
            SmrOutcome.Rejected => new SmrRejectedException(result.Rejection, detail, result.Leader, result.RetryAfter),
            _ => new SmrUnknownOutcomeException(result.Unknown, detail),
        };
    }

    private static StoreRefusedException Refusal(string detail) => StoreError.TryParse(detail, out var error)
        ? new StoreRefusedException(error.Code, error.Sentence)
        : new StoreRefusedException("failed", detail);
}
