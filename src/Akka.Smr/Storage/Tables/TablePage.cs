namespace Akka.Smr.Storage.Tables;

/// <summary>
/// The progress of a copy. Invariant: for each key below <see cref="Cursor"/>, the copy has the right row unless the key was changed after
/// <see cref="Since"/>.
/// </summary>
/// <param name="Since">A log index; -1 before the first page.</param>
/// <param name="Seen">The newest checkpoint from which the copy has data. An older one cannot continue it.</param>
/// <param name="Cursor">The next key to read; null once all rows have been read.</param>
internal sealed record CopyPosition(long Since, long Seen, byte[]? Cursor)
{
    public static CopyPosition Start { get; } = new(-1, -1, []);

    /// <summary>The key of a change list's page that is partly read, or empty. It is valid only for the same source.</summary>
    public byte[] ListPage { get; init; } = [];

    /// <summary>The next item of that page.</summary>
    public int ListItem { get; init; }

    public bool Covers(byte[] key) => Cursor is null || KeyRange.Compare(key, Cursor) < 0;

    public CopyPosition ForAnotherSource() => this with { ListPage = [], ListItem = 0 };

    public byte[] Encode() => TableBytes.Encode(Write);

    public static CopyPosition Decode(ReadOnlyMemory<byte> bytes) => TableBytes.Decode(bytes, Read);

    public void Write(BinaryWriter to)
    {
        to.Write(Since);
        to.Write(Seen);
        to.Write(Cursor is not null);
        to.WriteBlock(Cursor);
        to.WriteBlock(ListPage);
        to.Write(ListItem);
    }

    public static CopyPosition Read(BinaryReader from)
    {
        var (since, seen, hasCursor, cursor) = (from.ReadInt64(), from.ReadInt64(), from.ReadBoolean(), from.ReadBlock());
        return new CopyPosition(since, seen, hasCursor ? cursor : null) { ListPage = from.ReadBlock(), ListItem = from.ReadInt32() };
    }
}

/// <summary>The answer of a source to a request for a page.</summary>
internal enum PageStatus : byte
{
    /// <summary>The page continues the copy.</summary>
    Partial = 0,

    /// <summary>With this page, the copy equals the source's checkpoint.</summary>
    Complete = 1,

    /// <summary>The source has no checkpoint that is recent enough.</summary>
    Behind = 2,

    /// <summary>The source no longer lists the changes that the copy lacks.</summary>
    Expired = 3,
}

/// <summary>One change to a copy: a removed range if <paramref name="To"/> is set, and otherwise a row or its removal.</summary>
internal readonly record struct TableChange(TableRow Row, byte[]? To = null)
{
    public KeyRange? Range => To is null ? null : new KeyRange(Row.Key, To);

    public static TableChange Of(KeyRange range) => new(TableRow.Removal(range.From), range.To);

    public void Write(BinaryWriter to)
    {
        to.Write(To is not null);
        to.WriteBlock(Row.Key);
        to.WriteBlock(To ?? Row.Stored);
    }

    public static TableChange Read(BinaryReader from) =>
        from.ReadBoolean() ? Of(new KeyRange(from.ReadBlock(), from.ReadBlock())) : new(new TableRow(from.ReadBlock(), from.ReadBlock()));
}

/// <summary>The unit in which tables are copied between members, and into a backup.</summary>
/// <param name="Status">The kind of answer.</param>
/// <param name="Next">The position of the copy after this page.</param>
/// <param name="Changes">The changes, in the order in which they apply.</param>
internal sealed record TablePage(PageStatus Status, CopyPosition Next, IReadOnlyList<TableChange> Changes)
{
    private const byte Format = 1;

    /// <summary>The checkpoint, in the page that completes a copy.</summary>
    public TableSummary? Summary { get; init; }

    /// <summary>The root of that checkpoint.</summary>
    public byte[] Root { get; init; } = [];

    public static TablePage Refusal(PageStatus status) => new(status, CopyPosition.Start, []);

    public byte[] Encode() => TableBytes.Encode(Write);

    public void Write(BinaryWriter to)
    {
        to.Write(Format);
        to.Write((byte)Status);
        Next.Write(to);
        to.Write(Changes.Count);
        foreach (var change in Changes)
            change.Write(to);
        to.WriteBlock(Summary?.Encode());
        to.WriteBlock(Root);
    }

    /// <summary>Decodes a page and verifies its rows. Throws <see cref="InvalidDataException"/> for invalid input.</summary>
    public static TablePage Decode(ReadOnlyMemory<byte> bytes) => TableBytes.Decode(bytes, static from =>
    {
        if (from.ReadByte() != Format || (PageStatus)from.ReadByte() is not (<= PageStatus.Expired and var status))
            throw new InvalidDataException("A page of tables has an unknown format. A newer version of Akka.Smr may have written it.");
        var (next, changes) = (CopyPosition.Read(from), new List<TableChange>());
        for (var count = from.ReadInt32(); count > 0; count--)
        {
            changes.Add(TableChange.Read(from));
            if (changes[^1].Row is { IsRemoval: false } row)
                TableRow.Verify(KeySpace.Rows, row.Key, row.Stored);
        }

        var summary = from.ReadBlock();
        return new TablePage(status, next, changes)
        {
            Summary = status == PageStatus.Complete ? TableSummary.Decode(summary) : null,
            Root = from.ReadBlock(),
        };
    });
}

/// <summary>The encoding of pages and change lists: little-endian numbers, and blocks that follow their length as a varint.</summary>
internal static class TableBytes
{
    public static byte[] Encode(Action<BinaryWriter> write)
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        write(writer);
        return bytes.ToArray();
    }

    public static T Decode<T>(ReadOnlyMemory<byte> bytes, Func<BinaryReader, T> read)
    {
        System.Runtime.InteropServices.MemoryMarshal.TryGetArray(bytes, out var array);
        using var reader = new BinaryReader(new MemoryStream(array.Array ?? [], array.Offset, array.Count, writable: false));
        try
        {
            return read(reader);
        }
        catch (Exception malformed) when (malformed is EndOfStreamException or FormatException)
        {
            throw new InvalidDataException("A page of tables is truncated or malformed.", malformed);
        }
    }

    public static void WriteBlock(this BinaryWriter to, ReadOnlySpan<byte> bytes)
    {
        to.Write7BitEncodedInt(bytes.Length);
        to.Write(bytes);
    }

    public static byte[] ReadBlock(this BinaryReader from) =>
        from.Read7BitEncodedInt() is >= 0 and var length && length <= from.BaseStream.Length - from.BaseStream.Position
            ? from.ReadBytes(length)
            : throw new EndOfStreamException();
}
