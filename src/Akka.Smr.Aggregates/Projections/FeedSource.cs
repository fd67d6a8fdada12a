using Akka.Persistence.Query;
using Akka.Smr.Aggregates.Events;
using Akka.Smr.Aggregates.Events.Order;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Events;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Values.Payloads;
using Akka.Streams.Dsl;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>The feeds of some regions, or the feed of a group, as the source of a projection.</summary>
internal sealed class FeedSource(IReadOnlyList<ExportSource> sources, ProjectionIdentity projection) : IProjectionSource
{
    private readonly Smr _smr = sources[0].Smr;

    public string Key { get; } = !projection.IsOfRegion ? $"the feed of the group {projection.Source}"
        : sources.Count == 1 ? $"the feeds of the region {projection.Source}"
        : $"the feeds of the regions {projection.Source}";

    public Task Probe(CancellationToken cancellation) => projection.IsOfRegion
        ? Task.WhenAll(sources.Select(region => region.Feeds(cancellation)))
        : _smr.Client(projection.Source).FeedRange(count: 0, cancellation);

    public async Task<IReadOnlyList<ExportMark>> Beginning(CancellationToken cancellation)
    {
        var marks = new List<ExportMark>();
        foreach (var source in sources)
        {
            foreach (var (number, feed) in await source.Feeds(cancellation).ConfigureAwait(false))
            {
                if ((await feed.ProbeFeed(cancellationToken: cancellation).ConfigureAwait(false)).First is > 1 and var first)
                    marks.Add(source.MarkAt(number, first - 1, 0));
            }
        }

        return marks;
    }

    /// <summary>Makes a single region's feeds retain events for the projection. Throws if one is unavailable.</summary>
    /// <param name="rewinds">True to move existing subscriptions back to the oldest event.</param>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <returns>For each shard, the last event that it has trimmed, and whether the history has subscribed to it.</returns>
    public async Task<List<(int Shard, long Trimmed, bool IsArchived)>> Retain(bool rewinds, CancellationToken cancellation)
    {
        var feeds = await sources[0].Feeds(cancellation).ConfigureAwait(false);
        return [.. await Task.WhenAll(feeds.Select(async feed =>
        {
            var atMost = rewinds ? 0 : long.MaxValue;
            await ExportSubscriptions.Subscribe(feed.Value, projection.Subscription, atMost, cancellation).ConfigureAwait(false);
            var (first, isNew) = await feed.Value.ProbeFeed(FeedArchive.Subscription, cancellation).ConfigureAwait(false);
            return (feed.Key, first - 1, !isNew);
        })).ConfigureAwait(false)];
    }

    public Source<ProjectedEvent, NotUsed> After(IReadOnlyList<ExportMark> marks, ReaderBacklog backlog, CancellationToken cancellation)
    {
        var bytes = 0L;
        var options = new EventStreamOptions { Name = projection.Name, FailIfTrimmed = true, Decode = CountAndDecode, Backlog = backlog };
        if (!projection.IsOfRegion)
            return (sources[0] with { Options = options }).After(marks).Select(read => WithBytes(OfGroup(read)));
        var reader = new OrderedReader(sources, options) { IsOrdered = projection.IsOrdered };
        return reader.After(marks, cancellation).Select(next =>
            WithBytes(OfRegion(sources[next.Region], next.Read, RegionReader.StampOf(next.Read), reader.MarksAfter(next, marks))));

        ProjectedEvent WithBytes(ProjectedEvent next) => next with { Bytes = Interlocked.Exchange(ref bytes, 0) };

        object? CountAndDecode(ReadOnlyMemory<byte> payload)
        {
            Interlocked.Add(ref bytes, payload.Length);
            return Decode(payload);
        }
    }

