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
    private readonly KeyRanges _ranges = new();
    private readonly EmptySpans _empty = new();
    private long _rowBytes;

    /// <summary>The approximate size in memory.</summary>
    public long Bytes => _rowBytes + ((long)OverheadBytes * _ranges.Count) + _ranges.KeyBytes;

    /// <summary>The layer's earlier changes; null if all are in memory. Only lookups and scans include them.</summary>
    public SpilledChanges? Spilled { get; set; }

    public bool IsEmpty => Changes == 0 && Spilled is null;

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

    public IReadOnlyList<KeyRange> Ranges => _ranges.All;

    private int Changes => _rows.Count + _ranges.Count;

    /// <summary>Returns the row or the removal of a key; null if this layer does not affect the key.</summary>
    public TableRow? Find(byte[] key) => _rows.TryGetValue(key, out var stored) ? new TableRow(key, stored)
        : IsInRemovedRange(key) ? TableRow.Removal(key)
        : Spilled?.Find(key);

    public bool IsInRemovedRange(byte[] key) => _ranges.Find(key) is not null;

    public void Apply(TableRow row)
    {
        ref var stored = ref CollectionsMarshal.GetValueRefOrAddDefault(_rows, row.Key, out _);
        if (stored is null)
            _keys.Add(row.Key);
        _rowBytes += stored is null ? SizeOf(row) : row.Stored.Length - stored.Length;
        stored = row.Stored;
        if (!row.IsRemoval)
            _empty.OnPut(row.Key, Changes);
    }

    public void Remove(KeyRange range)
    {
        if (range.IsEmpty)
            return;
        foreach (var key in _keys.Remove(range))
        {
            _rows.Remove(key, out var stored);
            _rowBytes -= SizeOf(new TableRow(key, stored!));
        }

        _ranges.Add(range);
    }

    /// <summary>Adds the changes of a later layer.</summary>
    public void Merge(TableLayer later)
    {
        foreach (var range in later.Ranges)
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
        _empty.Clear();
        _rowBytes = 0;
    }

    /// <summary>Reports that a row was added below this layer.</summary>
    public void OnPutBelow(byte[] key) => _empty.OnPut(key, Changes);

    /// <summary>
    /// Returns the rows of a range, as they are after this layer's changes to the rows below it. Those must gain no key between two scans,
    /// except through <see cref="OnPutBelow"/>.
    /// </summary>
    public IEnumerable<TableRow> Scan(KeyRange range, bool descending, Func<KeyRange, IEnumerable<TableRow>> below) => IsEmpty
        ? below(range)
        : _empty.Scan(range, descending, part => Merged(Within(part, descending), Below(part, descending, below), descending ? -1 : 1));

    /// <summary>Merges two sorted sequences. The first one wins for equal keys. A direction of -1 means descending.</summary>
    public static IEnumerable<TableRow> Merged(IEnumerable<TableRow> own, IEnumerable<TableRow> below, int direction)
    {
        using var upper = own.GetEnumerator();
        using var lower = below.GetEnumerator();
        var (hasUpper, hasLower) = (upper.MoveNext(), lower.MoveNext());
        while (hasUpper || hasLower)
        {
            var order = !hasLower ? -1 : !hasUpper ? 1 : direction * Math.Sign(KeyRange.Compare(upper.Current.Key, lower.Current.Key));
            yield return order <= 0 ? upper.Current : lower.Current;
            if (order <= 0)
                hasUpper = upper.MoveNext();
            if (order >= 0)
                hasLower = lower.MoveNext();
        }
    }

    private static long SizeOf(in TableRow row) => OverheadBytes + row.Key.Length + row.Stored.Length;

    private IEnumerable<TableRow> Within(KeyRange range, bool descending) =>
        _keys.Within(range, descending).Select(key => new TableRow(key, _rows[key]));

    /// <summary>Returns the rows below that no removed range hides, and one removal for each such range that the scan passes.</summary>
    private IEnumerable<TableRow> Below(KeyRange range, bool descending, Func<KeyRange, IEnumerable<TableRow>> below) =>
        _ranges.Gaps(range, descending).SelectMany(gap =>
        {
            var rows = Spilled?.Scan(gap, descending, below) ?? below(gap);
            return KeyRange.Compare(gap.To, range.To) == 0 ? rows
                : descending ? rows.Prepend(TableRow.Removal(gap.To))
                : rows.Append(TableRow.Removal(gap.To));
        });
}
