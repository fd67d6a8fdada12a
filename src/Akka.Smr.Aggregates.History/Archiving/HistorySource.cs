using Akka.Persistence.Query;
using Akka.Smr.Aggregates.Events;
using Akka.Smr.Aggregates.Projections;
using Akka.Smr.Aggregates.Serialization;
using Akka.Smr.Calls;
using Akka.Smr.Events;
using Akka.Smr.Persistence.Clients;
using Akka.Smr.Persistence.Protos;
using Akka.Smr.Persistence.Serialization;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Values.Payloads;
using Akka.Streams.Dsl;
using Akka.Util;

namespace Akka.Smr.Aggregates.History.Archiving;

/// <summary>
/// Reads a region's history for a projection, which loads this class by its name, and then the feeds. In the history, the only mark has the
/// journal's offset, and the journal's origin in place of a timestamp.
/// </summary>
internal sealed class HistorySource(Smr smr, string region, FeedSource feeds) : IHistorySource
{
    private readonly RegionArchive _archive = new(smr, region);

    public string Key => $"the history of the region {region} in the journal {_archive.Settings.History}";

    private JournalClient Journal => _archive.Journal;

    public Task Probe(CancellationToken cancellation) => End(cancellation);

    public async Task<IReadOnlyList<ExportMark>> Beginning(CancellationToken cancellation) =>
        await new MissedEvents(_archive).Exist(cancellation).ConfigureAwait(false) ? [new(IProjectionSource.HistoryFeed, 0, 0)] : [];

    public async Task<IReadOnlyList<ExportMark>> Archived(CancellationToken cancellation)
    {
        var state = await _archive.State(cancellation).ConfigureAwait(false);
        return state.Stop is { } stop
            ? throw HistoryStopped(Journal.Stops.Describe(stop))
            : MarksOf(state);
    }

    public async Task<ExportMark> End(CancellationToken cancellation)
    {
        var head = (await new EventReader(Journal).Head(cancellation).ConfigureAwait(false)).Value;
        return new ExportMark(IProjectionSource.HistoryFeed, head.LastOffset, head.Origin);
    }

    public Source<ProjectedEvent, NotUsed> After(IReadOnlyList<ExportMark> marks, ReaderBacklog backlog, CancellationToken cancellation)
    {
        var (_, offset, origin) = marks.Count > 0 ? marks[0] : default;
        var range = new EventReader(Journal).Range(Listing.All, "", offset, long.MaxValue);
        range.Known = origin == 0 ? null : new Mark { Offset = offset, Origin = origin };
        return Source
            .FromGraph(new UnfoldStage<Cursor, Step>(new Cursor(range), at => Next(at, backlog, cancellation)))
            .ConcatMany(step => step.FeedMarks is { } archived
                ? Source.Single(At(null, step.Offset, smr.System.Scheduler.Now.UtcTicks, 0) with { Marks = archived })
                    .Concat(feeds.After(archived, backlog, cancellation))
                : Source.From(step.Events));
    }

    private static List<ExportMark> MarksOf(ArchiveRow state) =>
        [.. state.Positions.Select(static one => new ExportMark(one.Feed, one.Offset, one.Timestamp))];

    private static ProjectedEvent At(object? happened, long offset, long utcTicks, long origin) => new(
        happened,
        new ExportMark(IProjectionSource.HistoryFeed, offset, utcTicks),
        [new ExportMark(IProjectionSource.HistoryFeed, offset, origin)]);

    /// <summary>Returns the tags in which the archiver has stored the properties of an event without tags.</summary>
    private static IEnumerable<string> AddedTagsOf(AggregateEvent happened) =>
        HistoryTransactions.TagsOf(happened).Concat(HistoryEventGaps.TagsOf(happened));

    /// <summary>The projection's own position is still valid, so it continues when the history does.</summary>
    private InvalidOperationException HistoryStopped(SmrInvalidPositionException cause) =>
        new($"The history of the region \"{region}\" has stopped: {cause.Message}", cause);

    private async Task<Option<(Cursor, Step)>> Next(Cursor at, ReaderBacklog backlog, CancellationToken cancellation)
    {
        var group = Journal.Group;
        try
        {
            if (at.HasSwitched)
                return Option<(Cursor, Step)>.None;
            if (at is { IsAtEnd: true, FeedMarks: not null })
                return (at with { HasSwitched = true }, new Step([]) { FeedMarks = at.FeedMarks, Offset = at.Range.After });
            if (at.IsAtEnd && await FindSwitch(at, cancellation).ConfigureAwait(false) is { } last)
                return (last, new Step([]));
            var index = at.IsAtEnd ? await group.WaitForIndexAfter(at.Index, cancellation).ConfigureAwait(false) : at.Index;
            var page = await Journal.Query<Page>(at.Range, index, cancellation).ConfigureAwait(false);
            await Journal.Stops.Check(at.Range, page.Value, cancellation).ConfigureAwait(false);
            var events = await EventsOf(page, at.Range, cancellation).ConfigureAwait(false);
            backlog.EndOutage(group.Group);
            var range = EventReader.Following(at.Range, page.Value);
            return (at with { Range = range, Index = page.Index, IsAtEnd = page.Value.AtEnd }, new Step(events));
        }
        catch (SmrInvalidPositionException stopped)
        {
            throw HistoryStopped(stopped);
        }
        catch (SmrCommandFailedException lost)
        {
            throw new SmrInvalidPositionException(group.Group, at.Range.After, lost.Message.TrimEnd('.'));
        }
        catch (Exception failure) when (failure is SmrRejectedException or SmrUnknownOutcomeException)
        {
            // The next read is linearizable, because a fork may have lost the log index.
            backlog.BeginOutage(group.Group, smr.System.Scheduler.Now.UtcTicks);
            await _archive.Clock.Delay(SmrEvents.RetryDelay, cancellation).ConfigureAwait(false);
            return (at with { Index = 0, IsAtEnd = false }, new Step([]));
        }
    }

