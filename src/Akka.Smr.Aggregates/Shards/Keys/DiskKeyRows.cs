using Akka.Smr.Aggregates.Protocol.Keys;

namespace Akka.Smr.Aggregates.Shards.Keys;

/// <summary>The keys of a shard on disk, in the order of their positions.</summary>
/// <remarks>
/// Ids are random, so indexing each key at once would write a page of the file for each. A slice's recent keys are therefore indexed in
/// memory, and enter the <see cref="KeyBuckets"/> together. They are exactly the keys from a stored expiry on, so a replica that has
/// restarted finds them with one scan, and writes the same buckets as the others. A pinned key is never recent, because all
/// later keys would expire before that stored expiry.
/// </remarks>
internal sealed class DiskKeyRows(KeyTable table) : IKeyRows
{
    // These determine the replicated state, so they must never change. One scan must be able to return that much.
    private const int MaxRecentKeys = 256;
    private const int MaxRecentBytes = 128 * 1024;

    private readonly KeyBuckets _buckets = new(table);
    private readonly Dictionary<int, RecentKeys> _recent = [];
    private int _generation;

    public KeyRow? Find(int slice, KeyRowKind kind, UInt128 id)
    {
        if (kind != KeyRowKind.Key)
            return table.FindNumber(ExpiryKey(new KeyRow(slice, kind, 0, id, []))) is { } stored ? RowAt(stored) : null;
        var (recent, tag) = (RecentOf(slice), (uint)id);
        foreach (var hint in recent.Hints)
        {
            if (hint.Tag == tag && RowAt(hint.ExpiresAt) is { } row)
                return row;
        }

        foreach (var expiry in recent.HasBuckets ? _buckets.ExpiriesOf(slice, tag) : [])
        {
            if (RowAt(expiry) is { } row)
                return row;
        }

        return null;

        KeyRow? RowAt(long expiresAt) => table.Find(new KeyRow(slice, kind, expiresAt, id, []));
    }

    public void Put(KeyRow row, bool isNew)
    {
        if (!isNew && Find(row.Slice, row.Kind, row.Id) is { } replaced)
            Remove(replaced);
        var recent = row.Kind == KeyRowKind.Key ? RecentOf(row.Slice) : null;
        table.Put(KeyTable.KeyOf(row), row.Body.Span);
        if (recent is null)
            table.Put(ExpiryKey(row), row.ExpiresAt);
        else if (row.ExpiresAt == ShardKeys.Pinned)
            AddPinned(recent, row);
        else if (row.ExpiresAt < recent.From)
            AddToBuckets(row.Slice, [HintOf(row)]);
        else
            AddRecent(recent, row);
    }

    public void Remove(KeyRow row)
    {
        if (row.Kind != KeyRowKind.Key)
            table.Remove(ExpiryKey(row));
        else if (RecentOf(row.Slice) is var recent && row.ExpiresAt >= recent.From && recent.Hints.Remove(HintOf(row)))
            recent.Bytes -= row.Bytes.Length;
        table.Remove(KeyTable.KeyOf(row));
    }

    public List<KeyRow> Scan(KeyRow from, int limit) => table.Scan(from, KeyRow.StartOf(from.Slice + 1), limit);

    public void Drop(int slice)
    {
        table.Drop(slice);
        _recent.Remove(slice);
    }

    private static KeyHint HintOf(KeyRow row) => new((uint)row.Id, row.ExpiresAt);

    private static byte[] ExpiryKey(KeyRow row) =>
        KeyTable.KeyOf(KeyArea.Expiries, row.Slice, [(byte)row.Kind, .. row.Position[^RequestKey.IdBytes..]]);

    /// <summary>Its hint never expires, and so may be left from an earlier pause.</summary>
    private void AddPinned(RecentKeys recent, KeyRow row)
    {
        if (!_buckets.ExpiriesOf(row.Slice, (uint)row.Id).Contains(ShardKeys.Pinned))
            AddToBuckets(row.Slice, [HintOf(row)]);
        StoreFrom(recent, row.Slice);
    }

    private void AddRecent(RecentKeys recent, KeyRow row)
    {
        recent.Oldest = Math.Min(recent.Oldest, row.ExpiresAt);
        recent.Hints.Add(HintOf(row));
        recent.Bytes += row.Bytes.Length;
        if (recent.Hints.Count < MaxRecentKeys && recent.Bytes < MaxRecentBytes)
            return;
        AddToBuckets(row.Slice, recent.Hints);
        (recent.From, recent.Bytes) = (recent.Hints.Max(static hint => hint.ExpiresAt) + 1, 0);
        recent.Hints.Clear();
        StoreFrom(recent, row.Slice);
    }

    private void StoreFrom(RecentKeys recent, int slice)
    {
        table.Put(KeyTable.KeyOf(KeyArea.RecentFrom, slice), recent.From);
        recent.HasBuckets = true;
    }

    private void AddToBuckets(int slice, List<KeyHint> hints)
    {
        // A scan from the slice's start would pass all keys that were removed since the last checkpoint.
        var recent = RecentOf(slice);
        var from = Math.Min(recent.Oldest, hints.Min(static hint => hint.ExpiresAt));
        recent.Oldest = Scan(KeyRow.StartOf(slice, expiresAt: from), limit: 1)[0].ExpiresAt;
        _buckets.Add(slice, hints, recent.Oldest);
    }

    private RecentKeys RecentOf(int slice)
    {
        if (_generation != table.Generation)
            _recent.Clear();
        _generation = table.Generation;
        if (_recent.TryGetValue(slice, out var recent))
            return recent;
        var stored = table.FindNumber(KeyTable.KeyOf(KeyArea.RecentFrom, slice));
        var from = stored ?? 0;
        var rows = table.Scan(KeyRow.StartOf(slice, expiresAt: from), KeyRow.StartOf(slice, expiresAt: ShardKeys.Pinned), MaxRecentKeys);
        return _recent[slice] = new RecentKeys(rows.ConvertAll(HintOf))
        {
            From = from,
            HasBuckets = stored is not null,
            Bytes = rows.Sum(static row => row.Bytes.Length),
        };
    }

    private sealed class RecentKeys(List<KeyHint> hints)
    {
        public List<KeyHint> Hints => hints;

        /// <summary>The keys that expire before this time are in the buckets.</summary>
        public long From { get; set; }

        public bool HasBuckets { get; set; }

        /// <summary>No key of the slice expires earlier. It only shortens a scan, so replicas may differ in it.</summary>
        public long Oldest { get; set; }

        public int Bytes { get; set; }
    }
}
