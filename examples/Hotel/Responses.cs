using System.Text.Json;
using Akka.Smr;
using Akka.Smr.Calls;
using Microsoft.AspNetCore.Diagnostics;
using static Microsoft.AspNetCore.Http.StatusCodes;

namespace Hotel;

/// <summary>The refusal of a command whose aggregate does not exist.</summary>
public sealed record Missing;

/// <summary>Turns outcomes and exceptions into HTTP responses. Only a refusal's reason is meant for the client.</summary>
internal sealed class Responses(ILogger<Responses> log) : IExceptionHandler
{
    public static IResult UnknownId() => Results.Problem("Nothing has this id.", statusCode: Status404NotFound);

    public static IResult Of<T>(AggregateResult<T> result, HttpContext http)
    {
        if (result.RefusalValue is Missing)
            return Results.Problem(result.Detail, statusCode: Status404NotFound);
        if (result.Failure is SmrFailure.Refused)
            return Results.Problem(result.Detail, statusCode: Status409Conflict);
        if (result.Failure is SmrFailure.Conflict)
            return Results.Problem("The data has changed. Read it again.", statusCode: Status412PreconditionFailed);

        // Any other failure becomes an exception, as in the calls that return no result, such as Erase and Events.
        var value = result.ValueOrThrow();
        if (result.Version.Sequence == 0)
            return UnknownId();
        http.Response.Headers.ETag = $"\"{result.Version}\"";
        return value is null ? Results.NoContent() : Results.Ok(value);
    }

    public async ValueTask<bool> TryHandleAsync(HttpContext httpContext, Exception exception, CancellationToken cancellationToken)
    {
        var (status, detail) = exception switch
        {
            BadHttpRequestException { InnerException: JsonException json } => (Status400BadRequest, json.Message),
            BadHttpRequestException bad => (bad.StatusCode, bad.Message),
            SmrKeyReusedException => (Status422UnprocessableEntity, "The Idempotency-Key was first used for a different request."),
            SmrRejectedException { Reason: SmrRejection.InvalidKey } => (Status400BadRequest, "The Idempotency-Key must not be empty."),
            SmrRejectedException rejected => (Status503ServiceUnavailable, $"The request had no effect: {rejected.Reason}. Try again."),
            SmrUnknownOutcomeException => (Status504GatewayTimeout, "The outcome is unknown. Retry only with the same Idempotency-Key."),
            _ => (Status500InternalServerError, "The request has failed. The server's log has the cause."),
        };
        if (status >= Status500InternalServerError)
            log.LogWarning(exception, "A request has ended with status {Status}.", status);
        await Results.Problem(detail, statusCode: status).ExecuteAsync(httpContext);
        return true;
    }
}
