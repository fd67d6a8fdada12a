using Akka.Persistence.Query;
using Akka.Smr.Aggregates.Events;
using Akka.Smr.Aggregates.Projections;
using Akka.Smr.Calls;
using Akka.Smr.Events;
using Akka.Smr.Persistence.Clients;
using Akka.Smr.Persistence.Protos;
using Akka.Smr.Persistence.Serialization;
using Akka.Smr.Protocol.Records;
using Akka.Streams.Dsl;
using Akka.Util;

namespace Akka.Smr.Aggregates.History.Archiving;

/// <summary>
/// Reads a region's history for a projection, which loads this class by its name. The only mark has the journal's offset, and the journal's
/// origin in place of a timestamp.
/// </summary>
internal sealed class HistorySource(Smr smr, string region) : IHistorySource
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
            : [.. state.Positions.Select(static one => new ExportMark(one.Feed, one.Offset, one.Timestamp))];
    }

    public async Task<long> End(CancellationToken cancellation) =>
        (await new EventReader(Journal).Head(cancellation).ConfigureAwait(false)).Value.LastOffset;

    public Source<ProjectedEvent, NotUsed> After(IReadOnlyList<ExportMark> marks, ReaderBacklog backlog, CancellationToken cancellation)
    {
        var (_, offset, origin) = marks.Count > 0 ? marks[0] : default;
        var range = new EventReader(Journal).Range(Listing.All, "", offset, long.MaxValue);
        range.Known = origin == 0 ? null : new Mark { Offset = offset, Origin = origin };
        return Source
            .FromGraph(new UnfoldStage<Cursor, List<ProjectedEvent>>(new Cursor(range), at => Next(at, backlog, cancellation)))
            .SelectMany(static page => page);
    }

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

    private async Task<Option<(Cursor, List<ProjectedEvent>)>> Next(Cursor at, ReaderBacklog backlog, CancellationToken cancellation)
    {
        var group = Journal.Group;
        try
        {
            var index = at.IsAtEnd ? await group.WaitForIndexAfter(at.Index, cancellation).ConfigureAwait(false) : at.Index;
            var page = await Journal.Query<Page>(at.Range, index, cancellation).ConfigureAwait(false);
            await Journal.Stops.Check(at.Range, page.Value, cancellation).ConfigureAwait(false);
            var events = await EventsOf(page, at.Range, cancellation).ConfigureAwait(false);
            backlog.EndOutage(group.Group);
            return (new Cursor(EventReader.Following(at.Range, page.Value), page.Index, page.Value.AtEnd), events);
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
            return (new Cursor(at.Range), []);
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
                var happened = EventOf(row, row.PersistenceId[prefix.Length..], offset);
                events.Add(At(happened, offset, row.Timestamp, range.Known?.Origin ?? 0) with { Bytes = row.CalculateSize() });
            }
        }

        var end = At(null, page.Value.Position, smr.System.Scheduler.Now.UtcTicks, page.Value.Mark?.Origin ?? 0);
        if (events.Count > 0)
            events[^1] = events[^1] with { Marks = end.Marks };
        else if (page.Value.Position > range.After)
            events.Add(end);
        return events;
    }

    private AggregateEvent EventOf(EventRow row, string id, long offset)
    {
        object content;
        try
        {
            content = Payloads.Read(Journal.System, row.Payload);
        }
        catch (Exception cause) when (cause is not OutOfMemoryException)
        {
            var type = EventTypeName.Of(row.Payload.Data.Memory, cause);
            content = new SmrUnreadableEventException(Journal.Group.Group, offset, type, cause);
        }

        var envelope = new EventEnvelope(Offset.NoOffset(), row.PersistenceId, row.SequenceNr, content, row.Timestamp, [.. row.Tags]);
        var happened = new AggregateEvent(id, row.SourceSequenceNr > 0 ? row.SourceSequenceNr : row.SequenceNr, content)
        {
            Region = region,
            Key = new ExportMark(IProjectionSource.HistoryFeed, offset, row.Timestamp).KeyIn(region),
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
    private sealed record Cursor(ReadPage Range, long Index = 0, bool IsAtEnd = false);
}
