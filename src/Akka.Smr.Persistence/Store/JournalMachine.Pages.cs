using Akka.Smr.Persistence.Protos;
using Google.Protobuf;

namespace Akka.Smr.Persistence.Store;

/// <content>Reads pages of events and of persistence ids.</content>
internal sealed partial class JournalMachine
{
    /// <summary>The size of a page's offset and of the framing of its row.</summary>
    private const int RowOverheadBytes = 16;

    private const int FirstScanRows = 16;
    private const int MaxScanRows = 256;

    private static ByteString NamesOf(byte[] bytes)
    {
        var row = EventRow.Parser.ParseFrom(bytes);
        return new EventRow { PersistenceId = row.PersistenceId, Tags = { row.Tags } }.ToByteString();
    }

    private Page ReadPage(ReadPage query)
    {
        var (head, stream) = (Head, query.Listing == Listing.Stream ? StreamOf(query.Name) : null);
        var (after, until) = (Math.Max(query.After, stream?.DeletedTo ?? 0), Math.Min(query.Until, stream?.Highest ?? head.LastOffset));
        var page = new Page { DeletedTo = stream?.DeletedTo ?? 0, Stops = { head.Stops } };
        var hasHiddenRows = query.Listing is Listing.All or Listing.Tag && _deletions.Range(1).Count > 0;
        var (examined, bytes, isFull) = (0, 0, false);
        while (after < until && !isFull && examined < query.MaxRows)
        {
            // Rows differ in size by three orders of magnitude, so those read so far determine how many more may fit.
            var fitting = examined == 0 ? FirstScanRows : ((query.MaxBytes - bytes) / (1 + (bytes / examined))) + 1;
            var limit = Math.Min(Math.Clamp(fitting, 1, MaxScanRows), query.MaxRows - examined);
            var rows = Rows(query, after + 1, until + 1, limit);
            foreach (var (position, offset, row) in rows)
            {
                isFull = bytes > 0 && bytes + row.Length + RowOverheadBytes > query.MaxBytes;
                if (isFull)
                    break;
                (after, until) = query.Backwards ? (after, position - 1) : (position, until);
                (examined, bytes) = (examined + 1, bytes + row.Length + RowOverheadBytes);
                if (hasHiddenRows && IsDeleted(row))
                    continue;
                page.Offsets.Add(offset);
                page.Rows.Add(query.OnlyNames ? NamesOf(row) : UnsafeByteOperations.UnsafeWrap(row));
            }

            if (!isFull && rows.Count < limit)
                (after, until) = query.Backwards ? (after, after) : (until, until);
        }

        (page.Position, page.AtEnd) = (query.Backwards ? until : after, after >= until);
        page.Mark = stream is null ? MarkAt(head, Math.Min(page.Position, head.LastOffset)) : MarkOf(query.Name, stream);
        return page;
    }

    private bool IsDeleted(byte[] bytes) =>
        EventRow.Parser.ParseFrom(bytes) is var row && _deletions.Contains(row.PersistenceId)
        && row.SequenceNr <= StreamOf(row.PersistenceId).DeletedTo;

    private List<(long Position, long Offset, byte[] Row)> Rows(ReadPage query, long from, long to, int limit) => query.Listing switch
    {
        Listing.All => [.. _events.Scan(from, to, limit, query.Backwards).Select(static row => (row.Key, row.Key, row.Value))],
        Listing.Ids => [.. _ids.Scan(from, to, limit, query.Backwards).Select(static row => (row.Key, row.Key, row.Value))],
        Listing.Tag => EventsAt(
        [
            .. _tags.Scan((query.Name, from), (query.Name, to), limit, query.Backwards)
                .Select(static row => (row.Key.Offset, row.Key.Offset)),
        ]),
        Listing.Stream => EventsAt(
        [
            .. _numbers.Scan((query.Name, from), (query.Name, to), limit, query.Backwards)
                .Select(static row => (row.Key.Number, Numbers.FromRow(row.Value))),
        ]),
        _ => throw new NotSupportedException($"This member does not know the listing {query.Listing}. Upgrade it."),
    };

    /// <summary>Reads the events that index rows refer to. If they are close together, one scan replaces their lookups.</summary>
    private List<(long Position, long Offset, byte[] Row)> EventsAt(List<(long Position, long Offset)> index)
    {
        var span = index.Count > 1 ? index[^1].Offset - index[0].Offset + 1 : 0;
        var scanned = span > 0 && span <= 3 * index.Count ? _events.Scan(index[0].Offset, index[^1].Offset + 1, (int)span) : [];
        var (rows, next) = (new List<(long, long, byte[])>(index.Count), 0);
        foreach (var (position, offset) in index)
        {
            while (next < scanned.Count && scanned[next].Key < offset)
                next++;
            rows.Add((position, offset, next < scanned.Count && scanned[next].Key == offset ? scanned[next].Value : _events[offset]));
        }

        return rows;
    }
}
