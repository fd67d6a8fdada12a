using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Hosting.Dashboard;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Akka.Smr.Aggregates.Hosting.Endpoints;

/// <summary>The JSON endpoints with which operators inspect and change one region.</summary>
internal sealed class RegionRoutes(JsonResponder desk, string name)
{
    private RegionClient Region => Smr.Get(desk.Node.System) is var smr && smr.Groups.Any(group => group.Name == RegionGroups.NameOf(name, 0))
        ? smr.Region(name)
        : throw new BadRequestException($"The region \"{name}\" was not started on this node: call WithAggregates or WithAggregatesProxy.", StatusCodes.Status404NotFound);

    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/token", desk.Answer(desk.Token));
        routes.MapGet("/plan", desk.Answer(http => Show(Region.Plan(http.RequestAborted), PlanView.Of)));
        routes.MapGet("/load", desk.Answer(http => Show(Region.Load(http.RequestAborted), static load => load)));
        routes.MapPost("/admin/hold", desk.Answer(http => Show(Region.Hold(http.RequestAborted), PlanView.Of)));
        routes.MapPost("/admin/release", desk.Answer(http => Show(Region.Release(http.RequestAborted), PlanView.Of)));
        routes.MapPost("/admin/dismiss", WithBody((order, end) => Region.Dismiss(Node(order.Node, "node"), end)));
        routes.MapPost("/admin/recall", WithBody((order, end) => Region.Recall(Node(order.Node, "node"), end)));
        routes.MapPost("/admin/move", WithBody((order, end) => Region.Move(Number(order.Group, "group"), Node(order.From, "from"), Node(order.To, "to"), end)));
        routes.MapPost("/admin/split", WithBody((order, end) => Region.Split(Number(order.Shard, "shard"), end)));
        routes.MapPost("/admin/merge", WithBody((order, end) => Region.Merge(Number(order.Shard, "shard"), Number(order.Into, "into"), end)));
    }

    private static async Task<IResult> Show<T, TView>(Task<SmrResult<T>> asked, Func<T, TView> view)
    {
        var result = await asked.ConfigureAwait(false);
        return result.IsDone ? Results.Json(view(result.Value!), RegionJson.Default) : Json.NotDone(result);
    }

    private static string Node(string? node, string field) =>
        string.IsNullOrEmpty(node) ? throw new BadRequestException($"{field} must be the name of a node in the plan") : node;

    private static int Number(long? number, string field) =>
        number is >= 0 and <= int.MaxValue ? (int)number : throw new BadRequestException($"{field} must be the number of a group in the plan");

    private RequestDelegate WithBody(Func<RegionOrder, CancellationToken, Task<SmrResult<RegionPlan>>> change) => desk.Answer(async http =>
    {
        var order = await Json.Read(http, RegionJson.Default.RegionOrder).ConfigureAwait(false);
        return await Show(change(order, http.RequestAborted), PlanView.Of).ConfigureAwait(false);
    });
}
