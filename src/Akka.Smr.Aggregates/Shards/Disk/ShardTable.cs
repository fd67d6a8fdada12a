using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Tables;

namespace Akka.Smr.Aggregates.Shards.Disk;

/// <summary>The content of a row. The value is part of the stored key.</summary>
internal enum RowKind : byte
{
    Aggregate = 0,
    EndedImport = 1,
}

/// <summary>A row of a shard, as a scan finds it.</summary>
internal readonly record struct ShardRow(byte[] Key, RowKind Kind, string Id, ReadOnlyMemory<byte> Value)
{
    /// <summary>The key without its segment.</summary>
    public byte[] SortKey => Key[sizeof(uint)..];
}

/// <summary>Reads and writes the rows of a shard in the replica's table. Writes take effect at once and are never rolled back.</summary>
/// <remarks>
/// A key consists of the segment's number in four bytes, big-endian, one byte for the kind, and the id in UTF-8. A long id is replaced by
/// its SHA-256, because keys are limited. The id is then the value of a second row, whose key sorts after those that scans cover.
/// </remarks>
internal sealed class ShardTable(StateMachineApi shard)
{
    public const int MaxSortKeyBytes = MaxPlainIdBytes + 1;

    private const int MaxLargeRowBytes = 512 << 20;
    private const int KindOffset = sizeof(uint);
    private const int HeaderBytes = KindOffset + 1;
    private const int MaxPlainIdBytes = 512;
    private const byte HashedFlag = 0x40;
    private const byte IdFlag = 0x80;
    private const int RowsPerScan = 64;
    private const int BytesPerScan = 256 * 1024;

    /// <summary>The index of the log entry that is being applied. It is positive, also in a test without a log.</summary>
    public long Index => Math.Max(1, shard.Rows.Index);

    /// <summary>The largest record that fits in a row.</summary>
    public int MaxRecordBytes => MaxRowBytes - sizeof(int);

    private int MaxRowBytes => shard.Has(Feature.LargeRows) ? MaxLargeRowBytes : TableRows.MaxValueBytes;

    /// <summary>Returns the bytes that determine an aggregate's position among the rows of its slice.</summary>
    public static byte[] SortKeyOf(string id) => KeyOf(0, RowKind.Aggregate, id)[KindOffset..];

    public ReadOnlyMemory<byte>? Find(uint segment, RowKind kind, string id) => shard.Rows.Find(KeyOf(segment, kind, id))?.Value;

    /// <summary>Adds or replaces a row as of the current entry.</summary>
    public void Insert(uint segment, RowKind kind, string id, ReadOnlySpan<byte> value)
    {
        var key = KeyOf(segment, kind, id);
        shard.Rows.PutUnbuffered(key, Limited(value), Index);
        if (IsHashed(key))
            shard.Rows.PutUnbuffered(IdKeyOf(key), Encoding.UTF8.GetBytes(id), Index);
    }

    /// <summary>Replaces an existing row as of the entry that changed it, which may be an earlier one.</summary>
    public void Replace(uint segment, RowKind kind, string id, ReadOnlySpan<byte> value, long changedAt) =>
        shard.Rows.PutUnbuffered(KeyOf(segment, kind, id), Limited(value), changedAt);

    public void Remove(uint segment, RowKind kind, string id)
    {
        var key = KeyOf(segment, kind, id);
        shard.Rows.RemoveUnbuffered(key);
        if (IsHashed(key))
            shard.Rows.RemoveUnbuffered(IdKeyOf(key));
    }

    /// <summary>Removes all rows of a segment without reading them.</summary>
    public void RemoveSegment(uint segment) => shard.Rows.RemoveRangeUnbuffered(HeaderOf(segment, 0), HeaderOf(segment, byte.MaxValue));

    /// <summary>Reads the rows of some segments lazily, in key order. The table may be written between two rows.</summary>
    /// <param name="segments">The segments.</param>
    /// <param name="after">The key after which the scan starts; empty for none.</param>
    public IEnumerable<ShardRow> Scan(IEnumerable<uint> segments, byte[] after)
    {
        var first = after.Length < HeaderBytes ? 0 : BinaryPrimitives.ReadUInt32BigEndian(after);
        foreach (var segment in segments.Where(segment => segment >= first).Order().ToList())
        {
            var from = segment == first ? [.. after, 0] : HeaderOf(segment, 0);
            while (shard.Rows.Scan(from, HeaderOf(segment, IdFlag), RowsPerScan, maxBytes: BytesPerScan) is [.., var last] rows)
            {
                foreach (var row in rows)
                    yield return new ShardRow(row.Key, (RowKind)(row.Key[KindOffset] & ~HashedFlag), IdIn(row.Key), row.Value);
                from = [.. last.Key, 0];
            }
        }
    }

    /// <summary>Reads the rows of one segment after a sort key, lazily.</summary>
    public IEnumerable<ShardRow> ScanSegment(uint segment, ReadOnlySpan<byte> after) =>
        Scan([segment], after.IsEmpty ? [] : [.. HeaderOf(segment, 0).AsSpan(0, KindOffset), .. after]);

    private static byte[] HeaderOf(uint segment, int kind, int followingBytes = 0)
    {
        var key = new byte[HeaderBytes + followingBytes];
        BinaryPrimitives.WriteUInt32BigEndian(key, segment);
        key[KindOffset] = (byte)kind;
        return key;
    }

    private static byte[] KeyOf(uint segment, RowKind kind, string id)
    {
        var length = Encoding.UTF8.GetByteCount(id);
        if (length > MaxPlainIdBytes)
            return [.. HeaderOf(segment, (int)kind | HashedFlag), .. SHA256.HashData(Encoding.UTF8.GetBytes(id))];
        var key = HeaderOf(segment, (int)kind, length);
        Encoding.UTF8.GetBytes(id, key.AsSpan(HeaderBytes));
        return key;
    }

    private static bool IsHashed(byte[] key) => (key[KindOffset] & HashedFlag) != 0;

    private static byte[] IdKeyOf(byte[] key)
    {
        var idKey = key.ToArray();
        idKey[KindOffset] |= IdFlag;
        return idKey;
    }

    private ReadOnlySpan<byte> Limited(ReadOnlySpan<byte> value) => value.Length > MaxRowBytes
        ? throw new ArgumentException($"The value has {value.Length} bytes, and the limit on disk is {MaxRowBytes}.")
        : value;

    private string IdIn(byte[] key) =>
        Encoding.UTF8.GetString(IsHashed(key) ? shard.Rows.Find(IdKeyOf(key))!.Value.Value.Span : key.AsSpan(HeaderBytes));
}
