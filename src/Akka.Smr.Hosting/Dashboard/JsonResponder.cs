using Microsoft.AspNetCore.Http;

namespace Akka.Smr.Hosting.Dashboard;

/// <summary>Runs route handlers and converts their errors to JSON responses.</summary>
internal sealed class JsonResponder(AccessFilter door, NodeWatch node)
{
    public NodeWatch Node => node;

    /// <summary>Wraps a route's handler with the access check and error handling.</summary>
    public RequestDelegate Answer(Func<HttpContext, Task<IResult>> work) => async http =>
    {
        IResult answer;
        try
        {
            answer = await door.Refuse(http).ConfigureAwait(false) ?? await work(http).ConfigureAwait(false);
        }
        catch (BadRequestException mistake)
        {
            answer = Json.Failed(mistake.Status, mistake.Message);
        }
        catch (SmrRejectedException rejected)
        {
            answer = Json.Failed(StatusCodes.Status503ServiceUnavailable, rejected.Message);
        }

        http.Response.Headers.CacheControl = "no-store";
        await answer.ExecuteAsync(http).ConfigureAwait(false);
    };

    /// <summary>Returns the token that a change request must send.</summary>
    public Task<IResult> Token(HttpContext http) => Task.FromResult(Json.Of(door.Issue(http)));

    /// <summary>Returns a summary of each group on this node.</summary>
    public async Task<IResult> Groups(HttpContext http) =>
        Json.Of(new GroupsView(await Task.WhenAll(node.Groups.Select(group => group.Summarize())).ConfigureAwait(false)));
}
