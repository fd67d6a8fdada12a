using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Akka.Smr.Values.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Smr.Hosting.Dashboard.Api;

/// <summary>
/// A response with one JSON object per line. The status is sent before the first line, so a later failure becomes the last line.
/// </summary>
internal class JsonLines<T>(Func<CancellationToken, IAsyncEnumerable<T>> read, JsonTypeInfo<T> type) : IResult
{
    private static readonly byte[] NewLine = [(byte)'\n'];

    /// <summary>Selects the exceptions of another package that are reported to the reader.</summary>
    public Predicate<Exception>? IsRefusal { get; init; }

    public async Task ExecuteAsync(HttpContext httpContext)
    {
        var response = httpContext.Response;
        response.ContentType = "application/x-ndjson";

        // A reader that follows the feed would otherwise delay the application's shutdown.
        var stopping = httpContext.RequestServices.GetService<IHostApplicationLifetime>()?.ApplicationStopping ?? default;
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(httpContext.RequestAborted, stopping);
        try
        {
            await response.Body.FlushAsync(ended.Token).ConfigureAwait(false);
            await foreach (var line in read(ended.Token).ConfigureAwait(false))
                await Write(JsonSerializer.SerializeToUtf8Bytes(line, type)).ConfigureAwait(false);
            ended.Token.ThrowIfCancellationRequested();
        }
        catch (Exception failure) when (Describe(failure) is { } error)
        {
            if (!httpContext.RequestAborted.IsCancellationRequested)
                await Write(JsonSerializer.SerializeToUtf8Bytes(error, DashboardJson.Default.Failure)).ConfigureAwait(false);
        }
        finally
        {
            await ended.CancelAsync().ConfigureAwait(false);
        }

        async Task Write(byte[] json)
        {
            await response.Body.WriteAsync(json, httpContext.RequestAborted).ConfigureAwait(false);
            await response.Body.WriteAsync(NewLine, httpContext.RequestAborted).ConfigureAwait(false);
        }
    }

    private Failure? Describe(Exception failure) => failure switch
    {
        SmrEventsGoneException => new("events_gone", null, failure.Message),
        SmrInvalidPositionException => new("invalid_position", null, failure.Message),
        SmrUnreadableEventException => new("unreadable_event", null, failure.Message),
        SmrRejectedException => new("unavailable", null, failure.Message),
        OperationCanceledException => new("unavailable", null, "The node is shutting down. Resume on another node."),
        _ => IsRefusal?.Invoke(failure) == true ? new("refused", null, failure.Message) : null,
    };
}

/// <summary>A response with one event per line.</summary>
internal sealed class EventLines(Func<CancellationToken, IAsyncEnumerable<EventLine>> read)
    : JsonLines<EventLine>(read, ApiJson.Default.EventLine);

/// <summary>An event of a group or region.</summary>
/// <param name="Position">The event's position in the feed of its group or shard.</param>
/// <param name="At">The wall-clock time of the leader that logged the command.</param>
/// <param name="Type">The full name of the event's type.</param>
/// <param name="Event">The event's public members.</param>
internal sealed record EventLine(long Position, DateTimeOffset At, string Type, JsonElement Event)
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Shard { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Aggregate { get; init; }

    /// <summary>The event's number within its aggregate.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Sequence { get; init; }

    public static EventLine Of(long position, DateTimeOffset at, object published) =>
        new(position, at, published.GetType().ToString(), JsonElement.Parse(DisplayJson.Of(published)));
}

/// <summary>The query parameters of a request for events.</summary>
/// <param name="After">The position to resume after, unparsed; null for none.</param>
/// <param name="Last">The number of existing events to start with; null for all that are retained.</param>
/// <param name="Follow">True to wait for new events; false to end with the last existing one.</param>
internal sealed record EventsQuery(string? After, int? Last, bool Follow)
{
    private const int MaxLast = 1_000_000;

    public static EventsQuery Of(HttpRequest request)
    {
        string? after = request.Query["after"], last = request.Query["last"];
        if (after is not null && last is not null)
            throw new BadRequestException("after and last cannot be combined");
        return new EventsQuery(
            after, last is null ? null : (int)QueryValues.Count(last, "last", MaxLast), QueryValues.Flag(request, "follow"));
    }
}
