using Akka.Smr.Hosting.Dashboard.Access;
using Microsoft.AspNetCore.Http;

namespace Akka.Smr.Hosting.Dashboard;

/// <summary>Runs route handlers for the callers that may use them, and converts their errors to JSON responses.</summary>
internal sealed class JsonResponder(AccessFilter access, NodeMonitor node)
{
    public NodeMonitor Node => node;

    /// <summary>Wraps the handler of a route that only operators may use. Each request is audited.</summary>
    /// <param name="handler">The handler.</param>
    /// <param name="limit">The route's limits; by default <see cref="RouteLimit.Ordinary"/>.</param>
    public RequestDelegate Handle(Func<HttpContext, Task<IResult>> handler, RouteLimit? limit = null) => async http =>
    {
        if (await access.Admit(http, AccessLevel.Operator).ConfigureAwait(false) == AccessLevel.None)
            return;
        var (limits, source) = (limit ?? RouteLimit.Ordinary, http.Request.Body);
        var body = new RequestBody(source, http.Request.ContentLength, limits.MaxBodyBytes);
        http.Request.Body = body;
        try
        {
            await access.Audit.Record(http, body, () => RunWithin(limits, http, handler)).ConfigureAwait(false);
        }
        finally
        {
            // The application's middleware may rewind the body that it has buffered.
            http.Request.Body = source;
        }
    };

    /// <summary>Wraps the handler of a route that read-only callers may also use.</summary>
    /// <param name="handler">The handler, which must return JSON.</param>
    /// <param name="open">The texts that such callers see; by default <see cref="StatusFields.All"/>.</param>
    public RequestDelegate HandleStatus(Func<HttpContext, Task<IResult>> handler, OpenFields? open = null) => async http =>
    {
        var level = await access.Admit(http, AccessLevel.Status).ConfigureAwait(false);
        if (level == AccessLevel.None)
            return;
        var response = await Run(http, handler).ConfigureAwait(false);
        await Send(http, level == AccessLevel.Operator ? response : (open ?? StatusFields.All).Filter(response)).ConfigureAwait(false);
    };

    /// <summary>Serves the dashboard's page, which is the same for all callers.</summary>
    public async Task Page(HttpContext http)
    {
        if (await access.Admit(http, AccessLevel.Status).ConfigureAwait(false) != AccessLevel.None)
            await Send(http, DashboardDocument.For(http)).ConfigureAwait(false);
    }

    /// <summary>Returns the token that a change request must send.</summary>
    public Task<IResult> Token(HttpContext http) => Task.FromResult(Json.Of(access.Issue(http)));

    /// <summary>Returns a summary of each group on this node.</summary>
    public async Task<IResult> Groups(HttpContext http) =>
        Json.Of(new GroupsView(await Task.WhenAll(node.Groups.Select(group => group.Summarize())).ConfigureAwait(false)));

    private static async Task<IResult> Run(HttpContext http, Func<HttpContext, Task<IResult>> handler)
    {
        try
        {
            return await handler(http).ConfigureAwait(false);
        }
        catch (BadRequestException invalid)
        {
            return Json.Failed(invalid.Status, invalid.Message);
        }
        catch (SmrRejectedException rejected)
        {
            var isAtStandby = rejected.Reason == SmrRejection.NotPrimary;
            var status = isAtStandby ? StatusCodes.Status409Conflict : StatusCodes.Status503ServiceUnavailable;
            return Json.Failed(status, Json.NameOf(rejected.Reason), rejected.Message);
        }
        catch (SmrCommandFailedException failed)
        {
            return Json.Failed(StatusCodes.Status409Conflict, "failed", failed.Message);
        }
        catch (SmrUnknownOutcomeException unknown)
        {
            return Json.Failed(StatusCodes.Status504GatewayTimeout, "unknown", unknown.Message);
        }
    }

    private static Task Send(HttpContext http, IResult response)
    {
        // A handler that streams a backup has sent its response already.
        if (!http.Response.HasStarted)
            http.Response.Headers.CacheControl = "no-store";
        return response.ExecuteAsync(http);
    }

    /// <summary>A request counts until its response has ended, because a stream does its work while it is sent.</summary>
    private async Task RunWithin(RouteLimit limit, HttpContext http, Func<HttpContext, Task<IResult>> handler)
    {
        using var lease = node.LimiterOf(limit).AttemptAcquire();
        if (lease.IsAcquired)
        {
            await Send(http, await Run(http, handler).ConfigureAwait(false)).ConfigureAwait(false);
            return;
        }

        http.Response.Headers.RetryAfter = "1";
        var detail = $"This node already serves its limit of {limit.MaxRunning} {limit.Name}. Wait until one ends, or use another node.";
        await Send(http, Json.Failed(StatusCodes.Status503ServiceUnavailable, "overloaded", detail)).ConfigureAwait(false);
    }
}
