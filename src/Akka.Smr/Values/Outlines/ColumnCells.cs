using Akka.Smr.Values.Hashes;
using Akka.Smr.Values.Types;

namespace Akka.Smr.Values.Outlines;

/// <summary>Facts that hold for at least one value of a <see cref="Column"/>. The numbers are stored in the log.</summary>
[Flags]
internal enum ColumnMarks
{
    None = 0,

    /// <summary>The value is not null, zero or empty.</summary>
    NonZero = 1,

    /// <summary>The member would have another value if the stored data lacked it.</summary>
    Filled = 2,

    /// <summary>A correct replica may know the value by another name.</summary>
    Renamable = 4,

    /// <summary>The member is not known to be <see cref="Filled"/>, but its value is not its default either.</summary>
    Doubtful = 8,
}

/// <summary>
/// The hashes that a walk contributes to columns, in the order of the walk. The hash of a column is the sum of its cells, so the cells of a
/// part can be merged and cached.
/// </summary>
internal sealed class ColumnCells
{
    private const int InitialCells = 32;
    private const int MaxUnmergedCells = 256;

    private Cell[] _cells = new Cell[InitialCells];

    public int Count { get; set; }

    public void Clear() => Count = 0;

    /// <summary>Adds one value. A zero changes the hash only if it is an item.</summary>
    public void Add(Column column, ulong value, ColumnMarks marks = ColumnMarks.None) =>
        Add(new Cell(column, column.Name == Column.ItemsName ? ItemsHash.OfItem(value) : Fingerprint.Mix(value), marks));

    public void Add(in Cell cell)
    {
        if (Count == _cells.Length)
            Array.Resize(ref _cells, 2 * Count);
        _cells[Count++] = cell;
    }

    public void Add(Cell[] cells)
    {
        foreach (var cell in cells)
            Add(cell);
    }

    /// <summary>Records whether a nullable member is null. It is marked renamable if its type's default does not hash to zero.</summary>
    public void AddNull(Column nulls, bool isNull, bool isCompared) => Add(
        nulls,
        isNull && isCompared ? 1UL : 0,
        (isNull ? ColumnMarks.NonZero : ColumnMarks.None)
        | (nulls.Parent!.Declared.Kind == TypeKind.Scalar ? ColumnMarks.None : ColumnMarks.Renamable));

    public void MarkLast(ColumnMarks marks) => _cells[Count - 1].Marks |= marks;

    /// <summary>Makes the cells from an index onwards depend on their position.</summary>
    public void Multiply(int start, ulong factor)
    {
        foreach (ref var cell in _cells.AsSpan(start..Count))
            (cell.Hash, cell.Unkeyed) = (cell.Hash * (factor | 1), cell.Unkeyed * (uint)(factor | 1));
    }

    /// <summary>Makes the cells from an index onwards depend on their key.</summary>
    public void MultiplyByKey(int start, ulong factor)
    {
        foreach (ref var cell in _cells.AsSpan(start..Count))
            cell.Hash *= factor | 1;
    }

    /// <summary>Ends a collection, so that its items cannot be exchanged with those of another one.</summary>
    public void Seal(int start)
    {
        foreach (ref var cell in Merge(start))
            (cell.Hash, cell.Unkeyed) = (Fingerprint.Mix(cell.Hash), Fingerprint.Fold(cell.Unkeyed));
    }

    /// <summary>Bounds the memory that a large collection takes.</summary>
    public void MergeIfMany(int start)
    {
        if (Count - start > MaxUnmergedCells)
            Merge(start);
    }

    /// <summary>Leaves one cell for each column from an index onwards, and returns those cells.</summary>
    public Span<Cell> Merge(int start)
    {
        var end = start;
        for (var i = start; i < Count; i++)
        {
            var (column, hash, marks) = _cells[i];
            if (column.Slot >= start && column.Slot < end && _cells[column.Slot].Column == column)
            {
                _cells[column.Slot].Hash += hash;
                _cells[column.Slot].Unkeyed += _cells[i].Unkeyed;
                _cells[column.Slot].Marks |= marks;
            }
            else if ((column.Slot = end++) != i)
            {
                _cells[column.Slot] = _cells[i];
            }
        }

        return _cells.AsSpan(start..(Count = end));
    }

    /// <summary>The contribution of some values to their column.</summary>
    internal record struct Cell(Column Column, ulong Hash, ColumnMarks Marks)
    {
        /// <summary>A hash that does not depend on the keys of the enclosing dictionaries.</summary>
        public uint Unkeyed { get; set; } = (uint)Hash;
    }
}