    /// <summary>Returns the first event at or after a position, without marks; null if there is none.</summary>
    public async Task<ProjectedEvent?> Read(ExportMark position, CancellationToken cancellation)
    {
        if (sources.FirstOrDefault(source => source.MarkRegion == position.Region) is not { } feeds
            || !(await feeds.Feeds(cancellation).ConfigureAwait(false)).TryGetValue(position.Feed, out var feed))
            return null;
        var page = await feed.ReadFeed(position.Sequence - 1, static payload => payload).WaitAsync(cancellation).ConfigureAwait(false);
        if (page is not [{ Event: ReadOnlyMemory<byte> bytes } entry, ..])
            return null;
        var read = Decode(bytes)!;
        if (read is AggregateEvent happened && EventCodec.IsStub(happened))
            return null;
        return feeds.IsRegion
            ? OfRegion(feeds, new RegionEvent(position.Feed, entry.Sequence, (AggregateEvent)read), entry.UtcTicks, [])
            : OfGroup(new ExportedEvent(new EventEnvelope(Offset.NoOffset(), "", entry.Sequence, read, entry.UtcTicks, []), 0, []));
    }

    /// <summary>An unreadable event keeps its place in the stream, so that the projection can skip it like any other.</summary>
    private object? Decode(ReadOnlyMemory<byte> payload)
    {
        try
        {
            var read = LossListing.Decode(_smr.System.Serialization, payload, out var losses);
            if (losses is null || read is null)
                return read;
            return read is AggregateEvent happened
                ? Incomplete(happened, happened.Event, losses, payload)
                : new PartlyRead(read, new PartialRead(losses, payload.ToArray()));
        }
        catch (Exception cause) when (cause is not OutOfMemoryException)
        {
            var unreadable = new Unreadable(EventTypeName.Of(payload, cause), cause);
            if (!projection.IsOfRegion)
                return new PartlyRead(unreadable, new PartialRead(unreadable.Type, payload.ToArray()));
            var envelope = EventCodec.Read(payload[UserPayload.HeadOf(payload.Span).Length..], serialization: null);
            return Incomplete(envelope, unreadable, unreadable.Type, payload);
        }
    }

    private static AggregateEvent Incomplete(AggregateEvent envelope, object content, string loss, ReadOnlyMemory<byte> payload) =>
        envelope with { Event = new PartlyRead(content, new PartialRead(loss, EventCodec.BodyOf(payload).ToArray())) };

    private static ProjectedEvent OfRegion(ExportSource feeds, RegionEvent read, long stamp, IEnumerable<ExportMark> marks)
    {
        var (shard, offset, happened) = read;
        var partly = happened.Event as PartlyRead;
        if (partly is not null)
            happened = happened with { Event = partly.Content };
        if (happened.Event is Unreadable unreadable)
            happened = happened with { Event = unreadable.At(RegionGroups.NameOf(feeds.Name, shard), offset) };
        var at = feeds.MarkAt(shard, offset, stamp);
        return new ProjectedEvent(happened with { Region = feeds.Name, Key = at.KeyIn(feeds.Name) }, at, marks)
        {
            Partial = partly?.Partial,
        };
    }

    private ProjectedEvent OfGroup(ExportedEvent exported)
    {
        var read = (EventEnvelope)exported.Envelope;
        var partly = read.Event as PartlyRead;
        var content = partly?.Content ?? read.Event;
        if (content is Unreadable unreadable)
            content = unreadable.At(projection.Source, read.SequenceNr);
        var published = new PublishedEvent(read.SequenceNr, new DateTimeOffset(read.Timestamp, TimeSpan.Zero), content);
        return new ProjectedEvent(published, new ExportMark(0, read.SequenceNr, read.Timestamp), exported.Marks)
        {
            Partial = partly?.Partial,
        };
    }

    private sealed record PartlyRead(object Content, PartialRead Partial);

    private sealed record Unreadable(string Type, Exception Cause)
    {
        public SmrUnreadableEventException At(string group, long offset) => new(group, offset, Type, Cause);
    }
}
