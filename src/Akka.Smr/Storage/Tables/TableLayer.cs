using System.Runtime.InteropServices;
using Akka.Smr.Runtime;

namespace Akka.Smr.Storage.Tables;

/// <summary>
/// Changes in memory that hide the rows below them. A layer's removed ranges apply first, and then its rows. A layer that is no longer
/// changed may be read by several threads, but only one of them may call <see cref="Scan"/>.
/// </summary>
internal sealed class TableLayer
{
    // The approximate memory of two arrays and their entries in the collections.
    private const int OverheadBytes = 112;

    // Clearing a dictionary takes time in proportion to its capacity.
    private const int MaxReusedCapacity = 256;

    private readonly Dictionary<byte[], byte[]> _rows = new(BytesComparer.Instance);
    private readonly OrderedKeys _keys = new();

    // Sorted, and neither overlapping nor adjacent.
    private readonly List<KeyRange> _ranges = [];

    /// <summary>The approximate size in memory.</summary>
    public long Bytes { get; private set; }

    public bool IsEmpty => _rows.Count == 0 && _ranges.Count == 0;

    /// <summary>The rows and removals, in key order. Each enumeration sorts a copy.</summary>
    public IEnumerable<TableRow> Rows
    {
        get
        {
            var (keys, stored) = (_rows.Keys.ToArray(), _rows.Values.ToArray());
            Array.Sort(keys, stored, BytesComparer.Instance);
            for (var i = 0; i < keys.Length; i++)
                yield return new TableRow(keys[i], stored[i]);
        }
    }

    public IReadOnlyList<KeyRange> Ranges => _ranges;

    /// <summary>Returns the row or the removal of a key; null if this layer does not affect the key.</summary>
    public TableRow? Find(byte[] key) =>
        _rows.TryGetValue(key, out var stored) ? new TableRow(key, stored) : IsInRemovedRange(key) ? TableRow.Removal(key) : null;

    public bool IsInRemovedRange(byte[] key) =>
        FirstEndingAfter(key) is var at && at < _ranges.Count && KeyRange.Compare(_ranges[at].From, key) <= 0;

    public void Apply(TableRow row)
    {
        ref var stored = ref CollectionsMarshal.GetValueRefOrAddDefault(_rows, row.Key, out _);
        if (stored is null)
            _keys.Add(row.Key);
        Bytes += stored is null ? SizeOf(row) : row.Stored.Length - stored.Length;
        stored = row.Stored;
    }

    public void Remove(KeyRange range)
    {
        if (range.IsEmpty)
            return;
        foreach (var key in _keys.Remove(range))
        {
            _rows.Remove(key, out var stored);
            Bytes -= SizeOf(new TableRow(key, stored!));
        }

        var at = FirstEndingAfter(range.From);
        if (at > 0 && KeyRange.Compare(_ranges[at - 1].To, range.From) == 0)
            at--;
        var end = at;
        for (; end < _ranges.Count && KeyRange.Compare(_ranges[end].From, range.To) <= 0; end++)
        {
            range = new KeyRange(KeyRange.Min(range.From, _ranges[end].From), KeyRange.Max(range.To, _ranges[end].To));
            Bytes -= SizeOf(_ranges[end]);
        }

        _ranges.RemoveRange(at, end - at);
        _ranges.Insert(at, range);
        Bytes += SizeOf(range);
    }

    /// <summary>Adds the changes of a later layer.</summary>
    public void Merge(TableLayer later)
    {
        foreach (var range in later._ranges)
            Remove(range);
        foreach (var (key, stored) in later._rows)
            Apply(new TableRow(key, stored));
    }

    public void Clear()
    {
        _rows.Clear();
        if (_rows.Capacity > MaxReusedCapacity)
            _rows.TrimExcess();
        _keys.Clear();
        _ranges.Clear();
        Bytes = 0;
    }

    /// <summary>Returns the rows of a range, as they are after this layer's changes to the rows below it.</summary>
    public IEnumerable<TableRow> Scan(KeyRange range, bool descending, Func<KeyRange, IEnumerable<TableRow>> below) =>
        IsEmpty ? below(range) : Merged(Within(range, descending), Gaps(range, descending).SelectMany(below), descending ? -1 : 1);

    private static IEnumerable<TableRow> Merged(IEnumerable<TableRow> own, IEnumerable<TableRow> below, int direction)
    {
        using var upper = own.GetEnumerator();
        using var lower = below.GetEnumerator();
        var (hasUpper, hasLower) = (upper.MoveNext(), lower.MoveNext());
        while (hasUpper || hasLower)
        {
            var order = !hasLower ? -1 : !hasUpper ? 1 : direction * Math.Sign(KeyRange.Compare(upper.Current.Key, lower.Current.Key));
            if ((order <= 0 ? upper.Current : lower.Current) is { IsRemoval: false } row)
                yield return row;
            if (order <= 0)
                hasUpper = upper.MoveNext();
            if (order >= 0)
                hasLower = lower.MoveNext();
        }
    }

    private static long SizeOf(in TableRow row) => OverheadBytes + row.Key.Length + row.Stored.Length;

    private static long SizeOf(KeyRange range) => OverheadBytes + range.From.Length + range.To.Length;

    private IEnumerable<TableRow> Within(KeyRange range, bool descending) =>
        _keys.Within(range, descending).Select(key => new TableRow(key, _rows[key]));

    /// <summary>Returns the parts of a range that this layer has not removed, in the order of a scan.</summary>
    private IEnumerable<KeyRange> Gaps(KeyRange range, bool descending)
    {
        var at = FirstEndingAfter(descending ? range.To : range.From);
        for (at = descending ? Math.Min(at, _ranges.Count - 1) : at; at >= 0 && at < _ranges.Count && !range.IsEmpty;)
        {
            var removed = _ranges[descending ? at-- : at++];
            var low = range with { To = KeyRange.Min(range.To, removed.From) };
            var high = range with { From = KeyRange.Max(range.From, removed.To) };
            (var gap, range) = descending ? (high, low) : (low, high);
            if (!gap.IsEmpty)
                yield return gap;
        }

        if (!range.IsEmpty)
            yield return range;
    }

    private int FirstEndingAfter(byte[] key)
    {
        var (low, high) = (0, _ranges.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = KeyRange.Compare(_ranges[middle].To, key) > 0 ? (low, middle) : (middle + 1, high);
        }

        return low;
    }
}
