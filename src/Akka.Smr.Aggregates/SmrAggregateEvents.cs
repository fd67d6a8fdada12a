using Akka.Smr.Aggregates.Events;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Events;
using Akka.Streams.Dsl;

namespace Akka.Smr.Aggregates;

/// <summary>What the aggregates of a region have done, as a stream: <c>Smr.Get(system).AggregateEvents("orders")</c>. For projections and read models.</summary>
public static class SmrAggregateEvents
{
    /// <summary>
    /// The events of all aggregates, on any node where the region was started, if only as a proxy. Those of one aggregate come in their order, without a gap,
    /// each of them once, also when it has moved to another shard; those of different aggregates in any.
    /// The stream goes on over any failure, and ends with its materializer, or with an
    /// <see cref="SmrEventsGoneException"/>, <see cref="SmrInvalidPositionException"/> or <see cref="SmrUnreadableEventException"/>.
    /// </summary>
    /// <param name="smr">That of the actor system.</param>
    /// <param name="region">The region's name.</param>
    /// <param name="after">
    /// For each shard the <see cref="RegionEvent.Offset"/> of its last event that is known, as in the <see cref="RegionEvent.Places"/> of the last event, best kept
    /// beside what was made of them. A shard that it does not name is read from its first event, and the stream fails if that was trimmed.
    /// Null or empty starts at the oldest retained events, with a warning if earlier ones were trimmed.
    /// </param>
    /// <exception cref="InvalidOperationException">The region was not started on this node.</exception>
    public static Source<RegionEvent, NotUsed> AggregateEvents(this Smr smr, string region, IReadOnlyDictionary<int, long>? after = null) =>
        AggregateEvents(smr, region, after, EventStreamOptions.Default);

    /// <summary>
    /// As <see cref="AggregateEvents(Smr, string, IReadOnlyDictionary{int, long})"/>, with options. If the reader has stored the
    /// <see cref="RegionEvent.PlaceTimestamps"/> of its last event, it passes them as <paramref name="timestamps"/>.
    /// </summary>
    public static Source<RegionEvent, NotUsed> AggregateEvents(
        this Smr smr,
        string region,
        IReadOnlyDictionary<int, long>? after,
        EventStreamOptions options,
        IReadOnlyDictionary<int, long>? timestamps = null) =>
        new RegionReader(smr, region, after, options, timestamps).Read(static _ => true);

    /// <summary>
    /// Those of <see cref="AggregateEvents(Smr, string, IReadOnlyDictionary{int, long})"/> that are of some slices, for a projection that
    /// several share. Each gets all events of its aggregates, however
    /// shards split and merge. There is no index: all events are read.
    /// </summary>
    /// <param name="smr">That of the actor system.</param>
    /// <param name="region">The region's name.</param>
    /// <param name="first">The first <see cref="RegionEvent.Slice"/>, from 0 to 1023.</param>
    /// <param name="last">The last one, which is included: from <paramref name="first"/> to 1023.</param>
    /// <param name="after">As for all events.</param>
    /// <exception cref="ArgumentOutOfRangeException">These are no slices.</exception>
    /// <exception cref="InvalidOperationException">The region was not started on this node.</exception>
    public static Source<RegionEvent, NotUsed> AggregateEventsBySlices(
        this Smr smr, string region, int first, int last, IReadOnlyDictionary<int, long>? after = null) =>
        AggregateEventsBySlices(smr, region, first, last, after, EventStreamOptions.Default);

    /// <summary>
    /// As <see cref="AggregateEventsBySlices(Smr, string, int, int, IReadOnlyDictionary{int, long})"/>, with options. If the reader has
    /// stored the
    /// <see cref="RegionEvent.PlaceTimestamps"/> of its last event, it passes them as <paramref name="timestamps"/>.
    /// </summary>
    public static Source<RegionEvent, NotUsed> AggregateEventsBySlices(
        this Smr smr,
        string region,
        int first,
        int last,
        IReadOnlyDictionary<int, long>? after,
        EventStreamOptions options,
        IReadOnlyDictionary<int, long>? timestamps = null)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(first);
        ArgumentOutOfRangeException.ThrowIfLessThan(last, first);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(last, Slices.Count);
        return new RegionReader(smr, region, after, options, timestamps)
            .Read(read => read.Slice is var slice && first <= slice && slice <= last);
    }

    /// <summary>
    /// Those of <see cref="AggregateEvents(Smr, string, IReadOnlyDictionary{int, long})"/> that have a tag. There is no index: all events
    /// are read, and the others passed over.
    /// </summary>
    /// <param name="smr">That of the actor system.</param>
    /// <param name="region">The region's name.</param>
    /// <param name="tag">As the aggregate has declared it.</param>
    /// <param name="after">As for all events.</param>
    /// <exception cref="InvalidOperationException">The region was not started on this node.</exception>
    public static Source<RegionEvent, NotUsed> AggregateEventsByTag(
        this Smr smr, string region, string tag, IReadOnlyDictionary<int, long>? after = null) =>
        AggregateEventsByTag(smr, region, tag, after, EventStreamOptions.Default);

    /// <summary>
    /// As <see cref="AggregateEventsByTag(Smr, string, string, IReadOnlyDictionary{int, long})"/>, with options. If the reader has stored
    /// the
    /// <see cref="RegionEvent.PlaceTimestamps"/> of its last event, it passes them as <paramref name="timestamps"/>.
    /// </summary>
    public static Source<RegionEvent, NotUsed> AggregateEventsByTag(
        this Smr smr,
        string region,
        string tag,
        IReadOnlyDictionary<int, long>? after,
        EventStreamOptions options,
        IReadOnlyDictionary<int, long>? timestamps = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(tag);
        return new RegionReader(smr, region, after, options, timestamps).Read(read => read.Happened.Tags.Contains(tag));
    }

    /// <summary>
    /// Those of <see cref="AggregateEvents(Smr, string, IReadOnlyDictionary{int, long})"/> that are of one aggregate, in whichever shards
    /// it has been. There is no index: all events are read.
    /// </summary>
    /// <param name="smr">That of the actor system.</param>
    /// <param name="region">The region's name.</param>
    /// <param name="id">The aggregate's.</param>
    /// <param name="after">As for all events.</param>
    /// <exception cref="InvalidOperationException">The region was not started on this node.</exception>
    public static Source<RegionEvent, NotUsed> AggregateEventsById(
        this Smr smr, string region, string id, IReadOnlyDictionary<int, long>? after = null) =>
        AggregateEventsById(smr, region, id, after, EventStreamOptions.Default);

    /// <summary>
    /// As <see cref="AggregateEventsById(Smr, string, string, IReadOnlyDictionary{int, long})"/>, with options. If the reader has stored
    /// the
    /// <see cref="RegionEvent.PlaceTimestamps"/> of its last event, it passes them as <paramref name="timestamps"/>.
    /// </summary>
    public static Source<RegionEvent, NotUsed> AggregateEventsById(
        this Smr smr,
        string region,
        string id,
        IReadOnlyDictionary<int, long>? after,
        EventStreamOptions options,
        IReadOnlyDictionary<int, long>? timestamps = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(id);
        return new RegionReader(smr, region, after, options, timestamps).Read(read => read.Happened.AggregateId == id);
    }
}
