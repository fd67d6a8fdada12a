using System.Buffers.Binary;
using Akka.Smr.Model;
using Akka.Smr.Protocol.Keys;
using Akka.Smr.StateMachines.Tables;
using Akka.Smr.Storage.Tables;

namespace Akka.Smr.StateMachines.Keys;

/// <summary>
/// Idempotency keys in rows, in the order of expiry, with a <see cref="KeyIndex"/> in memory. A checkpoint therefore appends the new keys,
/// and only a retry reads a row. A row's key is the bytes 1 and 2 and the <see cref="KeyRecord.ExpiryOrder"/>, and its value is the rest of
/// the record. It depends on nothing else, so replicas that have moved the same records here at different entries have equal rows.
/// </summary>
internal sealed class IndexedKeys
{
    private const int ExpiryAt = 2;
    private const int HashAt = ExpiryAt + sizeof(long);
    private const int RowKeyBytes = HashAt + KeyText.HashBytes;
    private const int RowsPerScan = 2048;
    private const int BytesPerScan = 1 << 20;

    private static readonly byte[] Start = [1, 2];
    private static readonly byte[] End = [1, 3];

    private readonly TableRows _rows;
    private readonly KeyIndex _index;

    /// <summary>Builds the index of the stored rows. Throws <see cref="TableFileException"/> unless there are this many.</summary>
    public IndexedKeys(TableRows rows, long count)
    {
        (_rows, _index) = (rows, new KeyIndex(count));
        foreach (var row in count > 0 ? Scan(End, long.MaxValue) : [])
            Register(row.Key, row.Value.Length);
        if (Count != count)
            throw new TableFileException(new InvalidDataException($"It has {Count} idempotency keys, but its checkpoint records {count}."));
    }

    public long Count { get; private set; }

    /// <summary>The total length of the records.</summary>
    public long RecordBytes { get; private set; }

    /// <summary>The approximate size of the index in memory.</summary>
    public long IndexBytes => _index.Bytes;

    /// <summary>No record expires earlier. It only saves scans, so replicas may differ in it.</summary>
    public long FirstExpiry { get; private set; } = long.MaxValue;

    public IEnumerable<KeyRecord> All => Scan(End, long.MaxValue).Select(RecordOf);

    public KeyRecord? Find(UInt128 key)
    {
        if (_index.Find(key) is not { } expiries)
            return null;
        foreach (var expiresAt in expiries)
        {
            if (_rows.Find(RowKeyOf(expiresAt, key)) is { } row)
                return RecordOf(row);
        }

        return null;
    }

    public void Add(KeyRecord record)
    {
        var rowKey = RowKeyOf(record.ExpiresAt, record.Key);
        var value = record.Bytes.AsSpan(record.ExpiryOrder.Length);
        _rows.PutUnbuffered(rowKey, value, record.Outcome.At.Index.Value);
        Register(rowKey, value.Length);
    }

    /// <summary>Removes a record. Returns false if it is not here.</summary>
    public bool Remove(KeyRecord record)
    {
        var rowKey = RowKeyOf(record.ExpiresAt, record.Key);
        if (_rows.Find(rowKey) is not { } row)
            return false;
        Unregister(row);
        _rows.RemoveUnbuffered(rowKey);
        return true;
    }

    /// <summary>Removes the first records that have expired, up to a limit.</summary>
    public void RemoveExpired(long now, int limit)
    {
        if (FirstExpiry > now)
            return;
        byte[]? last = null;
        foreach (var row in Scan(RowKeyOf(now + 1, UInt128.Zero), limit))
        {
            Unregister(row);
            last = row.Key;
        }

        if (last is null)
            FirstExpiry = _rows.Scan(Start, End, limit: 1) is [var first] ? ExpiryOf(first.Key) : long.MaxValue;
        else
            RemoveUpTo(last);
    }

    private static byte[] RowKeyOf(long expiresAt, UInt128 key)
    {
        var bytes = new byte[RowKeyBytes];
        Start.AsSpan().CopyTo(bytes);
        BinaryPrimitives.WriteInt64BigEndian(bytes.AsSpan(ExpiryAt), expiresAt);
        BinaryPrimitives.WriteUInt128BigEndian(bytes.AsSpan(HashAt), key);
        return bytes;
    }

    private static long ExpiryOf(byte[] rowKey) => BinaryPrimitives.ReadInt64BigEndian(rowKey.AsSpan(ExpiryAt));

    private static UInt128 HashOf(byte[] rowKey) => BinaryPrimitives.ReadUInt128BigEndian(rowKey.AsSpan(HashAt));

    private static KeyRecord RecordOf(TableRow row) => new([.. row.Key.AsSpan(ExpiryAt), .. row.Value.Span]);

    private void RemoveUpTo(byte[] last)
    {
        _rows.RemoveRangeUnbuffered(Start, KeyRange.After(last));
        FirstExpiry = ExpiryOf(last);
    }

    /// <summary>Returns the first rows below a key. It reads them in portions, because replies can be large.</summary>
    private IEnumerable<TableRow> Scan(byte[] end, long limit)
    {
        for (var from = Start; _rows.Scan(from, end, (int)Math.Min(limit, RowsPerScan), maxBytes: BytesPerScan) is [.., var last] rows;)
        {
            foreach (var row in rows)
                yield return row;
            (from, limit) = (KeyRange.After(last.Key), limit - rows.Count);
        }
    }

    private void Register(byte[] rowKey, int valueBytes)
    {
        _index.Add(HashOf(rowKey), ExpiryOf(rowKey));
        FirstExpiry = Math.Min(FirstExpiry, ExpiryOf(rowKey));
        RecordBytes += RowKeyBytes - ExpiryAt + valueBytes;
        Count++;
    }

    private void Unregister(in TableRow row)
    {
        _index.Remove(HashOf(row.Key), ExpiryOf(row.Key));
        RecordBytes -= RowKeyBytes - ExpiryAt + row.Value.Length;
        Count--;
    }
}
