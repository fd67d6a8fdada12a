using Akka.Actor;
using Microsoft.AspNetCore.Routing;

namespace Akka.Smr.Hosting.Dashboard.Api;

/// <summary>
/// The routes of regions. Akka.Smr.Aggregates.Hosting implements them and depends on this package, so the implementation is loaded by name.
/// </summary>
internal interface IRegionEndpoints
{
    private const string Implementation = "Akka.Smr.Aggregates.Hosting.Endpoints.RegionEndpoints, Akka.Smr.Aggregates.Hosting";

    /// <summary>Returns the implementation; null if the application does not reference its package.</summary>
    static IRegionEndpoints? Load() =>
        Type.GetType(Implementation, throwOnError: false) is { } type ? (IRegionEndpoints?)Activator.CreateInstance(type) : null;

    /// <summary>Lists the regions that were started on a node, sorted by name.</summary>
    IReadOnlyList<RegionSummary> List(Smr smr);

    /// <summary>Lists the projections that were started on a node, sorted by name.</summary>
    IReadOnlyList<ProjectionView> Projections(Smr smr);

    /// <summary>Starts or updates this node's proxy of a shard. Does nothing if the name is not that of a shard.</summary>
    void ConnectToShard(ActorSystem system, string group);

    /// <summary>Returns the nodes of this site that run one of a region's groups; null if the name is not that of such a group.</summary>
    IReadOnlyList<MemberAddress>? NodesOf(ActorSystem system, string group);

    /// <summary>Maps the routes of all regions, under the route parameter <c>{region}</c>.</summary>
    void Map(IEndpointRouteBuilder routes, JsonResponder responder);

    /// <summary>Maps the routes of all projections and subscribers.</summary>
    void MapProjections(IEndpointRouteBuilder routes, JsonResponder responder);
}

/// <summary>The regions of a node.</summary>
internal sealed record RegionsView(IReadOnlyList<RegionSummary> Regions);

/// <summary>A region, and this node's name in it.</summary>
internal sealed record RegionSummary(string Name, string Node);

/// <summary>A projection or a subscriber, as this node sees it.</summary>
internal sealed record ProjectionView(
    string Name, int Version, string Source, string State, string? Runner, double LagSeconds, string? Problem, bool Degraded)
{
    public bool IsSubscriber { get; init; }

    public bool IsPausedByOperator { get; init; }

    /// <summary>The key of the event that blocks it; null for none.</summary>
    public string? FailingEvent { get; init; }

    /// <summary>The number of events that are recorded as skipped.</summary>
    public int Skipped { get; init; }
}
