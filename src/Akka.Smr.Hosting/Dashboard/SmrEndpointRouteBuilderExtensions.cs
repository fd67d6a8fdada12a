using Akka.Actor;
using Akka.Smr.Hosting.Dashboard;
using Akka.Smr.Hosting.Dashboard.Access;
using Akka.Smr.Hosting.Dashboard.Api;
using Akka.Smr.Hosting.Sites;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Smr.Hosting;

/// <summary>Adds the operator dashboard and its JSON API to an ASP.NET application.</summary>
public static class SmrEndpointRouteBuilderExtensions
{
    /// <summary>
    /// Serves a dashboard that shows this node's groups with all their members, and lets operators change them. The same data is available
    /// as JSON at <c>PATTERN/groups</c>, and at <c>PATTERN/GROUP/…</c> as described for <see cref="MapSmrGroup"/>. If the application
    /// references Akka.Smr.Aggregates.Hosting, its regions are served at <c>PATTERN/regions</c>, and its projections and subscribers at
    /// <c>PATTERN/projections</c>. The primary and the standby site are served at <c>PATTERN/site</c>. The <c>smr</c> tool uses these
    /// routes.
    /// <para>
    /// Every request gets status 403 until you call <c>RequireAuthorization</c> with a named policy or a role, or
    /// <see cref="SmrAccessExtensions.RequireBearerToken"/>, on the result. A policy that only demands a login, and <c>AllowAnonymous</c>,
    /// show the status, without the application's data and without changes. <c>AllowAnonymous</c> has no effect on an outer route group.
    /// </para>
    /// </summary>
    /// <param name="endpoints">
    /// The application. Its services must contain the <see cref="ActorSystem"/>, for example through <c>AddAkka</c>.
    /// </param>
    /// <param name="pattern">The dashboard's route.</param>
    /// <returns>A builder for conventions that apply to all the routes.</returns>
    /// <exception cref="InvalidOperationException">
    /// The services contain no <see cref="ActorSystem"/>, or antiforgery is configured without a header name.
    /// </exception>
    public static IEndpointConventionBuilder MapSmr(this IEndpointRouteBuilder endpoints, string pattern = "/smr")
    {
        var (routes, responder) = CreateRouteGroup(endpoints, pattern, nameof(MapSmr));
        routes.MapGet("", responder.Page);
        routes.MapGet("/groups", responder.HandleStatus(responder.Groups));
        GroupRoutes.Map(routes.MapGroup("/{group}"), responder, static http => (string)http.Request.RouteValues["group"]!);

        var regions = responder.Node.Regions;
        routes.MapGet("/regions", responder.HandleStatus(_ =>
            Task.FromResult(Results.Json(new RegionsView(regions?.List(Smr.Get(responder.Node.System)) ?? []), ApiJson.Default))));
        var survey = regions?.Map(routes.MapGroup("/regions/{region}"), responder);
        routes.MapGet("/overview", responder.HandleStatus(http => Overview.Serve(responder.Node, survey, http), regions?.OpenFields));
        routes.MapGet("/backup", responder.Handle(
            http => BackupDownload.Serve(http, "cluster", Smr.Get(responder.Node.System).Backup), RouteLimit.Backups));
        new SiteRoutes(responder).Map(routes);
        regions?.MapProjections(routes, responder);
        return routes;
    }

    /// <summary>
    /// Serves one group as JSON, without the dashboard: <c>status</c>, <c>members</c>, <c>digest</c>, <c>log</c>, <c>token</c>, and the
    /// changes <c>admin/transfer</c>, <c>admin/snapshot</c>, <c>admin/members</c>, <c>admin/lease</c> and <c>admin/sessions</c>.
    /// Authorization must be configured as for <see cref="MapSmr"/>. A change needs an antiforgery token unless <c>DisableAntiforgery</c>
    /// is called on the result.
    /// </summary>
    /// <param name="endpoints">
    /// The application. Its services must contain the <see cref="ActorSystem"/>, for example through <c>AddAkka</c>.
    /// </param>
    /// <param name="pattern">The route prefix.</param>
    /// <param name="group">The group's name. It may be started later.</param>
    /// <returns>A builder for conventions that apply to all the routes.</returns>
    /// <exception cref="InvalidOperationException">
    /// The services contain no <see cref="ActorSystem"/>, or antiforgery is configured without a header name.
    /// </exception>
    public static IEndpointConventionBuilder MapSmrGroup(this IEndpointRouteBuilder endpoints, string pattern, string group)
    {
        ArgumentException.ThrowIfNullOrEmpty(group);
        var (routes, responder) = CreateRouteGroup(endpoints, pattern, nameof(MapSmrGroup));
        GroupRoutes.Map(routes, responder, _ => group);
        return routes;
    }

    internal static (RouteGroupBuilder Routes, JsonResponder Responder) CreateRouteGroup(
        IEndpointRouteBuilder endpoints, string pattern, string mapMethod)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        ArgumentNullException.ThrowIfNull(pattern);
        var services = endpoints.ServiceProvider;
        if (services.GetService<IServiceProviderIsService>()?.IsService(typeof(ActorSystem)) == false)
            throw new InvalidOperationException(
                $"{mapMethod} finds no ActorSystem in the services: call AddAkka or services.AddSingleton(system) first.");
        var access = new AccessFilter(services, mapMethod);
        if (access.Header is null)
            throw new InvalidOperationException(
                $"{mapMethod} needs a header for the antiforgery token, but AntiforgeryOptions.HeaderName is null. "
                + "Set it to a header name.");
        return (AccessFilter.MapGroup(endpoints, pattern), new JsonResponder(access, NodeMonitor.In(services)));
    }
}
