using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Akka.Actor;
using Akka.Smr.Hosting.Dashboard;
using Akka.Smr.Hosting.Dashboard.Api;
using Akka.Smr.Persistence.Clients;
using Microsoft.AspNetCore.Http;

namespace Akka.Smr.Persistence.Hosting;

/// <summary>Serves a page of the events or snapshots of a persistence id.</summary>
internal sealed class JournalEndpoint : IJournalEndpoint
{
    private static readonly JsonSerializerOptions Options = new()
    {
        TypeInfoResolver = new DefaultJsonTypeInfoResolver(),
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    };

    public async Task<IResult> Serve(ActorSystem system, string group, HttpContext http)
    {
        var client = JournalGroups.FindStarted(system, group) ?? throw new BadRequestException(
            $"The group {group} is not a replicated journal. Name the journal's group.", StatusCodes.Status404NotFound);
        if (http.Request.Query["id"] is not [{ Length: > 0 } id])
            throw new BadRequestException("id must be one persistence id");
        var from = QueryValues.Count((string?)http.Request.Query["from"] ?? "0", "from");
        var inspector = new StreamInspector(client, id, http.RequestAborted);
        var page = QueryValues.Flag(http.Request, "snapshots") ? inspector.Snapshots(from) : inspector.Events(from);
        return Results.Json(await page.ConfigureAwait(false), Options);
    }
}
