using Akka.Actor;
using Akka.Smr.Hosting.Dashboard;
using Microsoft.AspNetCore.Antiforgery;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Akka.Smr.Hosting;

/// <summary>Puts the operator's page, and the same as JSON, into an ASP.NET application.</summary>
public static class SmrEndpointRouteBuilderExtensions
{
    /// <summary>
    /// Serves a page that shows the groups of this node, each of them whole, and lets operators change them. Below it is the same as JSON:
    /// <c>PATTERN/groups</c>, and <c>PATTERN/GROUP/…</c> as <see cref="MapSmrGroup"/> has it.
    /// <para>
    /// Say who may use it, by <c>RequireAuthorization</c> or <c>AllowAnonymous</c> on what is returned; until then every request is
    /// answered with 403. <c>AllowAnonymous</c> on an outer route group has no effect on these routes.
    /// </para>
    /// </summary>
    /// <param name="endpoints">The application. Its services must have the <see cref="ActorSystem"/>, as with <c>AddAkka</c>.</param>
    /// <param name="pattern">Where the page is.</param>
    /// <returns>All of its routes, for what is to hold for each of them.</returns>
    /// <exception cref="InvalidOperationException">The services have no <see cref="ActorSystem"/>, or an antiforgery without a header.</exception>
    public static IEndpointConventionBuilder MapSmr(this IEndpointRouteBuilder endpoints, string pattern = "/smr")
    {
        var (routes, desk) = Begin(endpoints, pattern, nameof(MapSmr));
        routes.MapGet("", desk.Answer(http => Task.FromResult(PageDocument.For(http))));
        routes.MapGet("/groups", desk.Answer(desk.Groups));
        GroupRoutes.Map(routes.MapGroup("/{group}"), desk, static http => (string)http.Request.RouteValues["group"]!);
        return routes;
    }

    /// <summary>
    /// Serves one group as JSON, without a page: <c>status</c>, <c>members</c>, <c>digest</c>, <c>log</c>, <c>token</c>, and the changes
    /// <c>admin/transfer</c>, <c>admin/snapshot</c>, <c>admin/members</c>, <c>admin/lease</c>, <c>admin/sessions</c>. What was said of
    /// authorization at <see cref="MapSmr"/> holds here too; a change needs a token unless <c>DisableAntiforgery</c> is called on what is returned.
    /// </summary>
    /// <param name="endpoints">The application. Its services must have the <see cref="ActorSystem"/>, as with <c>AddAkka</c>.</param>
    /// <param name="pattern">What the routes begin with.</param>
    /// <param name="group">The group's name. It may be started later.</param>
    /// <returns>All of the routes, for what is to hold for each of them.</returns>
    /// <exception cref="InvalidOperationException">The services have no <see cref="ActorSystem"/>, or an antiforgery without a header.</exception>
    public static IEndpointConventionBuilder MapSmrGroup(this IEndpointRouteBuilder endpoints, string pattern, string group)
    {
        ArgumentException.ThrowIfNullOrEmpty(group);
        var (routes, desk) = Begin(endpoints, pattern, nameof(MapSmrGroup));
        GroupRoutes.Map(routes, desk, _ => group);
        return routes;
    }

    internal static (RouteGroupBuilder Routes, JsonResponder Desk) Begin(IEndpointRouteBuilder endpoints, string pattern, string call)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        ArgumentNullException.ThrowIfNull(pattern);
        var services = endpoints.ServiceProvider;
        if (services.GetService<IServiceProviderIsService>()?.IsService(typeof(ActorSystem)) == false)
            throw new InvalidOperationException($"{call} finds no ActorSystem in the services: call AddAkka, or services.AddSingleton(system), before.");
        var antiforgery = services.GetService<IAntiforgery>();
        var header = antiforgery is null ? AccessFilter.OwnHeader : services.GetRequiredService<IOptions<AntiforgeryOptions>>().Value.HeaderName
            ?? throw new InvalidOperationException($"{call} needs a header for the antiforgery token, and AntiforgeryOptions.HeaderName is null: give it a name.");
        var routes = endpoints.MapGroup(pattern);
        ((IEndpointConventionBuilder)routes).Add(RemoveInheritedAllowAnonymous);
        return (routes, new JsonResponder(new AccessFilter(antiforgery, header, call), NodeWatch.In(services)));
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
