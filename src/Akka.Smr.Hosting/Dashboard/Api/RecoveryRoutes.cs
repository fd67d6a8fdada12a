using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using System.Threading.Channels;
using Akka.Actor;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Smr.Hosting.Dashboard.Api;

/// <summary>Serves the recovery from a lost majority, for groups and for regions. Plans and reports are those of the clients.</summary>
internal static class RecoveryRoutes
{
    private static readonly JsonSerializerOptions Options = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        RespectNullableAnnotations = true,
        TypeInfoResolver = new DefaultJsonTypeInfoResolver(),
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.SnakeCaseLower) },
    };

    public static async Task<IResult> Inspect<TPlan>(
        HttpContext http, ActorSystem system, Func<IReadOnlyList<string>?, CancellationToken, Task<TPlan>> inspect)
    {
        try
        {
            var addresses = http.Request.Query["address"].Select(address => NodeAddress.Read(address ?? "", system)).ToList();
            return Results.Json(await inspect(addresses, http.RequestAborted).ConfigureAwait(false), Options);
        }
        catch (ArgumentException invalid)
        {
            throw new BadRequestException(invalid.Message);
        }
    }

    /// <summary>
    /// Runs a recovery, and responds with one line for each step and a last line with the report or the error. The recovery continues if
    /// the client disconnects, because an interrupted one leaves the survivors fenced.
    /// </summary>
    public static async Task<IResult> Recover<TPlan, TReport>(
        HttpContext http, Func<TPlan, RecoveryOptions, IProgress<string>?, CancellationToken, Task<TReport>> recover)
        where TPlan : class
    {
        var type = (JsonTypeInfo<RecoverRequest<TPlan>>)Options.GetTypeInfo(typeof(RecoverRequest<TPlan>));
        var request = await Json.Read(http, type).ConfigureAwait(false);
        if (request.Plan is null)
            throw new BadRequestException("plan is missing: send the response of GET survivors");
        if (!request.MissingMembersAreStopped)
            throw new BadRequestException("make sure that the missing members are stopped, and set missing_members_are_stopped to true");

        var options = new RecoveryOptions
        {
            MissingMembersAreStopped = true,
            Members = request.Members ?? [],
            Revision = request.Revision ?? 0,
            AcceptLossOfShards = request.AcceptLossOfShards ?? [],
        };
        var stopping = http.RequestServices.GetService<IHostApplicationLifetime>()?.ApplicationStopping ?? default;
        var steps = new Steps();
        var outcome = Run(() => recover(request.Plan, options, steps, stopping), steps);
        http.Response.ContentType = "application/x-ndjson";
        await foreach (var step in steps.Queue.Reader.ReadAllAsync().ConfigureAwait(false))
            await Write(http, new { Progress = step }).ConfigureAwait(false);

        var (last, status) = await outcome.ConfigureAwait(false);
        if (!http.Response.HasStarted)
            http.Response.StatusCode = status;
        await Write(http, last).ConfigureAwait(false);
        return Results.Empty;
    }

    private static async Task<(object Line, int Status)> Run<TReport>(Func<Task<TReport>> recover, Steps steps)
    {
        try
        {
            return (new { Report = await recover().ConfigureAwait(false) }, StatusCodes.Status200OK);
        }
        catch (ArgumentException invalid)
        {
            return (new Failure("invalid", null, invalid.Message), StatusCodes.Status400BadRequest);
        }
        catch (SmrRejectedException rejected)
        {
            return rejected.Reason == SmrRejection.InvalidChange
                ? (new Failure("invalid_change", null, rejected.Message), StatusCodes.Status409Conflict)
                : (new Failure("unavailable", null, rejected.Message), StatusCodes.Status503ServiceUnavailable);
        }
        catch (OperationCanceledException)
        {
            return (new Failure("unknown", null, "The node is shutting down."), StatusCodes.Status504GatewayTimeout);
        }
        finally
        {
            steps.Queue.Writer.Complete();
        }
    }

    // Kestrel discards writes to a closed connection.
    private static Task Write(HttpContext http, object line) => http.Response.WriteAsync(JsonSerializer.Serialize(line, Options) + "\n");

    private sealed record RecoverRequest<TPlan>(
        TPlan? Plan, bool MissingMembersAreStopped, string[]? Members, long? Revision, int[]? AcceptLossOfShards)
        where TPlan : class;

    private sealed class Steps : IProgress<string>
    {
        // A recovery reports a few steps for each group.
        public Channel<string> Queue { get; } = Channel.CreateUnbounded<string>();

        public void Report(string value) => Queue.Writer.TryWrite(value);
    }
}
