using Akka.Smr.Aggregates.Events;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Events;
using Akka.Smr.Runtime.Names;
using Akka.Streams.Dsl;

namespace Akka.Smr.Aggregates;

/// <summary>
/// Streams the events of a region's aggregates, for projections and read models: <c>Smr.Get(system).AggregateEvents("orders")</c>.
/// </summary>
public static class SmrAggregateEvents
{
    /// <summary>
    /// Streams the events of all aggregates, on any node where the region was started, including proxies. The events of one aggregate
    /// arrive in order, without gaps and exactly once, even if it has moved to another shard. There is no order between aggregates. The
    /// stream survives any node failure. It ends with its materializer, or with an <see cref="SmrEventsGoneException"/>,
    /// <see cref="SmrInvalidPositionException"/> or <see cref="SmrUnreadableEventException"/>.
    /// </summary>
    /// <param name="smr">The actor system's extension.</param>
    /// <param name="region">The region's name.</param>
    /// <param name="after">
    /// For each shard, the <see cref="RegionEvent.Offset"/> of the last processed event, as in the <see cref="RegionEvent.Places"/> of the
    /// last event. Store it together with the read model. A shard that is not listed is read from its first event, and the stream fails if
    /// that was trimmed. Null or empty starts at the oldest retained events, with a warning if earlier ones were trimmed.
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
    /// Filters <see cref="AggregateEvents(Smr, string, IReadOnlyDictionary{int, long})"/> by a range of slices, so that several readers can
    /// share a projection. Each receives all events of its aggregates, however shards split and merge. There is no index: all events are
    /// read.
    /// </summary>
    /// <param name="smr">The actor system's extension.</param>
    /// <param name="region">The region's name.</param>
    /// <param name="first">The first <see cref="RegionEvent.Slice"/>, from 0 to 1023.</param>
    /// <param name="last">The last slice, inclusive: from <paramref name="first"/> to 1023.</param>
    /// <param name="after">The position to resume after, as for the unfiltered stream.</param>
    /// <exception cref="ArgumentOutOfRangeException">The slice range is invalid.</exception>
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
    /// Filters <see cref="AggregateEvents(Smr, string, IReadOnlyDictionary{int, long})"/> by a tag. There is no index: all events are read.
    /// </summary>
    /// <param name="smr">The actor system's extension.</param>
    /// <param name="region">The region's name.</param>
    /// <param name="tag">The tag, as declared by the aggregate.</param>
    /// <param name="after">The position to resume after, as for the unfiltered stream.</param>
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
        Identifiers.ThrowIfMalformed(tag, "tag");
        return new RegionReader(smr, region, after, options, timestamps).Read(read => read.Happened.Tags.Contains(tag));
    }

    /// <summary>
    /// Filters <see cref="AggregateEvents(Smr, string, IReadOnlyDictionary{int, long})"/> by one aggregate, across all shards that have
    /// hosted it. There is no index: all events are read.
    /// </summary>
    /// <param name="smr">The actor system's extension.</param>
    /// <param name="region">The region's name.</param>
    /// <param name="id">The aggregate's id.</param>
    /// <param name="after">The position to resume after, as for the unfiltered stream.</param>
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
        Identifiers.ThrowIfMalformed(id, "aggregate id");
        return new RegionReader(smr, region, after, options, timestamps).Read(read => read.Happened.AggregateId == id);
    }
}
