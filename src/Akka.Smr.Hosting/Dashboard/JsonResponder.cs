using Microsoft.AspNetCore.Http;

namespace Akka.Smr.Hosting.Dashboard;

/// <summary>Runs route handlers and converts their errors to JSON responses.</summary>
internal sealed class JsonResponder(AccessFilter accessFilter, NodeMonitor node)
{
    public NodeMonitor Node => node;

    /// <summary>Wraps a route's handler with the access check and error handling.</summary>
    public RequestDelegate Handle(Func<HttpContext, Task<IResult>> handler) => async http =>
    {
        IResult response;
        try
        {
            response = await accessFilter.Check(http).ConfigureAwait(false) ?? await handler(http).ConfigureAwait(false);
        }
        catch (BadRequestException invalid)
        {
            response = Json.Failed(invalid.Status, invalid.Message);
        }
        catch (SmrRejectedException rejected)
        {
            response = Json.Failed(StatusCodes.Status503ServiceUnavailable, rejected.Message);
        }

        http.Response.Headers.CacheControl = "no-store";
        await response.ExecuteAsync(http).ConfigureAwait(false);
    };

    /// <summary>Returns the token that a change request must send.</summary>
    public Task<IResult> Token(HttpContext http) => Task.FromResult(Json.Of(accessFilter.Issue(http)));

    /// <summary>Returns a summary of each group on this node.</summary>
    public async Task<IResult> Groups(HttpContext http) =>
        Json.Of(new GroupsView(await Task.WhenAll(node.Groups.Select(group => group.Summarize())).ConfigureAwait(false)));
}
