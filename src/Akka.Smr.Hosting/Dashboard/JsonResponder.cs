using Microsoft.AspNetCore.Http;

namespace Akka.Smr.Hosting.Dashboard;

/// <summary>Answers requests: in JSON, whatever happens.</summary>
internal sealed class JsonResponder(AccessFilter door, NodeWatch node)
{
    public NodeWatch Node => node;

    /// <summary>A route's work, for those who are let in.</summary>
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

    /// <summary>What a change must bring.</summary>
    public Task<IResult> Token(HttpContext http) => Task.FromResult(Json.Of(door.Issue(http)));

    /// <summary>All groups of this node, each as this node knows it.</summary>
    public async Task<IResult> Groups(HttpContext http) =>
        Json.Of(new GroupsView(await Task.WhenAll(node.Groups.Select(group => group.Summarize())).ConfigureAwait(false)));
}
