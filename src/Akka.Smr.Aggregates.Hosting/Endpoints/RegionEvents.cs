using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Smr.Aggregates.Events;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Hosting.Dashboard;
using Akka.Smr.Hosting.Dashboard.Api;
using Akka.Streams;
using Akka.Streams.Dsl;
using Microsoft.AspNetCore.Http;

namespace Akka.Smr.Aggregates.Hosting.Endpoints;

/// <summary>Serves the events of a region's aggregates.</summary>
internal sealed class RegionEvents(ActorSystem system, string name, RegionInspector inspector)
{
    /// <summary>The events of the aggregate that the request names; null if it names none.</summary>
    public AggregateTimeline? Timeline { get; init; }

    public async Task<IResult> Serve(RegionPlan plan, HttpContext http)
    {
        var query = EventsQuery.Of(http.Request);
        string? id = http.Request.Query["id"];
        var given = query.After is { } text ? ParsePositions(text) : null;

        var timeline = given is null ? Timeline : null;
        if (timeline is not null && !query.Follow)
            return new EventLines(token => ReadTimeline(timeline, query.Last, upTo: null, token));

        // The target of a split publishes events before the plan counts it as used. The stream reaches them when the split is complete.
        var shards = plan.Shards.Where(group => !group.IsUnused || (!query.Follow && plan.IsHandingOver(group.Number)))
            .Select(static group => group.Number).ToList();
        var ranges = shards.Select(shard => inspector.FeedRange(plan, shard, query.Last, http.RequestAborted));
        var feeds = shards.Zip(await Task.WhenAll(ranges).ConfigureAwait(false)).ToDictionary();
        foreach (var (shard, position) in given ?? [])
        {
            if (!feeds.TryGetValue(shard, out var feed))
                throw new BadRequestException($"after names shard {shard}, but the region \"{name}\" has no such shard");
            if (position > feed.Last)
                throw new BadRequestException($"after is {position} for shard {shard}, but its last event is {feed.Last}");
        }

        if (timeline is not null)
        {
            var present = feeds.ToDictionary(static feed => feed.Key, static feed => Math.Max(feed.Value.After, feed.Value.Last));
            return new EventLines(token => ReadTimeline(timeline, query.Last, present, token).Concat(Read(present, ends: null, id, token)));
        }

        var after = feeds.ToDictionary(static feed => feed.Key, feed => StartOf(feed.Key, feed.Value.After, given, plan, id));
        var ends = query.Follow
            ? null
            : feeds.Where(feed => feed.Value.Last > after[feed.Key]).ToDictionary(static feed => feed.Key, static feed => feed.Value.Last);
        foreach (var unused in plan.Groups.Where(static group => group.IsUnused))
            after.Remove(unused.Number);
        return new EventLines(token => Read(after, ends, id, token));
    }

    /// <summary>
    /// Returns the position after which a shard is read. A reader that resumes needs all events of a shard that it does not name, such as
    /// the target of a split. It starts at 0 there, and so gets an error if events were deleted.
    /// </summary>
    internal static long StartOf(int shard, long retainedAfter, Dictionary<int, long>? given, RegionPlan plan, string? id) =>
        given?.GetValueOrDefault(shard, id is null || plan.Slices[Slices.Of(id)] == shard ? 0 : retainedAfter) ?? retainedAfter;

    /// <summary>Parses a list such as "1:20,2:35".</summary>
    private static Dictionary<int, long> ParsePositions(string text)
    {
        var positions = new Dictionary<int, long>();
        foreach (var pair in text.Split(','))
        {
            if (pair.Split(':') is not [var shard, var position])
                throw new BadRequestException($"after must list SHARD:POSITION pairs, such as 1:20,2:35, but was [{text}]");
            positions[(int)QueryValues.Count(shard, "a shard in after", int.MaxValue)] = QueryValues.Count(position, "a position in after");
        }

        return positions;
    }

    private static EventLine LineOf(int shard, long offset, AggregateEvent happened) =>
        EventLine.Of(offset, happened.At, happened.Event) with
        {
            Shard = shard,
            Aggregate = happened.AggregateId,
            Sequence = happened.Sequence,
        };

    /// <summary>Reads the retained events of one aggregate, without those that a stream after some positions will have.</summary>
    private static async IAsyncEnumerable<EventLine> ReadTimeline(
        AggregateTimeline timeline, int? last, Dictionary<int, long>? upTo, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var (events, _) = await timeline.Read(after: 0, long.MaxValue, cancellationToken, last ?? long.MaxValue).ConfigureAwait(false);
        await foreach (var next in events.Skip(0, cancellationToken).ConfigureAwait(false))
        {
            var (shard, offset) = next.At;
            if (upTo is null || shard <= 0 || offset <= upTo.GetValueOrDefault(shard))
                yield return LineOf(Math.Max(0, shard), offset, timeline.Decode(next));
        }
    }

    /// <summary>Reads events until each shard in <paramref name="ends"/> has reached its position there; without it, forever.</summary>
    private async IAsyncEnumerable<EventLine> Read(
        Dictionary<int, long> after, Dictionary<int, long>? ends, string? id, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (ends is { Count: 0 })
            yield break;
        var events = Smr.Get(system).AggregateEvents(name, after)
            .Via(cancellationToken.AsFlow<RegionEvent>(cancelGracefully: true))
            .RunAsAsyncEnumerable(system.Materializer());
        await foreach (var (shard, offset, happened) in events.ConfigureAwait(false))
        {
            if (id is null || happened.AggregateId == id)
                yield return LineOf(shard, offset, happened);

            if (ends is not null && ends.TryGetValue(shard, out var end) && offset >= end && ends.Remove(shard) && ends.Count == 0)
                yield break;
        }
    }
}
