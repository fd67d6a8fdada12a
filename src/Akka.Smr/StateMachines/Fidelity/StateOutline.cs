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
/// A compound value of a dictionary, and each column inside it, has 16 more bits: a hash that does not depend on keys.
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

    private static readonly uint ValueName = Column.NameOf("Value");

    private readonly ushort? _unkeyed;

    private StateOutline(ref ReadOnlySpan<byte> rest, StateOutline? parent, int depth, out bool hasSibling)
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
        if (parent is not null && (parent._unkeyed is not null || IsCompoundValue(parent.Kind, Name, Kind)))
        {
            _unkeyed = BinaryPrimitives.TryReadUInt16LittleEndian(rest, out var unkeyed)
                ? unkeyed
                : throw ProtoReader.Malformed("the outline of a state is incomplete");
            rest = rest[sizeof(ushort)..];
        }

        for (var hasNext = (links & HasChildren) != 0; hasNext;)
        {
            var child = new StateOutline(ref rest, this, depth + 1, out hasNext);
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

    public static StateOutline Decode(ReadOnlySpan<byte> bytes) => new(ref bytes, parent: null, depth: 0, out _);

    /// <summary>True for a dictionary's value that may have columns inside it. The hash of the entry suffices for any other.</summary>
    public static bool IsCompoundValue(ColumnKind parent, uint name, ColumnKind kind) =>
        parent == ColumnKind.Pair && name == ValueName && kind <= ColumnKind.Enum;

    /// <summary>Returns a dictionary's value with hashes that do not depend on keys. They are zero unless it is compound.</summary>
    public StateOutline WithoutKeys() => new(this);

    /// <summary>Encodes the columns that have cells, and their retired members.</summary>
    /// <param name="root">The column of the state.</param>
    /// <param name="method">Takes the place of the root's name. Only outlines with the same method are comparable.</param>
    /// <param name="cells">The cells of the whole state.</param>
    public static byte[] Encode(Column root, uint method, ColumnCells cells)
    {
        var merged = cells.Merge(start: 0);
        var bytes = new byte[SizeOf(root, merged)];
        Write(root, method, merged, bytes, offset: 0);
        return bytes;
    }

    private static bool HasCell(Column column, Span<ColumnCells.Cell> cells) =>
        column.Slot < cells.Length && cells[column.Slot].Column == column;

    private static bool IsWritten(Column column, Span<ColumnCells.Cell> cells) =>
        column.Kind is ColumnKind.Retired or ColumnKind.DeclaredType || HasCell(column, cells);

    private static int OwnSizeOf(Column column) => column.HasUnkeyedHash ? ColumnBytes + sizeof(ushort) : ColumnBytes;

    private static int SizeOf(Column column, Span<ColumnCells.Cell> cells)
    {
        var size = OwnSizeOf(column);
        foreach (var child in column.Children)
            size += IsWritten(child, cells) ? SizeOf(child, cells) : 0;
        return size;
    }

    private static int Write(Column column, uint name, Span<ColumnCells.Cell> cells, Span<byte> bytes, int offset)
    {
        var cell = HasCell(column, cells) ? cells[column.Slot] : default;
        var hash = column.Outer is not null ? (ushort)column.LevelsToOuter : (ushort)Fingerprint.Fold(cell.Hash);
        BinaryPrimitives.WriteUInt16LittleEndian(bytes[offset..], hash);
        BinaryPrimitives.WriteUInt32LittleEndian(
            bytes[(offset + sizeof(ushort))..], name | ((uint)column.Kind << NameBits) | ((uint)cell.Marks << (NameBits + KindBits)));
        if (column.HasUnkeyedHash)
            BinaryPrimitives.WriteUInt16LittleEndian(bytes[(offset + ColumnBytes)..], (ushort)Fingerprint.Fold(cell.Unkeyed));
        var (previous, end) = (offset, offset + OwnSizeOf(column));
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
