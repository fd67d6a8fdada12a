using Akka.Actor;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Hosting.Dashboard;
using Akka.Smr.Hosting.Dashboard.Access;
using Akka.Smr.Hosting.Dashboard.Api;
using Akka.Smr.Model.Health;
using Akka.Smr.Projections;
using Microsoft.AspNetCore.Routing;

namespace Akka.Smr.Aggregates.Hosting.Endpoints;

/// <summary>Adds the routes of regions and projections to those of <c>MapSmr</c>, which loads this class by its name.</summary>
internal sealed class RegionEndpoints : IRegionEndpoints
{
    public OpenFields OpenFields => RegionRoutes.Open;

    public IReadOnlyList<RegionSummary> List(Smr smr) =>
        [.. RegionInspector.NamesOn(smr).Select(name => new RegionSummary(name, new RegionInspector(smr, name).Node))];

    public IReadOnlyList<ProjectionView> Projections(Smr smr) => [.. smr.Projections().Select(ProjectionRoutes.ViewOf)];

    public void ConnectToShard(ActorSystem system, string group)
    {
        if (Find(system, group) is (var region, > 0 and var shard, var plan))
            RegionExtension.Of(system).GroupsOf(region).ClientOf(shard, plan);
    }

    public IReadOnlyList<MemberAddress>? NodesOf(ActorSystem system, string group) => Find(system, group) is var (_, number, plan)
        ? [.. plan.Nodes.Where(node => plan.Find(number)!.Needs(node.Name))
            .Select(static node => new MemberAddress(node.Name, node.Address))]
        : null;

    public ShardPlacement? PlacementOf(ActorSystem system, string group, IReadOnlyList<GroupStatus> statuses) =>
        Find(system, group) is var (_, number, plan) ? ShardSurvey.PlacementOf(plan, plan.Find(number)!, statuses) : null;

    public RegionSurvey Map(IEndpointRouteBuilder routes, JsonResponder responder)
    {
        var regions = new RegionRoutes(responder, static http => (string)http.Request.RouteValues["region"]!);
        regions.Map(routes);
        return regions.Shards;
    }

    public void MapProjections(IEndpointRouteBuilder routes, JsonResponder responder) => new ProjectionRoutes(responder).Map(routes);

    private static (string Region, int Number, RegionPlan Plan)? Find(ActorSystem system, string group) =>
        Smr.Get(system).Names.RegionOf(group) is { } region && RegionExtension.Find(system, region)?.Plan is { } plan
        && RegionExtension.Of(system).GroupsOf(region).NumberOf(group) is { } number && plan.Find(number) is not null
            ? (region, number, plan)
            : null;
}
