using System.Buffers.Binary;
using Akka.Smr.Protocol.Serialization;

namespace Akka.Smr.StateMachines.Fidelity;

/// <summary>
/// The logged form of a <see cref="Column"/> and its descendants. With it, a replica whose state has other types compares exactly the
/// members that both declare alike. One hash for the whole state could not be reproduced without the values of a dropped member.
/// </summary>
/// <remarks>
/// Columns are in preorder, at 48 little-endian bits each. From the lowest: the hash (16), the name (22), the kind (5), the marks (3),
/// whether it has children, and whether a sibling follows. The hash of a recursion is the number of levels up to its outer column.
/// </remarks>
internal sealed class StateOutline
{
    public const int NameBits = 22;

    private const int ColumnBytes = 6;
    private const int KindBits = 5;
    private const int MarkBits = 3;
    private const byte HasChildren = 0x40;
    private const byte HasSibling = 0x80;

    // Each level of a state may have a subtype, and the last one a detail.
    private const int MaxDepth = (2 * HashCache.MaxDepth) + 2;

    private StateOutline(ref ReadOnlySpan<byte> rest, int depth, out bool hasSibling)
    {
        if (rest.Length < ColumnBytes || depth > MaxDepth)
            throw ProtoReader.Malformed("the outline of a state is incomplete or too deep");
        var (header, links) = (BinaryPrimitives.ReadUInt32LittleEndian(rest[sizeof(ushort)..]), rest[ColumnBytes - 1]);
        Hash = BinaryPrimitives.ReadUInt16LittleEndian(rest);
        Name = header & ((1 << NameBits) - 1);
        Kind = (ColumnKind)((header >> NameBits) & ((1 << KindBits) - 1));
        Marks = (ColumnMarks)((header >> (NameBits + KindBits)) & ((1 << MarkBits) - 1));
        hasSibling = (links & HasSibling) != 0;
        rest = rest[ColumnBytes..];
        for (var hasNext = (links & HasChildren) != 0; hasNext;)
        {
            var child = new StateOutline(ref rest, depth + 1, out hasNext);
            if (child.Kind == ColumnKind.Nulls)
                Nulls = child;
            else if (child.Kind == ColumnKind.DeclaredType)
                DeclaredType = child.Name;
            else
                Children.Add(child);
        }
    }

    public ushort Hash { get; }

    public uint Name { get; }

    public ColumnKind Kind { get; }

    public ColumnMarks Marks { get; }

    public List<StateOutline> Children { get; } = [];

    /// <inheritdoc cref="ColumnKind.Nulls" />
    public StateOutline? Nulls { get; }

    /// <inheritdoc cref="ColumnKind.DeclaredType" />
    public uint? DeclaredType { get; }

    public static StateOutline Decode(ReadOnlySpan<byte> bytes) => new(ref bytes, depth: 0, out _);

    /// <summary>Encodes the columns that have cells, and their retired members.</summary>
    /// <param name="root">The column of the state.</param>
    /// <param name="method">Takes the place of the root's name. Only outlines with the same method are comparable.</param>
    /// <param name="cells">The cells of the whole state.</param>
    public static byte[] Encode(Column root, uint method, ColumnCells cells)
    {
        var merged = cells.Merge(start: 0);
        var bytes = new byte[Count(root, merged) * ColumnBytes];
        Write(root, method, merged, bytes, offset: 0);
        return bytes;
    }

    private static bool HasCell(Column column, Span<ColumnCells.Cell> cells) =>
        column.Slot < cells.Length && cells[column.Slot].Column == column;

    private static bool IsWritten(Column column, Span<ColumnCells.Cell> cells) =>
        column.Kind is ColumnKind.Retired or ColumnKind.DeclaredType || HasCell(column, cells);

    private static int Count(Column column, Span<ColumnCells.Cell> cells)
    {
        var count = 1;
        foreach (var child in column.Children)
            count += IsWritten(child, cells) ? Count(child, cells) : 0;
        return count;
    }

    private static int Write(Column column, uint name, Span<ColumnCells.Cell> cells, Span<byte> bytes, int offset)
    {
        var cell = HasCell(column, cells) ? cells[column.Slot] : default;
        var hash = column.Outer is not null ? (ushort)column.LevelsToOuter : (ushort)Fingerprint.Fold(cell.Hash);
        BinaryPrimitives.WriteUInt16LittleEndian(bytes[offset..], hash);
        BinaryPrimitives.WriteUInt32LittleEndian(
            bytes[(offset + sizeof(ushort))..], name | ((uint)column.Kind << NameBits) | ((uint)cell.Marks << (NameBits + KindBits)));
        var (previous, end) = (offset, offset + ColumnBytes);
        foreach (var child in column.Children)
        {
            if (!IsWritten(child, cells))
                continue;
            bytes[previous + ColumnBytes - 1] |= previous == offset ? HasChildren : HasSibling;
            (previous, end) = (end, Write(child, child.Name, cells, bytes, end));
        }

        return end;
    }
}
