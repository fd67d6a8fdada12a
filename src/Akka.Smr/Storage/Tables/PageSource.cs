using System.Buffers.Binary;
using Akka.Smr.Protocol.Backups;

namespace Akka.Smr.Storage.Tables;

/// <summary>
/// Produces the pages of a copy, and keeps no state between them. A page first brings the rows that were already copied up to date, and
/// only then continues with further rows. So the change lists need not reach back to the start of a copy, however long it takes.
/// </summary>
internal static class PageSource
{
    private const int OverheadBytes = 8;
    private const int StreamPageBytes = 512 << 10;

    /// <summary>Returns the next page. It exceeds <paramref name="maxBytes"/> by at most one row and the root.</summary>
    public static TablePage Read(ITableReader file, CopyPosition position, long minIndex, long maxBytes)
    {
        if (TableSummary.Of(file) is not { } summary || summary.Index < Math.Max(minIndex, position.Seen))
            return TablePage.Refusal(PageStatus.Behind);
        position = position with { Since = position.Since < 0 ? summary.Index : position.Since, Seen = summary.Index };
        if (position.Since < summary.ListedAfter)
            return TablePage.Refusal(PageStatus.Expired);

        var changes = new List<TableChange>();
        if (position.Since < summary.Index)
            position = ReadChanges(file, position, changes, ref maxBytes);
        if (position.Since == summary.Index && position.Cursor is { } cursor)
            position = position with { Cursor = ReadRows(file, cursor, changes, maxBytes) };
        return position.Since == summary.Index && position.Cursor is null
            ? new TablePage(PageStatus.Complete, position, changes) { Summary = summary, Root = Checkpoints.RootOf(file) }
            : new TablePage(PageStatus.Partial, position, changes);
    }

    /// <summary>Returns all pages of a file that does not change, and checks that no row is missing.</summary>
    public static IEnumerable<TablePage> All(ITableReader file)
    {
        var (position, sum) = (CopyPosition.Start, default(RowSum));
        while (true)
        {
            var page = Read(file, position, minIndex: 0, StreamPageBytes);
            (position, sum) = (page.Next, page.Changes.Aggregate(sum, static (sum, change) => sum.With(change.Row)));
            if (page.Status != PageStatus.Partial && page.Summary?.Sum != sum)
                throw new InvalidDataException("The rows do not match the sum that their checkpoint has recorded.");
            yield return page;
            if (page.Status == PageStatus.Complete)
                yield break;
        }
    }

    /// <summary>Encodes all pages for a backup, each after its length (int32), in pieces of a maximum size.</summary>
    public static IEnumerable<(ReadOnlyMemory<byte> Bytes, bool IsLast)> ToBackup(ITableReader file, int pieceBytes)
    {
        // A buffer for each page would fill the large object heap, and cause a full collection for each.
        using var buffer = new MemoryStream();
        using var writer = new BinaryWriter(buffer);
        foreach (var page in All(file))
        {
            buffer.Position = sizeof(int);
            page.Write(writer);
            var bytes = buffer.GetBuffer().AsMemory(0, (int)buffer.Position);
            BinaryPrimitives.WriteInt32LittleEndian(bytes.Span, bytes.Length - sizeof(int));
            for (var at = 0; at < bytes.Length; at += pieceBytes)
            {
                var piece = bytes.Slice(at, Math.Min(pieceBytes, bytes.Length - at)).ToArray();
                yield return (piece, page.Status == PageStatus.Complete && at + piece.Length == bytes.Length);
            }
        }
    }

    public static IEnumerable<TablePage> FromBackup(BackupFile backup)
    {
        TablePage? last = null;
        foreach (var bytes in backup.TablePages())
            yield return last = TablePage.Decode(bytes);
        if (last?.Status != PageStatus.Complete)
            throw BackupBlock.Corrupt("its tables are incomplete");
    }

    private static CopyPosition ReadChanges(ITableReader file, CopyPosition position, List<TableChange> changes, ref long room)
    {
        var start = position.ListPage.Length > 0 ? position.ListPage : ChangeListPage.KeyOf(position.Since + 1, 0);
        var item = position.ListItem;
        foreach (var row in file.Scan(KeySpace.Changes, new KeyRange(start, KeyRange.End), expected: 1))
        {
            // The list may begin before the copy's index. Its ranges then remove rows that only the rest of this list brings back.
            var page = ChangeListPage.Decode(row.Value);
            position = position with { Since = Math.Min(position.Since, page.After) };
            for (; item < page.Items.Count; item++)
            {
                if (room <= 0)
                    return position with { ListPage = row.Key, ListItem = item };
                var change = page.Items[item];
                if (position.Covers(change.Row.Key))
                    changes.Add(change = change.To is null && file.Find(KeySpace.Rows, change.Row.Key) is { } found ? new(found) : change);
                room -= SizeOf(change.Row);
            }

            item = 0;
            if (page.IsLast)
                position = position.ForAnotherSource() with { Since = ChangeListPage.IndexOf(row.Key) };
        }

        return position.Since == position.Seen ? position : throw new InvalidDataException("A list of changes is missing.");
    }

    private static byte[]? ReadRows(ITableReader file, byte[] cursor, List<TableChange> changes, long room)
    {
        foreach (var row in file.Scan(KeySpace.Rows, new KeyRange(cursor, KeyRange.End)))
        {
            if (room <= 0)
                return row.Key;
            changes.Add(new TableChange(row));
            room -= SizeOf(row);
        }

        return null;
    }

    private static int SizeOf(in TableRow row) => OverheadBytes + row.Key.Length + row.Stored.Length;
}
