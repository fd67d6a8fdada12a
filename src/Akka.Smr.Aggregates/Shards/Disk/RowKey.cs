using System.Buffers.Binary;
using System.Text;

namespace Akka.Smr.Aggregates.Shards.Disk;

/// <summary>The keys of a shard's rows: the segment's number in four bytes, big-endian, one byte for the kind, and the id in UTF-8.</summary>
internal static class RowKey
{
    private const int SegmentBytes = sizeof(uint);
    private const int HeaderBytes = SegmentBytes + 1;
    private const byte AggregateKind = 0;
    private const byte EndedImportKind = 1;

    public static byte[] OfAggregate(uint segment, string id) => Of(segment, AggregateKind, id);

    public static byte[] OfEndedImport(uint segment, string id) => Of(segment, EndedImportKind, id);

    /// <summary>Returns the lowest key of a segment that follows <paramref name="after"/>, which may be empty.</summary>
    public static byte[] First(uint segment, byte[] after) =>
        after.Length > 0 && SegmentOf(after) == segment ? [.. after, 0] : OfAggregate(segment, "");

    /// <summary>Returns a key above all those of a segment, and below all those of the next.</summary>
    public static byte[] End(uint segment) => Of(segment, byte.MaxValue, "");

    /// <summary>Returns zero, which is no segment's number, for an empty key.</summary>
    public static uint SegmentOf(byte[] key) => key.Length < SegmentBytes ? 0 : BinaryPrimitives.ReadUInt32BigEndian(key);

    public static bool IsAggregate(byte[] key) => key[SegmentBytes] == AggregateKind;

    public static string IdOf(byte[] key) => Encoding.UTF8.GetString(key.AsSpan(HeaderBytes));

    private static byte[] Of(uint segment, byte kind, string id)
    {
        var key = new byte[HeaderBytes + Encoding.UTF8.GetByteCount(id)];
        BinaryPrimitives.WriteUInt32BigEndian(key, segment);
        key[SegmentBytes] = kind;
        Encoding.UTF8.GetBytes(id, key.AsSpan(HeaderBytes));
        return key;
    }
}
