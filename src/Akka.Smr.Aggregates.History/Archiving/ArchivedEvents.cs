using System.Runtime.CompilerServices;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Projections;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Persistence.Clients;
using Akka.Smr.Persistence.Protos;

namespace Akka.Smr.Aggregates.History.Archiving;

/// <summary>Reads a region's ids from the journal, and the rows of one id in the form that they had in their feeds.</summary>
internal static class ArchivedEvents
{
    private const int RowsPerRead = 256;

    /// <summary>
    /// Adds the ids that have other rows than an erasure, which has deleted all earlier ones. An id that the journal has shortened is added
    /// in that form, unless the set has the whole id. An erasure of either form deletes its rows.
    /// </summary>
    public static async Task AddIds(RegionArchive archive, HashSet<string> ids, CancellationToken cancellationToken)
    {
        await archive.WaitUntilCurrent(await archive.Shards(cancellationToken).ConfigureAwait(false), cancellationToken)
            .ConfigureAwait(false);
        var reader = new EventReader(archive.Journal);
        var head = await reader.Head(cancellationToken).ConfigureAwait(false);
        var prefix = archive.PersistenceIdOf("");
        var known = ids.Select(archive.PersistenceIdOf).ToHashSet(StringComparer.Ordinal);
        var range = reader.Range(Listing.All, "", 0, head.Value.LastOffset);
        await foreach (var page in reader.Pages(range, head.Index, cancellationToken).ConfigureAwait(false))
        {
            foreach (var row in page.Value.Rows.Select(static bytes => EventRow.Parser.ParseFrom(bytes)))
            {
                var isOfRegion = row.PersistenceId.StartsWith(prefix, StringComparison.Ordinal);
                if (isOfRegion && !FeedEvent.IsErasureBody(row.Payload.Data.Span) && known.Add(row.PersistenceId))
                    ids.Add(row.PersistenceId[prefix.Length..]);
            }
        }
    }

    public static async IAsyncEnumerable<FeedEvent> NewestFirst(
        RegionArchive archive, string id, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var (reader, persistenceId) = (new EventReader(archive.Journal), archive.PersistenceIdOf(id));
        var stream = await reader.Stream(persistenceId, cancellationToken).ConfigureAwait(false);
        for (var last = stream.Value.Highest; last > stream.Value.DeletedTo; last -= RowsPerRead)
        {
            var read = new Stack<FeedEvent>();
            var range = reader.Range(Listing.Stream, persistenceId, Math.Max(0, last - RowsPerRead), last);
            await foreach (var page in reader.Pages(range, stream.Index, cancellationToken).ConfigureAwait(false))
            {
                await foreach (var events in reader.Events(page, cancellationToken).ConfigureAwait(false))
                {
                    foreach (var (offset, row) in events)
                    {
                        var payload = EventCodec.WritePayload(row.Payload.Data.Span, HistorySource.EventOf(row, id, content: row));
                        read.Push(new FeedEvent(new ShardFeedOffset(IProjectionSource.HistoryFeed, offset), row.Timestamp, payload));
                    }
                }
            }

            foreach (var next in read)
                yield return next;
        }
    }
}
