using Akka.Smr.Observability;
using Microsoft.AspNetCore.Http;

namespace Akka.Smr.Hosting.Dashboard;

/// <summary>Runs route handlers and converts their errors to JSON responses.</summary>
internal sealed class JsonResponder(AccessFilter accessFilter, AuditLog audit, NodeMonitor node)
{
    public NodeMonitor Node => node;

    /// <summary>Wraps a route's handler with the access check and error handling.</summary>
    public RequestDelegate Handle(Func<HttpContext, Task<IResult>> handler) => http => Respond(http, handler, isProtected: false);

    /// <summary>As <see cref="Handle"/>, for a route that returns the application's data or can discard it.</summary>
    public RequestDelegate HandleProtected(Func<HttpContext, Task<IResult>> handler) => http => Respond(http, handler, isProtected: true);

    /// <summary>Returns the token that a change request must send.</summary>
    public Task<IResult> Token(HttpContext http) => Task.FromResult(Json.Of(accessFilter.Issue(http)));

    /// <summary>Returns a summary of each group on this node.</summary>
    public async Task<IResult> Groups(HttpContext http) =>
        Json.Of(new GroupsView(await Task.WhenAll(node.Groups.Select(group => group.Summarize())).ConfigureAwait(false)));

    private async Task Respond(HttpContext http, Func<HttpContext, Task<IResult>> handler, bool isProtected)
    {
        var isAudited = isProtected || AccessFilter.IsChange(http.Request);
        if (await accessFilter.Check(http, isProtected).ConfigureAwait(false) is { } denial)
        {
            // A token can also be guessed at the status. A browser's first request has no token yet.
            if (isAudited || http.Request.Headers.Authorization.Count > 0)
                audit.Deny(http, AuditTrail.Of(node.System));
            await Send(http, denial).ConfigureAwait(false);
            return;
        }

        await (isAudited ? audit.Record(http, () => Run(http, handler)) : Run(http, handler)).ConfigureAwait(false);
    }

    private static async Task Run(HttpContext http, Func<HttpContext, Task<IResult>> handler)
    {
        IResult response;
        try
        {
            response = await handler(http).ConfigureAwait(false);
        }
        catch (BadRequestException invalid)
        {
            response = Json.Failed(invalid.Status, invalid.Message);
        }
        catch (SmrRejectedException rejected) when (rejected.Reason == SmrRejection.NotPrimary)
        {
            response = Json.Failed(Json.StatusOf(rejected.Reason), Json.NameOf(rejected.Reason), rejected.Message);
        }
        catch (SmrRejectedException rejected)
        {
            response = Json.Failed(StatusCodes.Status503ServiceUnavailable, rejected.Message);
        }
        catch (SmrCommandFailedException failed)
        {
            response = Json.Failed(StatusCodes.Status409Conflict, "failed", failed.Message);
        }
        catch (SmrUnknownOutcomeException unknown)
        {
            response = Json.Failed(StatusCodes.Status504GatewayTimeout, "unknown", unknown.Message);
        }

        await Send(http, response).ConfigureAwait(false);
    }

    private static Task Send(HttpContext http, IResult response)
    {
        // A handler that streams a backup has sent its response already.
        if (!http.Response.HasStarted)
            http.Response.Headers.CacheControl = "no-store";
        return response.ExecuteAsync(http);
    }
}
