using System.Runtime.CompilerServices;
using Akka.Smr.Persistence.Protos;

namespace Akka.Smr.Persistence.Clients;

/// <summary>A stored event whose payload's bytes have been loaded.</summary>
internal readonly record struct StoredEvent(long Offset, EventRow Row);

/// <summary>Reads events without deserializing them.</summary>
/// <param name="client">The journal.</param>
/// <param name="whileClosed">True to read a closed journal too.</param>
internal sealed class EventReader(JournalClient client, bool whileClosed = false)
{
    /// <summary>Returns the state of a persistence id, linearizably. All its fields are zero if the id is unknown.</summary>
    public Task<Answer<StreamRow>> Stream(string persistenceId, CancellationToken cancellationToken = default) =>
        client.Query<StreamRow>(new GetStream { PersistenceId = persistenceId, WhileClosed = whileClosed }, 0, cancellationToken);

    /// <summary>Returns the state of the journal, linearizably.</summary>
    public Task<Answer<HeadRow>> Head(CancellationToken cancellationToken = default) =>
        client.Query<HeadRow>(new GetHead { WhileClosed = whileClosed }, 0, cancellationToken);

    /// <summary>Creates the request for the first page of a range.</summary>
    public ReadPage Range(Listing listing, string name, long after, long until) => new()
    {
        Listing = listing,
        Name = name,
        After = after,
        Until = until,
        MaxRows = client.Settings.PageEvents,
        MaxBytes = client.PageBytes,
        WhileClosed = whileClosed,
    };

    /// <summary>Reads the pages of a range up to its present end, from any replica that has applied the given log index.</summary>
    public async IAsyncEnumerable<Answer<Page>> Pages(
        ReadPage range, long atLeast, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var next = client.Query<Page>(range, atLeast, cancellationToken);
        while (true)
        {
            var page = await next.ConfigureAwait(false);

            // The next page is read while the caller processes this one.
            if (!page.Value.AtEnd)
                next = client.Query<Page>(range = Following(range, page.Value), page.Index, cancellationToken);
            yield return page;
            if (page.Value.AtEnd)
                yield break;
        }
    }

    /// <summary>
    /// Returns the events of a page in batches. A batch ends after each large event, so that only one is loaded at a time. An event that is
    /// deleted before it is loaded is omitted.
    /// </summary>
    public async IAsyncEnumerable<List<StoredEvent>> Events(
        Answer<Page> page, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var (rows, batch) = (page.Value.Rows, new List<StoredEvent>());
        for (var i = 0; i < rows.Count; i++)
        {
            var row = EventRow.Parser.ParseFrom(rows[i]);
            var isLarge = row.Payload.Blob is not null;
            if (!isLarge || await client.Blobs.TryLoad(row.Payload, page.Index, cancellationToken).ConfigureAwait(false))
                batch.Add(new StoredEvent(page.Value.Offsets[i], row));
            if (batch.Count > 0 && (isLarge || i == rows.Count - 1))
            {
                yield return batch;
                batch = [];
            }
        }
    }

    /// <summary>Returns the request for the rest of a range.</summary>
    public static ReadPage Following(ReadPage range, Page page) => range.Backwards
        ? new ReadPage(range) { Until = page.Position, Known = page.Mark }
        : new ReadPage(range) { After = page.Position, Known = page.Mark };
}
