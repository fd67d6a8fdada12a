using Akka.Actor;
using Akka.Hosting;
using Akka.Smr;
using Akka.Smr.Calls;

namespace Accounts;

/// <summary>Forwards HTTP requests to the ledger, and maps each outcome to an HTTP response.</summary>
internal sealed class Counter(IRequiredActor<Ledger> ledger)
{
    /// <summary>The prefix of the routes that use idempotency keys.</summary>
    public const string SecondVersion = "/v2";

    // Longer than the ledger's request-timeout, so that the ledger always replies before the Ask times out.
    private static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Sends a message to the ledger. With an <c>Idempotency-Key</c> header, a command is applied once, however often and through whichever
    /// node it is retried.
    /// </summary>
    public async Task<IResult> Send(object message, HttpRequest request)
    {
        var key = request.Headers["Idempotency-Key"].ToString();
        if (key.Length > 0 && message is not GetBalance)
        {
            // Keys and sessions do not know of each other. If a route changed between them, a retry across that deployment would pay twice.
            message = request.Path.StartsWithSegments(SecondVersion, StringComparison.OrdinalIgnoreCase)
                ? new SmrKeyedCommand(message, key)
                : new SmrCommand(message, key, Sequence: 1);
        }

        try
        {
            return Results.Ok(await ledger.ActorRef.Ask<Balance>(message, AskTimeout));
        }
        catch (SmrCommandFailedException failed)
        {
            // Only the reason of a refusal is meant for the client. Any other text may quote an exception.
            return failed.Failure == SmrFailure.Refused
                ? Results.Problem(failed.Message, statusCode: StatusCodes.Status409Conflict)
                : Results.Problem("The request has failed, and had no effect.");
        }
        catch (SmrKeyReusedException)
        {
            return Results.Problem(
                "The Idempotency-Key was first used for a different request.", statusCode: StatusCodes.Status422UnprocessableEntity);
        }
        catch (SmrRejectedException rejected)
        {
            return Results.Problem(
                $"The request was not applied ({rejected.Reason}), and can be retried.",
                statusCode: StatusCodes.Status503ServiceUnavailable);
        }
        catch (Exception unknown) when (unknown is SmrUnknownOutcomeException or AskTimeoutException)
        {
            return Results.Problem(
                "The outcome of the request is unknown. Retry it with the same Idempotency-Key.",
                statusCode: StatusCodes.Status504GatewayTimeout);
        }
    }
}
