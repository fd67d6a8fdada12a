using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using System.Threading.Channels;
using Akka.Smr.Hosting.Dashboard.Access;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Smr.Hosting.Dashboard.Api;

/// <summary>Serves a change that has several steps, such as a recovery or a promotion.</summary>
internal static class LongChange
{
    /// <summary>The options for the requests, plans and reports of such changes.</summary>
    public static JsonSerializerOptions Options { get; } = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        RespectNullableAnnotations = true,
        TypeInfoResolver = new DefaultJsonTypeInfoResolver(),
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.SnakeCaseLower) },
    };

    /// <inheritdoc cref="Json.Read" />
    public static Task<T> Read<T>(HttpContext http) => Json.Read(http, Options.GetTypeInfo<T>());

    /// <summary>
    /// Runs a change, and responds with one line for each step and a last line with the result or the error. The change continues if the
    /// client disconnects, because an interrupted one leaves its groups out of service.
    /// </summary>
    public static async Task<IResult> Serve(HttpContext http, Func<IProgress<string>, CancellationToken, Task<object>> change)
    {
        var stopping = http.RequestServices.GetService<IHostApplicationLifetime>()?.ApplicationStopping ?? default;
        var steps = new Steps();
        var outcome = Run(() => change(steps, stopping), steps);
        http.Response.ContentType = "application/x-ndjson";
        await foreach (var step in steps.Queue.Reader.ReadAllAsync().ConfigureAwait(false))
            await Write(http, new { Progress = step }).ConfigureAwait(false);

        var (last, status) = await outcome.ConfigureAwait(false);
        AuditLog.SetStatus(http, status);
        if (!http.Response.HasStarted)
            http.Response.StatusCode = status;
        await Write(http, last).ConfigureAwait(false);
        return Results.Empty;
    }

    private static async Task<(object Line, int Status)> Run(Func<Task<object>> change, Steps steps)
    {
        try
        {
            return (await change().ConfigureAwait(false), StatusCodes.Status200OK);
        }
        catch (ArgumentException invalid)
        {
            return (new Failure("invalid", null, invalid.Message), StatusCodes.Status400BadRequest);
        }
        catch (SmrRejectedException rejected)
        {
            var status = Json.StatusOf(rejected.Reason);
            var error = status == StatusCodes.Status409Conflict ? Json.NameOf(rejected.Reason) : "unavailable";
            return (new Failure(error, null, rejected.Message), status);
        }
        catch (SmrCommandFailedException failed)
        {
            return (new Failure("failed", null, failed.Message), StatusCodes.Status409Conflict);
        }
        catch (SmrUnknownOutcomeException unknown)
        {
            return (new Failure("unknown", null, unknown.Message), StatusCodes.Status504GatewayTimeout);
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

    private sealed class Steps : IProgress<string>
    {
        // A change reports a few steps for each group.
        public Channel<string> Queue { get; } = Channel.CreateUnbounded<string>();

        public void Report(string value) => Queue.Writer.TryWrite(value);
    }
}
