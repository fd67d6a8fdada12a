using System.Globalization;
using Akka.Actor;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Hosting.Dashboard;
using Akka.Smr.Hosting.Dashboard.Api;
using Microsoft.AspNetCore.Routing;

namespace Akka.Smr.Aggregates.Hosting.Endpoints;

/// <summary>Adds the routes of all regions to those of <c>MapSmr</c>, which loads this class by its name.</summary>
internal sealed class RegionEndpoints : IRegionEndpoints
{
    public IReadOnlyList<RegionSummary> List(Smr smr) =>
        [.. RegionInspector.NamesOn(smr).Select(name => new RegionSummary(name, new RegionInspector(smr, name).Node))];

    public void ConnectToShard(ActorSystem system, string group)
    {
        if (group.Split('.') is [var region, var suffix]
            && int.TryParse(suffix, NumberStyles.None, CultureInfo.InvariantCulture, out var shard)
            && shard > 0 && RegionExtension.Find(system, region)?.Plan is { } plan && plan.Find(shard) is not null)
            RegionExtension.Of(system).GroupsOf(region).ClientOf(shard, plan);
    }

    public void Map(IEndpointRouteBuilder routes, JsonResponder responder) =>
        new RegionRoutes(responder, static http => (string)http.Request.RouteValues["region"]!).Map(routes);
}
