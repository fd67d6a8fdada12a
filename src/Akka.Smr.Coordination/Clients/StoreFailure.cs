using Akka.Smr.Coordination.Model;
using Akka.Smr.Retries;

namespace Akka.Smr.Coordination.Clients;

/// <summary>Converts an unsuccessful result to an exception.</summary>
internal static class StoreFailure
{
    public static Exception Of(in SmrResult<object?> result) =>
        result.Outcome == SmrOutcome.Failed ? Refusal(result.Detail ?? "") : result.ToException();

    private static StoreRefusedException Refusal(string detail) => StoreError.TryParse(detail, out var error)
        ? new StoreRefusedException(error.Code, error.Sentence)
        : new StoreRefusedException("failed", detail);
}
