using System.Runtime.CompilerServices;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Projections;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Persistence.Clients;
using Akka.Smr.Persistence.Protos;

namespace Akka.Smr.Aggregates.History.Archiving;

/// <summary>Reads the rows of one id from the journal, in the form that they had in their feeds.</summary>
internal static class ArchivedEvents
{
    private const int RowsPerRead = 256;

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
