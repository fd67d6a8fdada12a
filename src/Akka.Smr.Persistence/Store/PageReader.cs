using Akka.Smr.Persistence.Protos;
using Google.Protobuf;

namespace Akka.Smr.Persistence.Store;

/// <summary>Reads pages of events, of persistence ids, and of the keys for an export.</summary>
internal sealed class PageReader(JournalTables tables, StreamIndex streamIndex, OffsetMarks marks)
{
    /// <summary>The size of a page's offset and of the framing of its row.</summary>
    private const int RowOverheadBytes = 16;

    private const int FirstScanRows = 16;
    private const int MaxScanRows = 256;

    /// <summary>Returns the next rows of a range. A page never passes an event of a long write that has no row yet.</summary>
    public Page Read(ReadPage query)
    {
        var (head, stream) = (tables.Head, query.Listing == Listing.Stream ? tables.StreamOf(query.Name) : null);
        var (after, until) = (Math.Max(query.After, stream?.DeletedTo ?? 0), Math.Min(query.Until, stream?.Highest ?? head.LastOffset));
        var page = new Page { DeletedTo = stream?.DeletedTo ?? 0, Stops = { head.Stops } };
        var stored = StoredUpTo(head, query, after);
        var isComplete = after >= until || stored >= until;
        page.IsWaiting = !isComplete && (query.Backwards || after >= stored);
        if (!page.IsWaiting)
            (after, until) = Fill(page, query, after, isComplete ? until : stored);
        (page.Position, page.AtEnd) = (query.Backwards ? until : after, isComplete && after >= until);
        page.Mark = stream is null ? OffsetMarks.At(head, Math.Min(page.Position, head.LastOffset)) : marks.Of(query.Name, stream);
        return page;
    }

    public Keys ListKeys(ListKeys query)
    {
        var (after, snapshots, streams) = (query.After, tables.Snapshots, tables.Streams);
        var keys = query.OfSnapshots
            ? (after is null ? snapshots.Range(query.MaxRows) : snapshots.Range((after.PersistenceId, after.SequenceNr), query.MaxRows))
                .Select(static row => new NumberKey
                {
                    PersistenceId = row.Key.Id,
                    SequenceNr = row.Key.Number,
                    Timestamp = SnapshotRow.Parser.ParseFrom(row.Value).Timestamp,
                })
            : (after is null ? streams.Range(query.MaxRows) : streams.Range(after.PersistenceId, query.MaxRows))
                .Select(static row =>
                    new NumberKey { PersistenceId = row.Key, SequenceNr = StreamRow.Parser.ParseFrom(row.Value).Highest });
        var bytes = 0;
        return new Keys { Items = { keys.TakeWhile(key => (bytes += key.CalculateSize() + RowOverheadBytes) <= query.MaxBytes) } };
    }

    /// <summary>Returns the position up to which all rows after another position are stored.</summary>
    private static long StoredUpTo(HeadRow head, ReadPage query, long after)
    {
        foreach (var write in head.Unfinished)
        {
            if (query.Listing is Listing.All or Listing.Tag && write.LastOffset > after)
                return write.StoredOffset;
            if (query.Listing == Listing.Stream && write.PersistenceId == query.Name && write.LastSequenceNr > after)
                return write.StoredSequenceNr;
        }

        return long.MaxValue;
    }

    private static ByteString NamesOf(byte[] bytes)
    {
        var row = EventRow.Parser.ParseFrom(bytes);
        return new EventRow { PersistenceId = row.PersistenceId, Tags = { row.Tags } }.ToByteString();
    }

    /// <summary>Adds the rows of a range that fit in the page, and returns the rest of the range.</summary>
    private (long After, long Until) Fill(Page page, ReadPage query, long after, long until)
    {
        var hasHiddenRows = query.Listing is Listing.All or Listing.Tag && tables.Deletions.Range(1).Count > 0;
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

        return (after, until);
    }

    private bool IsDeleted(byte[] bytes) =>
        EventRow.Parser.ParseFrom(bytes) is var row && tables.Deletions.Contains(row.PersistenceId)
        && row.SequenceNr <= tables.StreamOf(row.PersistenceId).DeletedTo;

    private List<(long Position, long Offset, byte[] Row)> Rows(ReadPage query, long from, long to, int limit) => query.Listing switch
    {
        Listing.All => [.. tables.Events.Scan(from, to, limit, query.Backwards).Select(static row => (row.Key, row.Key, row.Value))],
        Listing.Ids => [.. tables.Ids.Scan(from, to, limit, query.Backwards).Select(static row => (row.Key, row.Key, row.Value))],
        Listing.Tag => EventsAt(
        [
            .. tables.Tags.Scan((query.Name, from), (query.Name, to), limit, query.Backwards)
                .Select(static row => (row.Key.Offset, row.Key.Offset)),
        ]),
        Listing.Stream => EventsAt(streamIndex.Scan(query.Name, tables.StreamOf(query.Name), from, to, limit, query.Backwards)),
        _ => throw new NotSupportedException($"This member does not know the listing {query.Listing}. Upgrade it."),
    };

    /// <summary>Reads the events that index rows refer to. If they are close together, one scan replaces their lookups.</summary>
    private List<(long Position, long Offset, byte[] Row)> EventsAt(List<(long Position, long Offset)> index)
    {
        var (events, span) = (tables.Events, index.Count > 1 ? index[^1].Offset - index[0].Offset + 1 : 0);
        var scanned = span > 0 && span <= 3 * index.Count ? events.Scan(index[0].Offset, index[^1].Offset + 1, (int)span) : [];
        var (rows, next) = (new List<(long, long, byte[])>(index.Count), 0);
        foreach (var (position, offset) in index)
        {
            while (next < scanned.Count && scanned[next].Key < offset)
                next++;
            rows.Add((position, offset, next < scanned.Count && scanned[next].Key == offset ? scanned[next].Value : events[offset]));
        }

        return rows;
    }
}
