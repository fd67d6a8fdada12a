using Akka.Smr.Aggregates.Protocol.Keys;

namespace Akka.Smr.Aggregates.Shards.Keys;

/// <summary>
/// Rows in the order of their positions, in pages with the encoding of a <see cref="KeyPart"/>. The garbage collector sees no object for
/// each row, and a snapshot copies whole pages.
/// </summary>
/// <remarks>
/// Written bytes never change, so a snapshot may keep the pages. Keys are usually added at the end and removed at the start, which only
/// moves a page's bounds. Any other change copies one page. No page is empty.
/// </remarks>
internal sealed class PackedRows
{
    private const int PageBytes = 4096;

    private readonly List<ArraySegment<byte>> _pages = [];

    // The buffer to which rows are appended. Those from _listed to _written enter the pages only when rows are read or changed, so an
    // append touches little memory. A large shard's rows do not fit in the processor's cache.
    private byte[] _buffer = [];
    private int _capacity;
    private int _listed;
    private int _written;

    // No row has a later expiry.
    private long _latest = long.MinValue;

    public IReadOnlyList<ArraySegment<byte>> Pages
    {
        get
        {
            ListAppended();
            return _pages;
        }
    }

    /// <summary>Adds a row whose position is free.</summary>
    public void Add(KeyRow row)
    {
        if (row.ExpiresAt > _latest || Pages.Count == 0)
            Append(row);
        else
            Insert(row);
        _latest = Math.Max(_latest, row.ExpiresAt);
    }

    /// <summary>Removes the row that has a position, and returns its length.</summary>
    public int Remove(KeyRow position)
    {
        var (index, offset) = Seek(position);
        var page = _pages[index];
        var length = KeyPart.First(page.AsSpan(offset)).Length;
        var after = page.Slice(offset + KeyPart.BytesPerRow + length);
        if (offset > 0)
            _pages[index] = (byte[])[.. page.AsSpan(0, offset), .. after.AsSpan()];
        else if (after.Count > 0)
            _pages[index] = after;
        else
            _pages.RemoveAt(index);
        return length;
    }

    /// <summary>Adds the rows at or after a position to a list, until the list has <paramref name="limit"/> rows.</summary>
    public void Scan(KeyRow from, int limit, List<KeyRow> found)
    {
        for (var (index, offset) = Seek(from); index < _pages.Count && found.Count < limit; (index, offset) = (index + 1, 0))
        {
            ReadOnlySpan<byte> rest = _pages[index].AsSpan(offset);
            for (; !rest.IsEmpty && found.Count < limit; rest = KeyPart.AfterFirst(rest))
                found.Add(new KeyRow(KeyPart.First(rest).ToArray()));
        }
    }

    private static int CompareFirst(ReadOnlySpan<byte> rows, KeyRow position) =>
        rows.Slice(KeyPart.BytesPerRow, KeyRow.PositionBytes).SequenceCompareTo(position.Position);

    private void Append(KeyRow row)
    {
        var size = KeyPart.SizeOf(row);
        if (size > PageBytes)
        {
            // The buffer would retain a large row after its removal.
            ListAppended();
            _pages.Add(new byte[size]);
            KeyPart.Write(row, _pages[^1]);
            return;
        }

        if (size > _capacity - _written)
        {
            // The first buffers are small, because most slices of a quiet shard have few keys.
            _capacity = Math.Max(size, (int)Math.Min(PageBytes, 4L * size * Pages.Count));
            _buffer = new byte[_capacity];
            _listed = 0;
            _written = 0;
        }

        _written += KeyPart.Write(row, _buffer.AsSpan(_written));
    }

    /// <summary>Adds the appended rows to the pages. They extend the last page, unless it was copied or removed.</summary>
    private void ListAppended()
    {
        if (_listed == _written)
            return;
        if (_pages is [.., var last] && last.Array == _buffer && last.Offset + last.Count == _listed)
            _pages[^1] = new(_buffer, last.Offset, _written - last.Offset);
        else
            _pages.Add(new(_buffer, _listed, _written - _listed));
        _listed = _written;
    }

    private void Insert(KeyRow row)
    {
        var (index, offset) = Seek(row);
        byte[] page = [.. _pages[index].AsSpan(0, offset), .. KeyPart.Of([row]).Bytes.Span, .. _pages[index].AsSpan(offset)];
        ReadOnlySpan<byte> rest = page;
        while (rest.Length > PageBytes && KeyPart.AfterFirst(rest) is { IsEmpty: false } upper)
        {
            while (rest.Length - KeyPart.AfterFirst(upper).Length <= PageBytes / 2)
                upper = KeyPart.AfterFirst(upper);
            _pages.Insert(index++, rest[..^upper.Length].ToArray());
            rest = upper;
        }

        _pages[index] = rest.Length == page.Length ? page : rest.ToArray();
    }

    /// <summary>Returns the page and offset at which the row with a position is or belongs. There must be a page.</summary>
    private (int Index, int Offset) Seek(KeyRow position)
    {
        ListAppended();
        var (low, high) = (0, _pages.Count - 1);
        while (low < high)
        {
            var middle = (low + high + 1) / 2;
            (low, high) = CompareFirst(_pages[middle], position) <= 0 ? (middle, high) : (low, middle - 1);
        }

        ReadOnlySpan<byte> rest = _pages[low];
        while (!rest.IsEmpty && CompareFirst(rest, position) < 0)
            rest = KeyPart.AfterFirst(rest);
        return (low, _pages[low].Count - rest.Length);
    }
}
