using System.Text.Json.Serialization;
using Akka.Actor;
using Akka.Smr.Hosting.Dashboard.Access;
using Akka.Smr.Model.Health;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Akka.Smr.Hosting.Dashboard.Api;

/// <summary>
/// The routes of regions. Akka.Smr.Aggregates.Hosting implements them and depends on this package, so the implementation is loaded by name.
/// </summary>
internal interface IRegionEndpoints
{
    private const string Implementation = "Akka.Smr.Aggregates.Hosting.Endpoints.RegionEndpoints, Akka.Smr.Aggregates.Hosting";

    /// <summary>The texts that read-only callers see, including those of regions.</summary>
    OpenFields OpenFields { get; }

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

    /// <summary>Returns the intentions of a region for one of its groups; null if the name is not that of such a group.</summary>
    ShardPlacement? PlacementOf(ActorSystem system, string group, IReadOnlyList<GroupStatus> statuses);

    /// <summary>Maps the routes of all regions, under the route parameter <c>{region}</c>.</summary>
    /// <returns>The handler of the route <c>shards</c>, for the overview.</returns>
    RegionSurvey Map(IEndpointRouteBuilder routes, JsonResponder responder);

    /// <summary>Maps the routes of all projections and subscribers.</summary>
    void MapProjections(IEndpointRouteBuilder routes, JsonResponder responder);
}

/// <summary>Responds with the state of a region's shards, or with the reason why it is unknown.</summary>
internal delegate Task<IResult> RegionSurvey(string region, CancellationToken cancellationToken);

/// <summary>The regions of a node.</summary>
internal sealed record RegionsView(IReadOnlyList<RegionSummary> Regions);

/// <summary>A region, and this node's name in it.</summary>
internal sealed record RegionSummary(string Name, string Node)
{
    /// <summary>The response of the region's route <c>shards</c>, or its error; null unless it was requested.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public object? Survey { get; init; }
}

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
