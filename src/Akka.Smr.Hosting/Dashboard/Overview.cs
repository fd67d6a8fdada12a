using System.Text.Json.Serialization;
using Akka.Smr.Hosting.Dashboard.Api;
using Akka.Smr.Hosting.Sites;
using Microsoft.AspNetCore.Http;

namespace Akka.Smr.Hosting.Dashboard;

/// <summary>The data of the dashboard's first page. It is one response, because a load balancer would mix those of several nodes.</summary>
/// <param name="Regions">The regions on this node.</param>
/// <param name="Groups">The groups on this node that belong to no region, each with all its members.</param>
internal sealed record Overview(IReadOnlyList<RegionSummary> Regions, IReadOnlyList<GroupView> Groups)
{
    /// <summary>The role of this node's site; null if there are no sites.</summary>
    public SiteSummary? Site { get; init; }

    /// <summary>The projections that were started on this node; null if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ProjectionView>? Projections { get; init; }

    public static async Task<IResult> Serve(NodeMonitor node, RegionSurvey? survey, HttpContext http)
    {
        var (smr, endpoints) = (Smr.Get(node.System), node.Regions);
        var regions = endpoints?.List(smr) ?? [];
        var groups = smr.Groups.Where(group => !regions.Any(region => region.Name == smr.Names.RegionOf(group.Name)));
        var surveyed = Task.WhenAll(regions.Select(WithSurvey));
        var views = await Task.WhenAll(groups.Select(group => node.Of(group).Poll())).ConfigureAwait(false);
        var projections = endpoints?.Projections(smr) is [_, ..] started ? started : null;
        var overview = new Overview(await surveyed.ConfigureAwait(false), views)
        {
            Site = SiteSummary.Of(node.System),
            Projections = projections,
        };

        // The generated serializers do not know the views of regions.
        return Results.Json(overview, LongChange.Options);

        async Task<RegionSummary> WithSurvey(RegionSummary region) => survey is not null && http.Request.Query["shards"] == "true"
            ? region with { Survey = ((IValueHttpResult)await survey(region.Name, http.RequestAborted).ConfigureAwait(false)).Value }
            : region;
    }
}
