using System.Text.Json;
using Akka.Smr.Aggregates.Events;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Hosting.Dashboard;
using Akka.Smr.Hosting.Dashboard.Api;
using Akka.Smr.Values.Json;
using Microsoft.AspNetCore.Http;

namespace Akka.Smr.Aggregates.Hosting.Endpoints;

/// <summary>Serves the events of one aggregate in pages, newest first.</summary>
internal static class AggregateEventsRoute
{
    private const int DefaultLimit = 50;
    private const int MaxLimit = 200;

    public static async Task<IResult> Serve(AggregateTimeline timeline, string id, HttpContext http)
    {
        string? before = http.Request.Query["before"], limitText = http.Request.Query["limit"];
        var upTo = before is null ? long.MaxValue : Math.Max(0, QueryValues.Count(before, "before") - 1);
        var limit = limitText is null ? DefaultLimit : QueryValues.Count(limitText, "limit", MaxLimit);
        if (limit == 0)
            throw new BadRequestException($"limit must be a whole number from 1 to {MaxLimit}, but was [{limitText}]");

        // One more event shows whether there is a next page. The events that an import has given one number stay on one page.
        var (read, loss) = await timeline.Read(after: 0, upTo, http.RequestAborted, limit + 1).ConfigureAwait(false);
        var events = await read.Skip(0, http.RequestAborted).Reverse().ToListAsync(http.RequestAborted).ConfigureAwait(false);
        var page = events.TakeWhile((next, at) => at < limit || next.Sequence == events[at - 1].Sequence).ToList();
        var hasMore = page.Count < events.Count || (page.Count > limit && page[^1].Sequence - page[^1].MissingBefore > 1);
        var view = new AggregateEventsView(
            id, page.ConvertAll(next => ViewOf(timeline, next)), hasMore ? page[^1].Sequence : null, !hasMore && loss is not null);
        return Results.Json(view, RegionJson.Default);
    }

    /// <summary>An unreadable event keeps its place, so that it hides no other.</summary>
    private static AggregateEventView ViewOf(AggregateTimeline timeline, FeedEvent stored)
    {
        try
        {
            var happened = timeline.Decode(stored);
            return AggregateEventView.Of(happened, happened.Event.GetType().ToString()) with
            {
                Event = JsonElement.Parse(DisplayJson.Of(happened.Event)),
            };
        }
        catch (SmrUnreadableEventException unreadable)
        {
            var envelope = EventCodec.Read(stored.Fields, serialization: null);
            return AggregateEventView.Of(envelope, unreadable.EventType) with { Unreadable = unreadable.InnerException?.Message };
        }
    }
}

/// <summary>A page of an aggregate's events.</summary>
/// <param name="Id">The aggregate's id.</param>
/// <param name="Events">The events, newest first.</param>
/// <param name="Next">The value of <c>before</c> for the next page; null on the last one.</param>
/// <param name="IsTruncated">True on the last page if earlier events are no longer retained.</param>
internal sealed record AggregateEventsView(string Id, IReadOnlyList<AggregateEventView> Events, long? Next, bool IsTruncated);

/// <summary>One event. It has either <see cref="Event"/> or <see cref="Unreadable"/>.</summary>
internal sealed record AggregateEventView(
    long Sequence, string Version, DateTimeOffset At, string Type, IReadOnlyList<string> Tags, IReadOnlyDictionary<string, string> Metadata,
    string? Transaction, bool IsLast, long MissingBefore)
{
    public JsonElement? Event { get; init; }

    /// <summary>The reason why this node cannot deserialize the event.</summary>
    public string? Unreadable { get; init; }

    public static AggregateEventView Of(AggregateEvent happened, string type) => new(
        happened.Sequence, happened.Version.ToString(), happened.At, type, happened.Tags, happened.Metadata, happened.TransactionId,
        happened.IsLast, happened.MissingBefore);
}
