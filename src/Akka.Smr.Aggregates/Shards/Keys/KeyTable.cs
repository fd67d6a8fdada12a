using System.Buffers.Binary;
using Akka.Smr.Aggregates.Protocol.Keys;
using Akka.Smr.StateMachines.Tables;

namespace Akka.Smr.Aggregates.Shards.Keys;

/// <summary>The ranges of a <see cref="KeyTable"/>. The values are stored.</summary>
internal enum KeyArea : byte
{
    /// <summary>Maps the rest of a row's position to its body.</summary>
    Bodies = 0,

    /// <summary>Maps the kind and id of a row that is not a key to its expiry.</summary>
    Expiries = 1,

    /// <summary>The <see cref="KeyBuckets"/>.</summary>
    Buckets = 2,

    /// <summary>One value for each slice: the expiry from which its keys are not in the buckets.</summary>
    RecentFrom = 3,
}

/// <summary>
/// Segment 0 of a replica's table, which no slice's aggregates use. After the segment, a table key has the area, the slice (2 bytes) and a
/// name. Numbers are big-endian.
/// </summary>
internal sealed class KeyTable(Func<TableRows> rows)
{
    private const int AreaOffset = sizeof(uint);
    private const int NameOffset = AreaOffset + 1 + sizeof(ushort);
    private const int BytesPerScan = 256 * 1024;

    /// <inheritdoc cref="TableRows.Generation" />
    public int Generation => rows().Generation;

    public static byte[] KeyOf(KeyArea area, int slice, ReadOnlySpan<byte> name = default) =>
        [0, 0, 0, 0, (byte)area, (byte)(slice >> 8), (byte)slice, .. name];

    public static byte[] KeyOf(KeyRow row) => KeyOf(KeyArea.Bodies, row.Slice, row.Position[sizeof(ushort)..]);

    public KeyRow? Find(KeyRow position) => rows().Find(KeyOf(position)) is { } row ? position.WithBody(row.Value.Span) : null;

    public long? FindNumber(byte[] key) => rows().Find(key) is { } row ? BinaryPrimitives.ReadInt64BigEndian(row.Value.Span) : null;

    /// <summary>Returns the first value of a slice's area at or after a name; null for none.</summary>
    public (ReadOnlyMemory<byte> Name, ReadOnlyMemory<byte> Value)? First(KeyArea area, int slice, ReadOnlySpan<byte> name) =>
        rows().Scan(KeyOf(area, slice, name), KeyOf(area, slice + 1), limit: 1) is [var row]
            ? (row.Key.AsMemory(NameOffset), row.Value)
            : null;

    /// <inheritdoc cref="IKeyRows.Scan" />
    public List<KeyRow> Scan(KeyRow from, KeyRow toExclusive, int limit) => rows()
        .Scan(KeyOf(from), KeyOf(toExclusive), limit, maxBytes: BytesPerScan)
        .ConvertAll(static row => new KeyRow([.. row.Key.AsSpan(AreaOffset + 1), .. row.Value.Span]));

    // A test without a log has no index.
    public void Put(byte[] key, ReadOnlySpan<byte> value) => rows().PutUnbuffered(key, value, Math.Max(1, rows().Index));

    public void Put(byte[] key, long number)
    {
        Span<byte> value = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(value, number);
        Put(key, value);
    }

    public void Remove(byte[] key) => rows().RemoveUnbuffered(key);

    public void Drop(int slice)
    {
        foreach (var area in Enum.GetValues<KeyArea>())
            rows().RemoveRangeUnbuffered(KeyOf(area, slice), KeyOf(area, slice + 1));
    }
}
