using Akka.Actor;
using Akka.Smr.Hosting.Dashboard;
using Akka.Smr.Hosting.Dashboard.Api;
using Akka.Smr.Hosting.Sites;
using Akka.Smr.Observability;
using Microsoft.AspNetCore.Antiforgery;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Akka.Smr.Hosting;

/// <summary>Adds the operator dashboard and its JSON API to an ASP.NET application.</summary>
public static class SmrEndpointRouteBuilderExtensions
{
    /// <summary>
    /// Serves a dashboard that shows this node's groups with all their members, and lets operators change them. The same data is available
    /// as JSON at <c>PATTERN/groups</c>, and at <c>PATTERN/GROUP/…</c> as described for <see cref="MapSmrGroup"/>. If the application
    /// references Akka.Smr.Aggregates.Hosting, its regions are served at <c>PATTERN/regions</c>. The primary and the standby site are
    /// served at <c>PATTERN/site</c>. The <c>smr</c> tool uses these routes.
    /// <para>
    /// Call <c>RequireAuthorization</c>, <see cref="SmrAccessExtensions.RequireBearerToken"/> or <c>AllowAnonymous</c> on the result;
    /// otherwise every request gets status 403. <c>AllowAnonymous</c> does not open backups, events, aggregates, disaster recovery or
    /// changes of the sites, and has no effect on an outer route group. It does let a client add a member, which receives all data.
    /// <see cref="SmrAccessExtensions.AllowAnonymousReadOnly"/> does not.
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
        routes.MapGet("", responder.Handle(http => Task.FromResult(DashboardDocument.For(http))));
        routes.MapGet("/groups", responder.Handle(responder.Groups));
        GroupRoutes.Map(routes.MapGroup("/{group}"), responder, static http => (string)http.Request.RouteValues["group"]!);

        var regions = responder.Node.Regions;
        routes.MapGet("/regions", responder.Handle(_ =>
            Task.FromResult(Results.Json(new RegionsView(regions?.List(Smr.Get(responder.Node.System)) ?? []), ApiJson.Default))));
        routes.MapGet("/overview", responder.Handle(_ => Overview.Serve(responder.Node, regions)));
        routes.MapGet("/backup", responder.HandleProtected(http =>
            BackupDownload.Serve(http, "cluster", Smr.Get(responder.Node.System).Backup)));
        new SiteRoutes(responder).Map(routes);
        regions?.Map(routes.MapGroup("/regions/{region}"), responder);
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
        var antiforgery = services.GetService<IAntiforgery>();
        var header = antiforgery is null
            ? AccessFilter.FallbackHeader
            : services.GetRequiredService<IOptions<AntiforgeryOptions>>().Value.HeaderName
            ?? throw new InvalidOperationException(
                $"{mapMethod} needs a header for the antiforgery token, but AntiforgeryOptions.HeaderName is null. "
                + $"Set it to a header name.");
        var routes = endpoints.MapGroup(pattern);
        ((IEndpointConventionBuilder)routes).Add(RemoveInheritedAllowAnonymous);
        routes.WithMetadata(new OperatorRoute());
        var audit = new AuditLog(services.GetRequiredService<ILoggerFactory>().CreateLogger(AuditTrail.Category));
        return (routes, new JsonResponder(new AccessFilter(antiforgery, header, mapMethod), audit, NodeMonitor.In(services)));
    }

    /// <summary>
    /// ASP.NET skips authorization for an endpoint with any <see cref="IAllowAnonymous"/>, even an inherited one. This
    /// convention runs after
    /// those of outer groups and before those that the application adds to the returned builder.
    /// </summary>
    private static void RemoveInheritedAllowAnonymous(EndpointBuilder endpoint)
    {
        foreach (var inherited in endpoint.Metadata.OfType<IAllowAnonymous>().ToArray())
            endpoint.Metadata.Remove(inherited);
    }
}
