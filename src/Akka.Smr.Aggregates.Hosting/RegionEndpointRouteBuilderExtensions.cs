using Akka.Smr.Aggregates.Hosting.Endpoints;
using Akka.Smr.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;

namespace Akka.Smr.Aggregates.Hosting;

/// <summary>Puts what operators do with a region into an ASP.NET application.</summary>
public static class RegionEndpointRouteBuilderExtensions
{
    /// <summary>
    /// Serves a <see cref="RegionClient"/> as JSON: <c>plan</c>, <c>load</c>, <c>token</c>, and the changes <c>admin/hold</c>, <c>admin/release</c>,
    /// <c>admin/dismiss</c>, <c>admin/recall</c>, <c>admin/move</c>, <c>admin/split</c>, <c>admin/merge</c>.
    /// <para>
    /// Say who may use it, by <c>RequireAuthorization</c> or <c>AllowAnonymous</c> on what is returned; until then every request is answered with 403.
    /// A change needs a token unless <c>DisableAntiforgery</c> is called there.
    /// </para>
    /// </summary>
    /// <param name="endpoints">The application. Its services must have the actor system, as with <c>AddAkka</c>.</param>
    /// <param name="pattern">What the routes begin with.</param>
    /// <param name="region">The region's name. It may be started later, also as a proxy; until then the answer is 404.</param>
    /// <returns>All of the routes, for what is to hold for each of them.</returns>
    /// <exception cref="InvalidOperationException">The services have no actor system, or an antiforgery without a header.</exception>
    public static IEndpointConventionBuilder MapSmrRegion(this IEndpointRouteBuilder endpoints, string pattern, string region)
    {
        ArgumentException.ThrowIfNullOrEmpty(region);
        var (routes, desk) = SmrEndpointRouteBuilderExtensions.Begin(endpoints, pattern, nameof(MapSmrRegion));
        new RegionRoutes(desk, region).Map(routes);
        return routes;
    }
}
