using System.Buffers.Binary;
using Akka.Smr.Runtime.Protobuf;
using Akka.Smr.Values.Hashes;

namespace Akka.Smr.Values.Outlines;

/// <summary>Reads the columns of a <see cref="StateOutline"/> in preorder, without allocating.</summary>
internal ref struct OutlineReader(ReadOnlySpan<byte> outline, ReadOnlySpan<byte> doubts)
{
    // Each level of a state may have a subtype, and the last one a detail.
    private const int MaxDepth = (2 * HashCache.MaxDepth) + 2;

    private readonly ReadOnlySpan<byte> _outline = outline;
    private readonly ReadOnlySpan<byte> _doubts = doubts;
    private int _offset;

    /// <summary>Reads the next column. The parent of the root is the default entry.</summary>
    public Entry Read(in Entry parent)
    {
        var rest = _outline[_offset..];
        if (rest.Length < StateOutline.ColumnBytes || parent.Levels > MaxDepth)
            throw ProtoReader.Malformed("the outline of a state is incomplete or too deep");
        var entry = new Entry(
            _offset, parent.Levels + 1, BinaryPrimitives.ReadUInt16LittleEndian(rest),
            BinaryPrimitives.ReadUInt32LittleEndian(rest[sizeof(ushort)..]), StateOutline.IsDoubtful(_doubts, _offset));
        _offset += StateOutline.ColumnBytes;
        if (parent.Unkeyed is null && !StateOutline.IsCompoundValue(parent.Kind, entry.Name, entry.Kind))
            return entry;
        _offset += sizeof(ushort);
        return BinaryPrimitives.TryReadUInt16LittleEndian(rest[StateOutline.ColumnBytes..], out var unkeyed)
            ? entry with { Unkeyed = unkeyed }
            : throw ProtoReader.Malformed("the outline of a state is incomplete");
    }

    /// <summary>One column.</summary>
    /// <param name="Offset">Its position in the outline.</param>
    /// <param name="Levels">The number of columns from the root down to it.</param>
    /// <param name="Hash">The hash of its values.</param>
    /// <param name="Header">The 32 bits that follow the hash.</param>
    /// <param name="IsDoubtful">True if the doubts list it.</param>
    internal readonly record struct Entry(int Offset, int Levels, ushort Hash, uint Header, bool IsDoubtful)
    {
        /// <summary>The hash that does not depend on keys, if the column has one.</summary>
        public ushort? Unkeyed { get; init; }

        public uint Name => Header & ((1 << StateOutline.NameBits) - 1);

        public ColumnKind Kind => (ColumnKind)((Header >> StateOutline.NameBits) & ((1 << StateOutline.KindBits) - 1));

        public ColumnMarks Marks => ((ColumnMarks)(Header >> StateOutline.MarksShift) & StateOutline.StoredMarks)
            | (IsDoubtful ? ColumnMarks.Doubtful : ColumnMarks.None);

        public bool HasChildren => ((Header >> 24) & StateOutline.HasChildren) != 0;

        public bool HasSibling => ((Header >> 24) & StateOutline.HasSibling) != 0;
    }
}
