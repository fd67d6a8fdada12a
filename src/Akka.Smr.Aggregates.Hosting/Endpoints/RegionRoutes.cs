using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Hosting.Dashboard;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Akka.Smr.Aggregates.Hosting.Endpoints;

/// <summary>The JSON endpoints with which operators inspect and change one region.</summary>
internal sealed class RegionRoutes(JsonResponder responder, string name)
{
    private RegionClient Region => Smr.Get(responder.Node.System) is var smr
        && smr.Groups.Any(group => group.Name == RegionGroups.NameOf(name, 0))
        ? smr.Region(name)
        : throw new BadRequestException(
            $"The region \"{name}\" was not started on this node: call WithAggregates or WithAggregatesProxy.",
            StatusCodes.Status404NotFound);

    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/token", responder.Handle(responder.Token));
        routes.MapGet("/plan", responder.Handle(http => Respond(Region.Plan(http.RequestAborted), PlanView.Of)));
        routes.MapGet("/load", responder.Handle(http => Respond(Region.GetLoad(http.RequestAborted), static load => load)));
        routes.MapPost("/admin/hold", responder.Handle(http => Respond(Region.PauseRebalancing(http.RequestAborted), PlanView.Of)));
        routes.MapPost("/admin/release", responder.Handle(http => Respond(Region.ResumeRebalancing(http.RequestAborted), PlanView.Of)));
        routes.MapPost(
            "/admin/dismiss", WithBody((request, cancellationToken) => Region.Drain(Node(request.Node, "node"), cancellationToken)));
        routes.MapPost(
            "/admin/recall", WithBody((request, cancellationToken) => Region.Undrain(Node(request.Node, "node"), cancellationToken)));
        routes.MapPost(
            "/admin/move", WithBody((request, cancellationToken) =>
                Region.Move(Number(request.Group, "group"), Node(request.From, "from"), Node(request.To, "to"), cancellationToken)));
        routes.MapPost(
            "/admin/split", WithBody((request, cancellationToken) => Region.Split(Number(request.Shard, "shard"), cancellationToken)));
        routes.MapPost(
            "/admin/merge", WithBody((request, cancellationToken) =>
                Region.Merge(Number(request.Shard, "shard"), Number(request.Into, "into"), cancellationToken)));
    }

    private static async Task<IResult> Respond<T, TView>(Task<SmrResult<T>> call, Func<T, TView> view)
    {
        var result = await call.ConfigureAwait(false);
        return result.IsDone ? Results.Json(view(result.Value!), RegionJson.Default) : Json.NotDone(result);
    }

    private static string Node(string? node, string field) =>
        string.IsNullOrEmpty(node) ? throw new BadRequestException($"{field} must be the name of a node in the plan") : node;

    private static int Number(long? number, string field) =>
        number is >= 0 and <= int.MaxValue
            ? (int)number
            : throw new BadRequestException($"{field} must be the number of a group in the plan");

    private RequestDelegate WithBody(Func<RegionAdminRequest, CancellationToken, Task<SmrResult<RegionPlan>>> change) =>
        responder.Handle(async http =>
    {
        var request = await Json.Read(http, RegionJson.Default.RegionAdminRequest).ConfigureAwait(false);
        return await Respond(change(request, http.RequestAborted), PlanView.Of).ConfigureAwait(false);
    });
}
