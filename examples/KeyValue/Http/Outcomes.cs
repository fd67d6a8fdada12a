using System.Text.Json;
using Akka.Smr;
using KeyValue.Store;

namespace KeyValue.Http;

/// <summary>
/// Maps the outcome of a request to an HTTP response. The key distinction is in the "applied" field: "no" means that the command has no
/// effect, now or later, and can be retried. "unknown" means that it may or may not take effect.
/// </summary>
internal static class Outcomes
{
    private const string No = "no";
    private const string Unknown = "unknown";

    /// <summary>Returns the response to a command.</summary>
    public static IResult OfCommand(in SmrResult<object> result) => result.Outcome switch
    {
        SmrOutcome.Done => AnswerJson.Of(new CommandDone(ValueOf(result.Value), result.Index, result.Term)),
        SmrOutcome.Failed => NotDone(StatusCodes.Status400BadRequest, No, result.Detail ?? "failed"),
        SmrOutcome.Rejected => WithRetryAfter(
            NotDone(StatusOf(result.Rejection), No, NameOf(result.Rejection), result.Leader, result.Detail), result.RetryAfter),
        _ => result.Unknown switch
        {
            UnknownReason.SessionExpired => NotDone(StatusCodes.Status409Conflict, Unknown, "session_expired", detail: result.Detail),
            UnknownReason.StaleSequence => NotDone(StatusCodes.Status409Conflict, Unknown, "stale_seq", detail: result.Detail),
            // The command was applied exactly once, as the detail explains. The session no longer stores its reply.
            UnknownReason.UnreadableReply =>
                NotDone(StatusCodes.Status504GatewayTimeout, Unknown, "reply_unreadable", detail: result.Detail),
            _ => NotDone(StatusCodes.Status504GatewayTimeout, Unknown, "timeout", result.Leader, result.Detail),
        },
    };

    /// <summary>
    /// Returns the response to a query: a value, or an error if none is available now. A read has no effect in either case.
    /// </summary>
    public static IResult OfQuery(in SmrResult<Text> result) => result.Outcome switch
    {
        SmrOutcome.Done => AnswerJson.Of(new ValueRead(result.Value!.Value, result.Index)),
        SmrOutcome.Rejected =>
            WithRetryAfter(
                AnswerJson.Of(new Failure(NameOf(result.Rejection), result.Leader, result.Detail), StatusOf(result.Rejection)),
                result.RetryAfter),
        SmrOutcome.Failed => AnswerJson.Of(new Failure("failed", null, result.Detail), StatusCodes.Status400BadRequest),
        _ when result.Unknown == UnknownReason.UnreadableReply =>
            AnswerJson.Of(new Failure("reply_too_large", null, result.Detail), StatusCodes.Status500InternalServerError),
        _ => AnswerJson.Of(new Failure("no_leader", result.Leader, result.Detail), StatusCodes.Status503ServiceUnavailable),
    };

    /// <summary>Returns the response to a command that never left this node.</summary>
    public static IResult Refused(int status, string error) => NotDone(status, No, error);

    /// <summary>Returns the response to a command whose outcome is unknown to this node.</summary>
    public static IResult UnknownOutcome(string detail) => NotDone(StatusCodes.Status504GatewayTimeout, Unknown, "timeout", detail: detail);

    private static IResult NotDone(int status, string applied, string error, string? leader = null, string? detail = null) =>
        AnswerJson.Of(new CommandNotDone(applied, error, leader, detail), status);

    /// <summary>Adds a Retry-After header if the plugin suggests a delay.</summary>
    private static IResult WithRetryAfter(IResult response, TimeSpan retryAfter) =>
        retryAfter > TimeSpan.Zero ? new RetryLater(response, retryAfter) : response;

    private static object? ValueOf(object? reply) => reply switch
    {
        Text text => text.Value,
        Swapped swapped => swapped.Done,
        _ => null,
    };

    private static int StatusOf(SmrRejection rejection) => rejection switch
    {
        SmrRejection.TooLarge => StatusCodes.Status413PayloadTooLarge,
        SmrRejection.KeyReused => StatusCodes.Status422UnprocessableEntity,
        SmrRejection.NotHandled or SmrRejection.NotSerializable or SmrRejection.InvalidSession => StatusCodes.Status400BadRequest,
        _ => StatusCodes.Status503ServiceUnavailable,
    };

    private static string NameOf(SmrRejection rejection) => JsonNamingPolicy.SnakeCaseLower.ConvertName(rejection.ToString());
}
