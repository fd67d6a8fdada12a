using System.Buffers.Binary;
using Akka.Smr.Values.Hashes;

namespace Akka.Smr.Values.Outlines;

/// <summary>
/// The logged form of a <see cref="Column"/> and its descendants. With it, a replica whose state has other types compares exactly the
/// members that both declare alike. One hash for the whole state could not be reproduced without the values of a dropped member.
/// </summary>
/// <remarks>
/// Columns are in preorder, at 48 little-endian bits each. From the lowest: the hash (16), the name (22), the kind (5), the marks (3),
/// whether it has children, and whether a sibling follows. The hash of a recursion is the number of levels up to its outer column.
/// A compound value of a dictionary, and each column inside it, has 16 more bits: a hash that does not depend on keys.
/// <para>The doubts are a separate bitmap of at least one byte, because the marks have no spare bit. The bit of a
/// <see cref="ColumnMarks.Doubtful"/> column is set. Its number is the column's offset divided by six.</para>
/// </remarks>
internal sealed class StateOutline
{
    public const int NameBits = 22;
    public const int KindBits = 5;
    public const int MarksShift = NameBits + KindBits;
    public const int ColumnBytes = 6;
    public const ColumnMarks StoredMarks = ColumnMarks.NonZero | ColumnMarks.Filled | ColumnMarks.Renamable;

    // The links are in a column's last byte.
    public const byte HasChildren = 0x40;
    public const byte HasSibling = 0x80;

    private static readonly uint ValueName = Column.NameOf("Value");
    private static readonly byte[] NoDoubts = [0];

    private readonly ushort? _unkeyed;

    private StateOutline(ref OutlineReader reader, in OutlineReader.Entry parent, out bool hasSibling)
    {
        var entry = reader.Read(parent);
        (Hash, Name, Kind, Marks) = (entry.Hash, entry.Name, entry.Kind, entry.Marks);
        (_unkeyed, hasSibling) = (entry.Unkeyed, entry.HasSibling);
        for (var hasNext = entry.HasChildren; hasNext;)
        {
            var child = new StateOutline(ref reader, entry, out hasNext);
            if (child.Kind == ColumnKind.Nulls)
                Nulls = child;
            else if (child.Kind == ColumnKind.DeclaredType)
                DeclaredType = child.Name;
            else
                Children.Add(child);
        }
    }

    private StateOutline(StateOutline keyed)
    {
        (Name, Kind, Marks, DeclaredType, _unkeyed) = (keyed.Name, keyed.Kind, keyed.Marks, keyed.DeclaredType, keyed._unkeyed);
        (Hash, IgnoresKeys) = (Kind == ColumnKind.Recursion ? keyed.Hash : _unkeyed.GetValueOrDefault(), true);
        (Children, Nulls) = (keyed.Children.ConvertAll(static child => child.WithoutKeys()), keyed.Nulls?.WithoutKeys());
    }

    public ushort Hash { get; }

    /// <summary>True for a result of <see cref="WithoutKeys"/>.</summary>
    public bool IgnoresKeys { get; }

    public uint Name { get; }

    public ColumnKind Kind { get; }

    public ColumnMarks Marks { get; }

    public List<StateOutline> Children { get; } = [];

    /// <inheritdoc cref="ColumnKind.Nulls" />
    public StateOutline? Nulls { get; }

    /// <inheritdoc cref="ColumnKind.DeclaredType" />
    public uint? DeclaredType { get; }

    public static StateOutline Decode(ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> doubts = default)
    {
        var reader = new OutlineReader(bytes, doubts);
        return new StateOutline(ref reader, parent: default, out _);
    }

    /// <summary>True if the doubts list the column at an offset.</summary>
    public static bool IsDoubtful(ReadOnlySpan<byte> doubts, int offset) =>
        DoubtOf(offset) is var (index, bit) && index < doubts.Length && (doubts[index] & bit) != 0;

