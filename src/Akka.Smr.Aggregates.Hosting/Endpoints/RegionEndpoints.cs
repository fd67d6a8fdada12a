using Akka.Smr.Hosting.Dashboard;
using Akka.Smr.Hosting.Dashboard.Api;
using Microsoft.AspNetCore.Routing;

namespace Akka.Smr.Aggregates.Hosting.Endpoints;

/// <summary>Adds the routes of all regions to those of <c>MapSmr</c>, which loads this class by its name.</summary>
internal sealed class RegionEndpoints : IRegionEndpoints
{
    public IReadOnlyList<RegionSummary> List(Smr smr) =>
        [.. RegionInspector.NamesOn(smr).Select(name => new RegionSummary(name, new RegionInspector(smr, name).Node))];

    public void Map(IEndpointRouteBuilder routes, JsonResponder responder) =>
        new RegionRoutes(responder, static http => (string)http.Request.RouteValues["region"]!).Map(routes);
}
