using System.Collections.Concurrent;
using Akka.Smr.Aggregates.Events;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Hosting.Dashboard;
using Akka.Smr.Hosting.Dashboard.Access;
using Akka.Smr.Hosting.Dashboard.Api;
using Akka.Smr.Hosting.Sites;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Akka.Smr.Aggregates.Hosting.Endpoints;

/// <summary>The JSON endpoints with which operators inspect and change a region.</summary>
internal sealed class RegionRoutes(JsonResponder responder, Func<HttpContext, string> nameOf)
{
    private static readonly TimeSpan PlanTimeout = TimeSpan.FromSeconds(1.5);

    public static readonly OpenFields Open = StatusFields.All
        .Open<PlanView>("restored_from")
        .Open<PlannedNode>("name", "address", "zone")
        .Open<PlannedGroup>("members", "joining", "leaving")
        .Open<ShardsView>("region", "health", "detail")
        .Open<NodeView>("name", "address", "zone")
        .Open<ShardView>("group", "health", "leader", "joining", "leaving")
        .Open<ShardMemberView>("name", "role", "fault_kind", "handler_change_warning");

    private readonly ConcurrentDictionary<string, ShardSurvey> _surveys = new(StringComparer.Ordinal);

    private delegate Task<SmrResult<RegionPlan>> Change(RegionClient region, RegionAdminRequest request, CancellationToken aborted);

    private Smr Smr => Smr.Get(responder.Node.System);

    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/token", ForReaders(responder.Token));
        routes.MapGet("/plan", ForReaders(http => WithPlan(http, static plan =>
            Task.FromResult(Results.Json(PlanView.Of(plan), RegionJson.Default)))));
        routes.MapGet("/load", ForReaders(http => Respond(Region(http).GetLoad(http.RequestAborted), static load => load)));
        routes.MapGet("/shards", ForReaders(http => Shards(Name(http), http.RequestAborted)));
        routes.MapGet("/decisions", ForReaders(async http =>
            Results.Json(await Region(http).GetDecisions(http.RequestAborted).ConfigureAwait(false), RegionJson.Default)));

        routes.MapPost("/admin/hold", responder.Handle(http => Respond(Region(http).PauseRebalancing(http.RequestAborted), PlanView.Of)));
        routes.MapPost(
            "/admin/release", responder.Handle(http => Respond(Region(http).ResumeRebalancing(http.RequestAborted), PlanView.Of)));
        routes.MapPost("/admin/dismiss", WithBody(static (region, request, aborted) => region.Drain(Node(request.Node, "node"), aborted)));
        routes.MapPost("/admin/recall", WithBody(static (region, request, aborted) => region.Undrain(Node(request.Node, "node"), aborted)));
        routes.MapPost(
            "/admin/move", WithBody(static (region, request, aborted) =>
                region.Move(Number(request.Group, "group"), Node(request.From, "from"), Node(request.To, "to"), aborted)));
        routes.MapPost(
            "/admin/split", WithBody(static (region, request, aborted) => region.Split(Number(request.Shard, "shard"), aborted)));
        routes.MapPost(
            "/admin/merge", WithBody(static (region, request, aborted) =>
                region.Merge(Number(request.Shard, "shard"), Number(request.Into, "into"), aborted)));

