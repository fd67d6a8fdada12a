// Applications often have extension methods of these names. Members of SmrResult would silently replace them, and extension methods in
// the namespace Akka.Smr would make their calls ambiguous.
namespace Akka.Smr.Retries;

/// <summary>Converts results to exceptions, and tells which failures are worth a retry.</summary>
public static class SmrResultExtensions
{
    /// <summary>Returns the reply, or throws the exception that an <c>Ask</c> would throw for this result.</summary>
    /// <exception cref="SmrCommandFailedException">The handler has failed.</exception>
    /// <exception cref="SmrRejectedException">The request had no effect.</exception>
    /// <exception cref="SmrKeyReusedException">The idempotency key was first used for a different request.</exception>
    /// <exception cref="SmrUnknownOutcomeException">The command may have been applied.</exception>
    public static T ValueOrThrow<T>(this SmrResult<T> result) => result.IsDone ? result.Value! : throw result.ToException();

    /// <summary>
    /// Returns true for a rejection with <see cref="SmrRejection.NoLeader"/>, <see cref="SmrRejection.Overloaded"/> or
    /// <see cref="SmrRejection.Unavailable"/>. The request had no effect, and may soon succeed through the same node. An unknown outcome is
    /// not transient, because a retry could apply the command twice.
    /// </summary>
    /// <remarks>Limit your retries: a terminated actor system stays unavailable.</remarks>
    public static bool IsTransient<T>(this SmrResult<T> result) => result.Outcome == SmrOutcome.Rejected && IsTransient(result.Rejection);

    /// <inheritdoc cref="IsTransient{T}(SmrResult{T})" />
    public static bool IsTransient(this Exception failure) => failure is SmrRejectedException rejected && IsTransient(rejected.Reason);

    /// <summary>Returns the exception for a result that is not done.</summary>
    internal static Exception ToException<T>(this SmrResult<T> result)
    {
        var detail = result.Detail ?? "";
        return result.Outcome switch
        {
            SmrOutcome.Rejected when result.FirstOutcome is { } first => new SmrKeyReusedException(detail, first),
            SmrOutcome.Rejected =>
                new SmrRejectedException(result.Rejection, detail, result.Leader, result.RetryAfter) { Code = result.Code },
            SmrOutcome.Failed =>
                new SmrCommandFailedException(detail, result.Index) { Failure = result.Failure, RefusalValue = result.RefusalValue },
            _ => new SmrUnknownOutcomeException(result.Unknown, detail),
        };
    }

    private static bool IsTransient(SmrRejection reason) =>
        reason is SmrRejection.NoLeader or SmrRejection.Overloaded or SmrRejection.Unavailable;
}
