using System.Buffers.Binary;

namespace Akka.Smr.Storage.Tables;

/// <summary>A page of the list of one checkpoint. Its key is the checkpoint's index and the page's number, both big-endian.</summary>
/// <param name="After">The index of the previous checkpoint.</param>
/// <param name="IsLast">True for the last page of the list.</param>
/// <param name="Items">Removed ranges, and changed keys without their rows. A list has its ranges first.</param>
internal sealed record ChangeListPage(long After, bool IsLast, IReadOnlyList<TableChange> Items)
{
    public static byte[] KeyOf(long index, int page)
    {
        var key = new byte[sizeof(long) + sizeof(int)];
        BinaryPrimitives.WriteInt64BigEndian(key, index);
        BinaryPrimitives.WriteInt32BigEndian(key.AsSpan(sizeof(long)), page);
        return key;
    }

    public static long IndexOf(byte[] key) => BinaryPrimitives.ReadInt64BigEndian(key);

    public byte[] Encode() => TableBytes.Encode(to =>
    {
        to.Write(After);
        to.Write(IsLast);
        foreach (var item in Items)
            item.Write(to);
    });

    public static ChangeListPage Decode(ReadOnlyMemory<byte> bytes) => TableBytes.Decode(bytes, static from =>
    {
        var (after, isLast, items) = (from.ReadInt64(), from.ReadBoolean(), new List<TableChange>());
        while (from.BaseStream.Position < from.BaseStream.Length)
            items.Add(TableChange.Read(from));
        return new ChangeListPage(after, isLast, items);
    });
}

/// <summary>Writes the list of one checkpoint, and removes the oldest lists.</summary>
internal sealed class ChangeListWriter(ITableWriter file, long after, long index)
{
    private const int PageBytes = 15 << 10;
    private const int ItemBytes = 3;

    private readonly List<TableChange> _items = [];
    private int _bytes;
    private int _page;

    public void Add(in TableChange change)
    {
        if (_bytes >= PageBytes)
            Flush(isLast: false);
        _items.Add(change with { Row = TableRow.Removal(change.Row.Key) });
        _bytes += ItemBytes + change.Row.Key.Length + (change.To?.Length ?? 0);
    }

    /// <summary>Ends the list, keeps the newest lists, and returns the index after which all changes are listed.</summary>
    public long Finish(int kept)
    {
        Flush(isLast: true);
        var listedAfter = after;
        for (; kept > 1 && file.Find(KeySpace.Changes, ChangeListPage.KeyOf(listedAfter, 0)) is { } earlier; kept--)
            listedAfter = BinaryPrimitives.ReadInt64LittleEndian(earlier.Value.Span);
        file.Remove(KeySpace.Changes, new KeyRange([], ChangeListPage.KeyOf(listedAfter + 1, 0)));
        return listedAfter;
    }

    private void Flush(bool isLast)
    {
        file.Put(KeySpace.Changes, ChangeListPage.KeyOf(index, _page++), new ChangeListPage(after, isLast, _items).Encode());
        _items.Clear();
        _bytes = 0;
    }
}
