using Akka.Smr.Aggregates.Hosting.Endpoints;
using Akka.Smr.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;

namespace Akka.Smr.Aggregates.Hosting;

/// <summary>Adds a region's admin endpoints to an ASP.NET application.</summary>
public static class RegionEndpointRouteBuilderExtensions
{
    /// <summary>
    /// Exposes a <see cref="RegionClient"/> as JSON: the plan, the status of the shards, aggregates, events, backups, and changes such
    /// as <c>admin/move</c> and <c>admin/split</c>. <c>MapSmr</c> serves the same routes for all regions, under <c>regions/NAME</c>.
    /// <para>
    /// Configure authorization as for <c>MapSmr</c>; otherwise every request gets status 403. A change needs an
    /// antiforgery token unless <c>DisableAntiforgery</c> is called on the result.
    /// </para>
    /// </summary>
    /// <param name="endpoints">The application. Its services must contain the actor system, for example through <c>AddAkka</c>.</param>
    /// <param name="pattern">The route prefix.</param>
    /// <param name="region">
    /// The region's name. The region may be started later, also as a proxy; until then requests get status 404.
    /// </param>
    /// <returns>A builder for conventions that apply to all the routes.</returns>
    /// <exception cref="InvalidOperationException">
    /// The services contain no actor system, or antiforgery is configured without a header name.
    /// </exception>
    public static IEndpointConventionBuilder MapSmrRegion(this IEndpointRouteBuilder endpoints, string pattern, string region)
    {
        ArgumentException.ThrowIfNullOrEmpty(region);
        var (routes, responder) = SmrEndpointRouteBuilderExtensions.CreateRouteGroup(endpoints, pattern, nameof(MapSmrRegion));
        new RegionRoutes(responder, _ => region).Map(routes);
        return routes;
    }
}