    /// <summary>
    /// Returns a cursor that ends at the journal's present end, with the marks that the archive has exactly there. Returns null while the
    /// feeds lack an event after those marks, or while the archive has stopped.
    /// </summary>
    private async Task<Cursor?> FindSwitch(Cursor at, CancellationToken cancellation)
    {
        List<(int Shard, long Trimmed, bool IsArchived)> retained;
        try
        {
            retained = await feeds.Retain(rewinds: false, cancellation).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is SmrRejectedException or SmrUnknownOutcomeException or SmrCommandFailedException)
        {
            // The history may still get events of the other shards.
            return null;
        }

        while (true)
        {
            // Queries that are sent together nearly always see the same state.
            var readingState = Journal.Query<ArchiveRow>(new GetArchive { Source = region }, 0, cancellation);
            var readingHead = new EventReader(Journal).Head(cancellation);
            await Task.WhenAll(readingState, readingHead).ConfigureAwait(false);
            var (state, head) = (await readingState.ConfigureAwait(false), await readingHead.ConfigureAwait(false));
            if (state.Index != head.Index)
                continue;
            if (state.Value.Stop is not null || retained.Exists(feed => feed.Trimmed > state.Value.PositionIn(feed.Shard).Offset))
                return null;
            var rest = new ReadPage(at.Range) { Until = head.Value.LastOffset };
            return new Cursor(rest, head.Index) { FeedMarks = MarksOf(state.Value) };
        }
    }

    /// <summary>The last element has the page's end, which may be after rows of other regions, or after erased ones.</summary>
    private async Task<List<ProjectedEvent>> EventsOf(Answer<Page> page, ReadPage range, CancellationToken cancellation)
    {
        var (events, prefix) = (new List<ProjectedEvent>(), $"{region}|");
        await foreach (var batch in new EventReader(Journal).Events(page, cancellation).ConfigureAwait(false))
        {
            foreach (var (offset, row) in batch.Where(stored => stored.Row.PersistenceId.StartsWith(prefix, StringComparison.Ordinal)))
            {
                var happened = EventOf(row, row.PersistenceId[prefix.Length..], offset, out var loss);
                var isArchived = row.Payload is { Serializer: AggregateSerializer.Id, Manifest: AggregateSerializer.ArchivedEvent };
                events.Add(At(happened, offset, row.Timestamp, range.Known?.Origin ?? 0) with
                {
                    Bytes = row.CalculateSize(),
                    Partial = loss is not null && isArchived ? new PartialRead(loss, row.Payload.Data.ToByteArray()) : null,
                });
            }
        }

        var end = At(null, page.Value.Position, smr.System.Scheduler.Now.UtcTicks, page.Value.Mark?.Origin ?? 0);
        if (events.Count > 0)
            events[^1] = events[^1] with { Marks = end.Marks };
        else if (page.Value.Position > range.After)
            events.Add(end);
        return events;
    }

    private AggregateEvent EventOf(EventRow row, string id, long offset, out string? loss)
    {
        object content;
        try
        {
            content = LossListing.Read((Journal.System, row.Payload), static from => Payloads.Read(from.System, from.Payload), out loss);
        }
        catch (Exception cause) when (cause is not OutOfMemoryException)
        {
            loss = EventTypeName.Of(row.Payload.Data.Memory, cause);
            content = new SmrUnreadableEventException(Journal.Group.Group, offset, loss, cause);
        }

        return EventOf(row, id, content) with
        {
            Region = region,
            Key = new ExportMark(IProjectionSource.HistoryFeed, offset, row.Timestamp).KeyIn(region),
        };
    }

    /// <summary>Returns the event that a row has archived, with the given object as the user's event.</summary>
    public static AggregateEvent EventOf(EventRow row, string id, object content)
    {
        var envelope = new EventEnvelope(Offset.NoOffset(), row.PersistenceId, row.SequenceNr, content, row.Timestamp, [.. row.Tags]);
        var happened = new AggregateEvent(id, row.SourceSequenceNr > 0 ? row.SourceSequenceNr : row.SequenceNr, content)
        {
            Incarnation = row.SourceIncarnation,
            StartId = row.SourceStartState,
            At = new DateTimeOffset(row.Timestamp, TimeSpan.Zero),
            IsLast = row.IsLast,
            Metadata = HistoryMetadata.Read(row.Notes),
            TransactionId = envelope.TransactionId(),
            Stamp = envelope.TransactionStamp(),
            MissingBefore = envelope.MissingBefore(),
        };
        return row.Tags.Count == 0 ? happened : happened with { Tags = [.. row.Tags.Except(AddedTagsOf(happened))] };
    }

    /// <param name="Range">The request for the next page.</param>
    /// <param name="Index">The log index that it must reflect; zero for a linearizable read.</param>
    /// <param name="IsAtEnd">True if the last page has reached the journal's end.</param>
    private sealed record Cursor(ReadPage Range, long Index = 0, bool IsAtEnd = false)
    {
        /// <summary>The marks at which the feeds continue after the range; null while it has no end.</summary>
        public IReadOnlyList<ExportMark>? FeedMarks { get; init; }

        public bool HasSwitched { get; init; }
    }

    /// <summary>A page of the history, or the switch to the feeds after an offset.</summary>
    private sealed record Step(List<ProjectedEvent> Events)
    {
        public IReadOnlyList<ExportMark>? FeedMarks { get; init; }

        public long Offset { get; init; }
    }
}
