using System.Text.Json.Serialization;
using Akka.Smr.Hosting.Dashboard.Api;
using Akka.Smr.Hosting.Sites;
using Microsoft.AspNetCore.Http;

namespace Akka.Smr.Hosting.Dashboard;

/// <summary>The data of the dashboard's first page, apart from the shards, which each region reports itself.</summary>
/// <param name="Regions">The regions on this node.</param>
/// <param name="Groups">The groups on this node that belong to no region, each with all its members.</param>
internal sealed record Overview(IReadOnlyList<RegionSummary> Regions, IReadOnlyList<GroupView> Groups)
{
    /// <summary>The role of this node's site; null if there are no sites.</summary>
    public SiteSummary? Site { get; init; }

    /// <summary>The projections that were started on this node; null if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ProjectionView>? Projections { get; init; }

    public static async Task<IResult> Serve(NodeMonitor node, IRegionEndpoints? endpoints)
    {
        var smr = Smr.Get(node.System);
        var regions = endpoints?.List(smr) ?? [];
        var groups = smr.Groups.Where(group => !regions.Any(region => region.Name == smr.Names.RegionOf(group.Name)));
        var views = await Task.WhenAll(groups.Select(group => node.Of(group).Poll())).ConfigureAwait(false);
        var projections = endpoints?.Projections(smr) is [_, ..] started ? started : null;
        return Json.Of(new Overview(regions, views) { Site = SiteSummary.Of(node.System), Projections = projections });
    }
}