        routes.MapPost("/admin/drain-pods", WithBody(DrainPods(isLeaving: true)));
        routes.MapPost("/admin/undrain-pods", WithBody(DrainPods(isLeaving: false)));
        routes.MapGet("/aggregate", responder.Handle(Aggregate));
        routes.MapGet("/aggregate/events", responder.Handle(
            http => AggregateEventsRoute.Serve(TimelineOf(http), IdOf(http), http), RouteLimit.Streams));
        routes.MapGet("/transactions", responder.Handle(http =>
            Respond(Region(http).GetTransactions(http.RequestAborted), TransactionsView.Of)));
        routes.MapGet("/set-aside", responder.Handle(http =>
            Respond(Region(http).GetSetAsideWork(http.RequestAborted), static report => report)));
        routes.MapPost("/admin/retry-work", responder.Handle(http => Resolve(http, Region(http).RetrySetAsideWork)));
        routes.MapPost("/admin/discard-work", responder.Handle(http => Resolve(http, Region(http).DiscardSetAsideWork)));
        routes.MapPost("/admin/rebuild", responder.Handle(http => RebuildRoute.Serve(Smr, Name(http), http), RouteLimit.Rebuilds));
        routes.MapGet("/events", responder.Handle(Events, RouteLimit.Streams));
        routes.MapGet("/backup", responder.Handle(http => BackupDownload.Serve(http, Name(http), Region(http).Backup), RouteLimit.Backups));
        routes.MapPost("/admin/retire", responder.Handle(Retire));
        routes.MapGet("/survivors", responder.Handle(http =>
            RecoveryRoutes.Inspect(http, responder.Node.System, Region(http).InspectSurvivors)));
        routes.MapPost("/admin/recover", responder.Handle(
            http => RecoveryRoutes.Recover<RegionRecoveryPlan, RegionRecoveryReport>(http, Region(http).Recover), RouteLimit.Uploads));
        routes.MapPost("/admin/discard-replicas", responder.Handle(DiscardReplicas));
        routes.MapPost("/admin/resume", responder.Handle(http => RegionResumeRoute.Serve(Smr, Name(http), http.RequestAborted)));
    }

    public async Task<IResult> Shards(string name, CancellationToken aborted)
    {
        var inspector = new RegionInspector(Smr, name);
        if (await KnownPlan(name, inspector, aborted).ConfigureAwait(false) is not { } plan)
        {
            var coordinator = responder.Node.Groups.FirstOrDefault(group => group.Client.Group == inspector.NameOf(0));
            var obstacle = coordinator is null ? null : (await coordinator.Poll().ConfigureAwait(false)).Detail;
            var slots = FollowView.OfNode(Smr.System, name);
            string?[] causes = [Remedies.InCommands(slots?.Move), obstacle, slots?.Failover];
            return Json.Failed(
                StatusCodes.Status503ServiceUnavailable,
                "no_plan",
                $"This node has no plan of {name} yet, and no member of the coordinator group can supply one. "
                + string.Join(' ', causes.OfType<string>().DefaultIfEmpty("Start the region's nodes.")));
        }

        var survey = _surveys.GetOrAdd(name, _ => new ShardSurvey(Smr.System, name, inspector, Smr.Region(name)));
        return Results.Json(await survey.Run(plan, SiteOf(name), aborted).ConfigureAwait(false), RegionJson.Default);
    }

    private static async Task<IResult> Respond<T, TView>(Task<SmrResult<T>> call, Func<T, TView> view)
    {
        var result = await call.ConfigureAwait(false);
        return result.IsDone ? Results.Json(view(result.Value!), RegionJson.Default) : Json.NotDone(result);
    }

    private static async Task<IResult> Resolve(HttpContext http, Func<string, string, CancellationToken, Task<SmrResult<bool>>> resolve)
    {
        var request = await Json.Read(http, RegionJson.Default.SetAsideRequest).ConfigureAwait(false);
        if (request is not { AggregateId: { Length: > 0 } id, Name: { Length: > 0 } name })
            throw new BadRequestException("aggregate_id and name must be those of an item that the route set-aside lists");
        return await Respond(resolve(id, name, http.RequestAborted), static found => new ResolvedView(found)).ConfigureAwait(false);
    }

    private static Change DrainPods(bool isLeaving) => (region, request, aborted) =>
        request.Pods is { Length: > 0 and <= Pods.MaxDrained } pods && pods.All(Pods.IsName)
            ? region.DrainPods(pods, isLeaving, aborted)
            : throw new BadRequestException($"pods must list 1 to {Pods.MaxDrained} names without a domain, such as bank-3");

    private static string IdOf(HttpContext http) =>
        http.Request.Query["id"] is [{ Length: > 0 } id] ? id : throw new BadRequestException("id is missing");

    private static string Node(string? node, string field) =>
        string.IsNullOrEmpty(node) ? throw new BadRequestException($"{field} must be the name of a node in the plan") : node;

    private static int Number(long? number, string field) =>
        number is >= 0 and <= int.MaxValue
            ? (int)number
            : throw new BadRequestException($"{field} must be the number of a group in the plan");

    private string Name(HttpContext http)
    {
        var (name, started) = (nameOf(http), RegionInspector.NamesOn(Smr));
        return started.Contains(name)
            ? name
            : throw new BadRequestException(
                $"The region \"{name}\" was not started on this node: "
                + (started.Count == 0 ? "call WithAggregates or WithAggregatesProxy." : $"choose one of {string.Join(", ", started)}."),
                StatusCodes.Status404NotFound);
    }

    private RegionClient Region(HttpContext http) => Smr.Region(Name(http));

    private RequestDelegate ForReaders(Func<HttpContext, Task<IResult>> handler) => responder.HandleStatus(handler, Open);

    private RequestDelegate WithBody(Change change) => responder.Handle(async http =>
    {
        var request = await Json.Read(http, RegionJson.Default.RegionAdminRequest).ConfigureAwait(false);
        return await Respond(change(Region(http), request, http.RequestAborted), PlanView.Of).ConfigureAwait(false);
    });

    /// <summary>The region need not run on this node, or anywhere.</summary>
    private async Task<IResult> Retire(HttpContext http)
    {
        var request = await Json.Read(http, RegionJson.Default.RetireRequest).ConfigureAwait(false);
        var retired = Smr.RetireRegion(nameOf(http), request.AcceptOpenTransactions == true, http.RequestAborted);
        return await Respond(retired, static changed => new RetiredView(changed)).ConfigureAwait(false);
    }

    private async Task<IResult> DiscardReplicas(HttpContext http)
    {
        var request = await Json.Read(http, RegionJson.Default.DiscardReplicasRequest).ConfigureAwait(false);
        if (request.DiscardLostCommands != true)
            throw new BadRequestException("discard_lost_commands must be true, because the node's own commands and events are lost");
        var call = Region(http).DiscardSupersededReplicas(Node(request.Node, "node"), true, http.RequestAborted);
        return await Respond(call, static groups => new DiscardedView(groups)).ConfigureAwait(false);
    }

    private SiteSummary? SiteOf(string region) => SiteSummary.Of(responder.Node.System, region);

    /// <summary>Responds with the help of the current plan, or at a standby of this node's copy of it.</summary>
    private async Task<IResult> WithPlan(HttpContext http, Func<RegionPlan, Task<IResult>> respond)
    {
        var name = Name(http);
        if (SiteOf(name) is { Kind: SiteRole.Standby })
        {
            return RegionExtension.Find(responder.Node.System, name)?.Plan is { IsFounded: true } copy
                ? await respond(copy).ConfigureAwait(false)
                : Json.Failed(StatusCodes.Status503ServiceUnavailable, "no_plan", $"The standby has no plan of {name} yet.");
        }

        var plan = await Smr.Region(name).Plan(http.RequestAborted).ConfigureAwait(false);
        return plan.IsDone ? await respond(plan.Value!).ConfigureAwait(false) : Json.NotDone(plan);
    }

    /// <summary>
    /// Returns the plan of the nearest coordinator replica, or else the plan that this node follows, because shards keep working without
    /// the coordinator group. Returns null if there is neither.
    /// </summary>
    private async Task<RegionPlan?> KnownPlan(string name, RegionInspector inspector, CancellationToken aborted)
    {
        // The stored plan lists the nodes of the other site. This node's translated plan lists the nodes of its own site.
        if (SiteOf(name) is { HasNoMembers: true })
            return RegionExtension.Find(responder.Node.System, name)?.Plan;
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(aborted);
        timeout.CancelAfter(PlanTimeout);
        var nearest = (await inspector.NearestPlan(timeout.Token).ConfigureAwait(false)).Value;
        var followed = RegionExtension.Find(responder.Node.System, name)?.Plan;
        return nearest is not { IsFounded: true } && followed is { IsFounded: true } ? followed : nearest;
    }

    private async Task<IResult> Aggregate(HttpContext http)
    {
        var name = Name(http);
        var inspector = new RegionInspector(Smr, name);
        var id = IdOf(http);
        var report = await inspector.Inspect(id, ConsistencyOf(name), http.RequestAborted).ConfigureAwait(false);
        var plan = await KnownPlan(name, inspector, http.RequestAborted).ConfigureAwait(false);
        var slice = Slices.Of(id);
        var shard = plan is { IsFounded: true } ? plan.Slices[slice] : (int?)null;
        return Results.Json(AggregateView.Of(id, slice, shard, report), RegionJson.Default);
    }

    private ReadConsistency ConsistencyOf(string region) =>
        SiteOf(region) is { Kind: SiteRole.Standby } ? ReadConsistency.Local : ReadConsistency.Linearizable;

    private AggregateTimeline TimelineOf(HttpContext http) => new(Smr, Name(http), IdOf(http)) { Consistency = ConsistencyOf(Name(http)) };

    private Task<IResult> Events(HttpContext http)
    {
        var events = new RegionEvents(responder.Node.System, Name(http), new RegionInspector(Smr, Name(http)))
        {
            Timeline = http.Request.Query.ContainsKey("id") ? TimelineOf(http) : null,
        };
        return WithPlan(http, plan => events.Serve(plan, http));
    }
}