    /// <summary>Makes the column at an offset neither filled nor doubtful.</summary>
    public static void Unmark(Span<byte> outline, Span<byte> doubts, int offset)
    {
        var header = outline[(offset + sizeof(ushort))..];
        BinaryPrimitives.WriteUInt32LittleEndian(
            header, BinaryPrimitives.ReadUInt32LittleEndian(header) & ~((uint)ColumnMarks.Filled << MarksShift));
        var (index, bit) = DoubtOf(offset);
        if (index < doubts.Length)
            doubts[index] &= (byte)~bit;
    }

    /// <summary>True for a dictionary's value that may have columns inside it. The hash of the entry suffices for any other.</summary>
    public static bool IsCompoundValue(ColumnKind parent, uint name, ColumnKind kind) =>
        parent == ColumnKind.Pair && name == ValueName && kind <= ColumnKind.Enum;

    /// <summary>Returns a dictionary's value with hashes that do not depend on keys. They are zero unless it is compound.</summary>
    public StateOutline WithoutKeys() => new(this);

    /// <summary>Encodes the columns that have cells, and their retired members.</summary>
    /// <param name="root">The column of the state.</param>
    /// <param name="method">Takes the place of the root's name. Only outlines with the same method are comparable.</param>
    /// <param name="cells">The cells of the whole state.</param>
    public static (byte[] Outline, byte[] Doubts) Encode(Column root, uint method, ColumnCells cells)
    {
        var merged = cells.Merge(start: 0);
        var bytes = new byte[SizeOf(root, merged)];
        byte[]? doubts = null;
        Write(root, method, merged, bytes, offset: 0, ref doubts);
        return (bytes, doubts ?? NoDoubts);
    }

    private static (int Index, byte Bit) DoubtOf(int offset) => (offset / ColumnBytes / 8, (byte)(1 << (offset / ColumnBytes % 8)));

    private static bool HasCell(Column column, ReadOnlySpan<ColumnCells.Cell> cells) =>
        column.Slot < cells.Length && cells[column.Slot].Column == column;

    private static bool IsWritten(Column column, ReadOnlySpan<ColumnCells.Cell> cells) =>
        column.Kind is ColumnKind.Retired or ColumnKind.DeclaredType || HasCell(column, cells);

    private static int OwnSizeOf(Column column) => column.HasUnkeyedHash ? ColumnBytes + sizeof(ushort) : ColumnBytes;

    private static int SizeOf(Column column, ReadOnlySpan<ColumnCells.Cell> cells)
    {
        var size = OwnSizeOf(column);
        foreach (var child in column.Children)
            size += IsWritten(child, cells) ? SizeOf(child, cells) : 0;
        return size;
    }

    private static int Write(
        Column column, uint name, ReadOnlySpan<ColumnCells.Cell> cells, Span<byte> bytes, int offset, ref byte[]? doubts)
    {
        var cell = HasCell(column, cells) ? cells[column.Slot] : default;
        var hash = column.Outer is not null ? (ushort)column.LevelsToOuter : (ushort)Fingerprint.Fold(cell.Hash);
        BinaryPrimitives.WriteUInt16LittleEndian(bytes[offset..], hash);
        BinaryPrimitives.WriteUInt32LittleEndian(
            bytes[(offset + sizeof(ushort))..], name | ((uint)column.Kind << NameBits) | ((uint)(cell.Marks & StoredMarks) << MarksShift));
        if ((cell.Marks & ColumnMarks.Doubtful) != 0)
        {
            var (index, bit) = DoubtOf(offset);
            doubts ??= new byte[DoubtOf(bytes.Length - 1).Index + 1];
            doubts[index] |= bit;
        }

        if (column.HasUnkeyedHash)
            BinaryPrimitives.WriteUInt16LittleEndian(bytes[(offset + ColumnBytes)..], (ushort)Fingerprint.Fold(cell.Unkeyed));
        var (previous, end) = (offset, offset + OwnSizeOf(column));
        foreach (var child in column.Children)
        {
            if (!IsWritten(child, cells))
                continue;
            bytes[previous + ColumnBytes - 1] |= previous == offset ? HasChildren : HasSibling;
            (previous, end) = (end, Write(child, child.Name, cells, bytes, end, ref doubts));
        }

        return end;
    }
}
