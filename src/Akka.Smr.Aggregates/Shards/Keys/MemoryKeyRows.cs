using System.Runtime.InteropServices;
using Akka.Smr.Aggregates.Protocol.Keys;

namespace Akka.Smr.Aggregates.Shards.Keys;

/// <summary>The keys of a shard that keeps its aggregates in memory.</summary>
internal sealed class MemoryKeyRows : IKeyRows
{
    private readonly Dictionary<int, SliceRows> _slices = [];

    public int Count => _slices.Values.Sum(static slice => slice.ById.Count);

    public long Bytes => _slices.Values.Sum(static slice => slice.Bytes);

    public KeyRow? Find(int slice, UInt128 id) =>
        _slices.TryGetValue(slice, out var rows) && rows.ById.TryGetValue(id, out var row) ? row : null;

    public void Put(KeyRow row, bool isNew)
    {
        var rows = CollectionsMarshal.GetValueRefOrAddDefault(_slices, row.Slice, out _) ??= new SliceRows();
        ref var stored = ref CollectionsMarshal.GetValueRefOrAddDefault(rows.ById, row.Id, out var exists);
        if (exists)
            rows.Ordered.Remove(new(stored));
        rows.Bytes += row.Bytes.Length - (exists ? stored.Bytes.Length : 0);
        rows.Ordered.Add(new(stored = row));
    }

    public void Remove(KeyRow row)
    {
        var rows = _slices[row.Slice];
        rows.ById.Remove(row.Id);
        rows.Ordered.Remove(new(row));
        rows.Bytes -= row.Bytes.Length;
        if (rows.ById.Count == 0)
            Drop(row.Slice);
    }

    public List<KeyRow> Scan(KeyRow from, int limit)
    {
        List<KeyRow> found = [];
        if (!_slices.TryGetValue(from.Slice, out var rows))
            return found;

        // Asking a view for its count would walk all of it.
        foreach (var ordered in rows.Ordered.GetViewBetween(new(from), OrderedRow.End))
        {
            found.Add(ordered.Row);
            if (found.Count == limit)
                break;
        }

        return found;
    }

    public void Drop(int slice) => _slices.Remove(slice);

    /// <summary>Copies the references to all rows, in no particular order.</summary>
    public KeyRow[] View()
    {
        var (view, next) = (new KeyRow[Count], 0);
        foreach (var slice in _slices.Values)
        {
            slice.ById.Values.CopyTo(view, next);
            next += slice.ById.Count;
        }

        return view;
    }

    /// <summary>A row with a copy of its kind and the start of its expiry. Most comparisons then need not load the row.</summary>
    private readonly record struct OrderedRow(ulong Prefix, KeyRow Row) : IComparable<OrderedRow>
    {
        public OrderedRow(KeyRow row)
            : this(((ulong)row.Kind << 56) | ((ulong)row.ExpiresAt >> 8), row)
        {
        }

        public static OrderedRow End { get; } = new(ulong.MaxValue, KeyRow.StartOf(0));

        public int CompareTo(OrderedRow other) => Prefix != other.Prefix ? Prefix.CompareTo(other.Prefix) : Row.CompareTo(other.Row);
    }

    private sealed class SliceRows
    {
        public Dictionary<UInt128, KeyRow> ById { get; } = [];

        public SortedSet<OrderedRow> Ordered { get; } = [];

        public long Bytes { get; set; }
    }
}
