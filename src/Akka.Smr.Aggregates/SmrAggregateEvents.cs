using Akka.Persistence.Query;
using Akka.Smr.Aggregates.Events;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Events;
using Akka.Streams.Dsl;

namespace Akka.Smr.Aggregates;

/// <summary>What the aggregates of a region have done, as a stream: <c>Smr.Get(system).AggregateEvents("orders")</c>. For projections and read models.</summary>
public static class SmrAggregateEvents
{
    private const int PageEvents = 512;

    /// <summary>
    /// The events of all aggregates, on any node where the region was started, if only as a proxy. Those of one aggregate come in their order, without a gap,
    /// each of them once, also when it has moved to another shard; those of different aggregates in any.
    /// The stream goes on over any failure, and ends with its materializer, or with an
    /// <see cref="SmrEventsGoneException"/> for who comes too late.
    /// </summary>
    /// <param name="smr">That of the actor system.</param>
    /// <param name="region">The region's name.</param>
    /// <param name="after">
    /// For each shard the <see cref="RegionEvent.Offset"/> of its last event that is known, as in the <see cref="RegionEvent.Places"/> of the last event, best kept
    /// beside what was made of them. A shard that is not in it begins with the first event that is left; null for all of them.
    /// </param>
    /// <exception cref="InvalidOperationException">The region was not started on this node.</exception>
    public static Source<RegionEvent, NotUsed> AggregateEvents(this Smr smr, string region, IReadOnlyDictionary<int, long>? after = null) =>
        Woven(smr, region, after, static _ => true);

    /// <summary>
    /// Those of <see cref="AggregateEvents"/> that are of some slices, for a projection that several share. Each gets all events of its aggregates, however
    /// shards split and merge. There is no index: all events are read.
    /// </summary>
    /// <param name="smr">That of the actor system.</param>
    /// <param name="region">The region's name.</param>
    /// <param name="first">The first <see cref="RegionEvent.Slice"/>, from 0 to 1023.</param>
    /// <param name="last">The last one, which is included: from <paramref name="first"/> to 1023.</param>
    /// <param name="after">As for all events.</param>
    /// <exception cref="ArgumentOutOfRangeException">These are no slices.</exception>
    /// <exception cref="InvalidOperationException">The region was not started on this node.</exception>
    public static Source<RegionEvent, NotUsed> AggregateEventsBySlices(this Smr smr, string region, int first, int last, IReadOnlyDictionary<int, long>? after = null)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(first);
        ArgumentOutOfRangeException.ThrowIfLessThan(last, first);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(last, Slices.Count);
        return Woven(smr, region, after, read => read.Slice is var slice && first <= slice && slice <= last);
    }

    /// <summary>Those of <see cref="AggregateEvents"/> that have a tag. There is no index: all events are read, and the others passed over.</summary>
    /// <param name="smr">That of the actor system.</param>
    /// <param name="region">The region's name.</param>
    /// <param name="tag">As the aggregate has declared it.</param>
    /// <param name="after">As for all events.</param>
    /// <exception cref="InvalidOperationException">The region was not started on this node.</exception>
    public static Source<RegionEvent, NotUsed> AggregateEventsByTag(this Smr smr, string region, string tag, IReadOnlyDictionary<int, long>? after = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(tag);
        return Woven(smr, region, after, read => read.Happened.Tags.Contains(tag));
    }

    /// <summary>Those of <see cref="AggregateEvents"/> that are of one aggregate, in whichever shards it has been. There is no index: all events are read.</summary>
    /// <param name="smr">That of the actor system.</param>
    /// <param name="region">The region's name.</param>
    /// <param name="id">The aggregate's.</param>
    /// <param name="after">As for all events.</param>
    /// <exception cref="InvalidOperationException">The region was not started on this node.</exception>
    public static Source<RegionEvent, NotUsed> AggregateEventsById(this Smr smr, string region, string id, IReadOnlyDictionary<int, long>? after = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(id);
        return Woven(smr, region, after, read => read.Happened.AggregateId == id);
    }

    private static Source<RegionEvent, NotUsed> Woven(Smr smr, string region, IReadOnlyDictionary<int, long>? after, Predicate<RegionEvent> isWanted)
    {
        ArgumentNullException.ThrowIfNull(smr);
        ArgumentException.ThrowIfNullOrEmpty(region);
        var shards = new ShardsOfRegion(smr, region);
        var places = after?.ToDictionary() ?? [];
        return shards.Numbers
            .MergeMany(Slices.Count, number => Pages(number, smr.Events(shards.NameOf(number), places.TryGetValue(number, out var offset) ? Offset.Sequence(offset) : null)))
            .StatefulSelectMany<FeedPage, RegionEvent, NotUsed>(() => new FeedWeaver(places, isWanted).Add);
    }

    /// <summary>A shard's feed in pages, each when the one before has passed.</summary>
    private static Source<FeedPage, NotUsed> Pages(int shard, Source<EventEnvelope, NotUsed> feed) => feed
        .Select(happened => new RegionEvent(shard, happened.SequenceNr, (AggregateEvent)happened.Event))
        .Batch(PageEvents, static first => new FeedPage().With(first), static (page, next) => page.With(next))
        .SelectMany(static page => new[] { Task.FromResult(page), page.Passed.Task })
        .SelectAsync(1, static page => page);
}
