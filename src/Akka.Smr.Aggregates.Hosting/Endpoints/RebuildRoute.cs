using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Hosting.Dashboard;
using Akka.Smr.Hosting.Dashboard.Api;
using Akka.Smr.Retries;
using Microsoft.AspNetCore.Http;

namespace Akka.Smr.Aggregates.Hosting.Endpoints;

/// <summary>Serves a rebuild, with one line for each aggregate. It ends when the client disconnects.</summary>
internal static class RebuildRoute
{
    public static async Task<IResult> Serve(Smr smr, string region, HttpContext http)
    {
        var request = await Json.Read(http, RegionJson.Default.RebuildRequest).ConfigureAwait(false);
        if (request.Version is not (> 0 and <= int.MaxValue))
            throw new BadRequestException("version must be the [StateMachineVersion] of the deployed class, or 1 if it has none");
        if (request is { Id: "" } or { After: "" } or { Id: not null, After: not null })
            throw new BadRequestException("id and after must not be empty, and cannot be combined");
        var options = new RebuildOptions
        {
            DryRun = request.Write != true,
            After = request.After,
            AcceptUnverified = request.AcceptUnverified == true,
        };
        var rebuild = new RegionRebuild(smr, region, (int)request.Version, options);
        return new JsonLines<RebuildLine>(token => Lines(rebuild, request.Id, token), RegionJson.Default.RebuildLine)
        {
            IsRefusal = static failure => failure is RefusedException or ArgumentException,
        };
    }

    private static async IAsyncEnumerable<RebuildLine> Lines(
        RegionRebuild rebuild, string? id, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (id is not null)
        {
            yield return RebuildLine.Of(await Classified(rebuild.One(id, cancellationToken)).ConfigureAwait(false));
        }
        else
        {
            var results = rebuild.All(cancellationToken).GetAsyncEnumerator(cancellationToken);
            await using (results.ConfigureAwait(false))
            {
                while (await Classified(results.MoveNextAsync().AsTask()).ConfigureAwait(false))
                    yield return RebuildLine.Of(results.Current);
            }
        }

        yield return new RebuildLine { Done = true };
    }

    /// <summary>Tells the failures that need a remedy from those after which the client may repeat the request.</summary>
    private static async Task<T> Classified<T>(Task<T> step)
    {
        try
        {
            return await step.ConfigureAwait(false);
        }
        catch (SmrRejectedException rejected) when (!rejected.IsTransient())
        {
            throw new RefusedException(rejected);
        }
        catch (SmrUnknownOutcomeException unknown)
        {
            throw new SmrRejectedException(SmrRejection.Unavailable, unknown.Message);
        }
    }

    private sealed class RefusedException(Exception cause) : Exception(cause.Message, cause);
}

/// <summary>The request body of <c>admin/rebuild</c>.</summary>
internal sealed record RebuildRequest(long? Version, bool? Write, bool? AcceptUnverified, string? After, string? Id);

/// <summary>The result of one aggregate, or the last line, which has only <see cref="Done"/>.</summary>
internal sealed record RebuildLine
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Id { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Outcome { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Detail { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Percent { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public JsonElement? StateBefore { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public JsonElement? StateAfter { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Done { get; init; }

    public static RebuildLine Of(RebuildResult result) => new()
    {
        Id = result.Id,
        Outcome = JsonNamingPolicy.SnakeCaseLower.ConvertName(result.Outcome.ToString()),
        Detail = result.Detail.Length > 0 ? result.Detail : null,
        Percent = (long)(100 * result.Progress),
        StateBefore = result.StateBefore is { } before ? JsonElement.Parse(before) : null,
        StateAfter = result.StateAfter is { } after ? JsonElement.Parse(after) : null,
    };
}
