using System.Text.Json.Serialization;
using Akka.Smr.Hosting.Dashboard;
using Akka.Smr.Hosting.Dashboard.Api;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Akka.Smr.Hosting.Sites;

/// <summary>
/// The JSON endpoints for the primary and the standby site. No path is also that of a group's route, because a group may be named "site".
/// Only <c>site/token</c> is, and it needs no group.
/// </summary>
internal sealed class SiteRoutes(JsonResponder responder)
{
    private const long MaxLagSeconds = 366 * 24 * 60 * 60;

    private SiteClient Site => Smr.Get(responder.Node.System).Site is { Settings.IsEnabled: true } site
        ? site
        : throw new BadRequestException(
            "This node belongs to no site. Call WithSite, or set akka.smr.site, on the nodes of both sites.",
            StatusCodes.Status404NotFound);

    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/site", responder.HandleStatus(Status));
        routes.MapGet("/site/promotion", responder.HandleStatus(async http =>
            Results.Json(await Site.InspectPromotion(http.RequestAborted).ConfigureAwait(false), LongChange.Options)));
        routes.MapPost("/site/promote", responder.Handle(Promote));
        routes.MapPost("/site/resume", responder.Handle(http => Run(http, static (site, _, stopping) => site.Resume(stopping))));
        routes.MapPost(
            "/site/switch-over",
            responder.Handle(http => Run(http, static (site, steps, stopping) => site.SwitchOver(steps, stopping))));
        routes.MapPost("/site/rejoin", responder.Handle(Rejoin));
    }

    private async Task<IResult> Status(HttpContext http)
    {
        var site = Site;
        var maxLag = (string?)http.Request.Query["max_lag_seconds"] is { } text
            ? TimeSpan.FromSeconds(QueryValues.Count(text, "max_lag_seconds", MaxLagSeconds))
            : SiteSetup.MaxLagOf(responder.Node.System);
        return Results.Json(SitesView.Of(await site.Status(http.RequestAborted).ConfigureAwait(false), maxLag), LongChange.Options);
    }

    private async Task<IResult> Promote(HttpContext http)
    {
        var site = Site;
        var request = await LongChange.Read<PromoteRequest>(http).ConfigureAwait(false);
        var options = new PromotionOptions
        {
            OtherSiteIsStopped = request.OtherSiteIsStopped == true,
            AcceptInconsistentCut = request.AcceptInconsistentCut == true,
            AcceptLossOfShards = request.AcceptLossOfShards ?? [],
            Revision = request.Revision is < 0 or > RecoveryOptions.MaxRevision
                ? throw new BadRequestException($"revision must be from 0 to {RecoveryOptions.MaxRevision}")
                : request.Revision ?? 0,
        };
        return await LongChange.Serve(
            http, async (steps, stopping) => new { Report = await site.Promote(options, steps, stopping).ConfigureAwait(false) })
            .ConfigureAwait(false);
    }

    private async Task<IResult> Rejoin(HttpContext http) =>
        (await LongChange.Read<RejoinRequest>(http).ConfigureAwait(false)).DiscardLostCommands == true
            ? await Run(http, static (site, _, stopping) => site.Rejoin(discardLostCommands: true, stopping)).ConfigureAwait(false)
            : throw new BadRequestException("this discards the commands that only this site has: set discard_lost_commands to true");

    private Task<IResult> Run(HttpContext http, Func<SiteClient, IProgress<string>, CancellationToken, Task> change)
    {
        var site = Site;
        return LongChange.Serve(http, async (steps, stopping) =>
        {
            await change(site, steps, stopping).ConfigureAwait(false);
            return new OperatorDone();
        });
    }

    private sealed record PromoteRequest(
        [property: JsonConverter(typeof(StrictBooleanConverter))] bool? OtherSiteIsStopped,
        [property: JsonConverter(typeof(StrictBooleanConverter))] bool? AcceptInconsistentCut,
        int[]? AcceptLossOfShards,
        long? Revision);

    private sealed record RejoinRequest([property: JsonConverter(typeof(StrictBooleanConverter))] bool? DiscardLostCommands);
}
