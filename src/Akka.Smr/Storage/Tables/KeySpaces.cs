namespace Akka.Smr.Storage.Tables;

/// <summary>
/// Reads and writes the rows of one <see cref="KeySpace"/>, and verifies their checksums. A corrupt key misleads the engine's search, which
/// then ends next to that key. So a read also verifies the rows on both sides of its range, and does not take that row for missing.
/// </summary>
internal static class KeySpaces
{
    private const int PageRows = 256;
    private const int PageBytes = 256 << 10;

    /// <summary>Returns the row with a key; null if there is none.</summary>
    public static TableRow? Find(this ITableReader file, KeySpace space, byte[] key) =>
        ReadPage(file, space, new KeyRange(key, KeyRange.After(key)), descending: false, limit: 1, out _) is [var row] ? row : null;

    /// <summary>Returns the rows of a range lazily. They are read in pages, so the caller may use the file in between.</summary>
    /// <param name="file">The file.</param>
    /// <param name="space">The key space.</param>
    /// <param name="range">The range.</param>
    /// <param name="descending">True to start with the highest key.</param>
    /// <param name="expected">The number of rows that the caller probably needs.</param>
    public static IEnumerable<TableRow> Scan(
        this ITableReader file, KeySpace space, KeyRange range, bool descending = false, int expected = PageRows)
    {
        for (var limit = Math.Clamp(expected, 1, PageRows); !range.IsEmpty; limit = Math.Min(2 * limit, PageRows))
        {
            var page = ReadPage(file, space, range, descending, limit, out var isFull);
            foreach (var row in page)
                yield return row;
            if (!isFull)
                yield break;
            range = range.Beyond(page[^1].Key, descending);
        }
    }

    /// <summary>Stores a row, or removes its key.</summary>
    public static void Apply(this ITableWriter file, KeySpace space, in TableRow row)
    {
        if (row.IsRemoval)
            file.Remove(space, new KeyRange(row.Key, KeyRange.After(row.Key)));
        else
            file.Put([(byte)space, .. row.Key], row.Stored);
    }

    public static void Put(this ITableWriter file, KeySpace space, byte[] key, ReadOnlySpan<byte> value) =>
        file.Apply(space, TableRow.Create(space, key, value));

    public static void Remove(this ITableWriter file, KeySpace space, KeyRange range) =>
        file.RemoveRange([(byte)space, .. range.From], [(byte)space, .. range.To]);

    private static List<TableRow> ReadPage(ITableReader file, KeySpace space, KeyRange range, bool descending, int limit, out bool isFull)
    {
        var (rows, bytes, isOver) = (new List<TableRow>(), 0L, false);
        byte[] start = [(byte)space, .. descending ? range.To : range.From];
        file.Visit(start, descending, (key, stored) =>
        {
            Verify(key, stored);
            if (key[0] != (byte)space || KeyRange.Compare(key[1..], range.From) < 0 || KeyRange.Compare(key[1..], range.To) >= 0)
                return false;
            rows.Add(new TableRow(key[1..].ToArray(), stored.ToArray()));
            isOver = (bytes += key.Length + stored.Length) >= PageBytes || rows.Count == limit;
            return !isOver;
        });
        if (descending || rows.Count == 0 || !rows[0].Key.AsSpan().SequenceEqual(range.From))
        {
            file.Visit(start, !descending, static (key, stored) =>
            {
                Verify(key, stored);
                return false;
            });
        }

        isFull = isOver;
        return rows;
    }

    /// <summary>Verifies an entry of the file, whose key includes the key space.</summary>
    public static void Verify(ReadOnlySpan<byte> key, ReadOnlySpan<byte> stored)
    {
        if (key.IsEmpty)
            throw new InvalidDataException("A row has no key.");
        TableRow.Verify((KeySpace)key[0], key[1..], stored);
    }
}
