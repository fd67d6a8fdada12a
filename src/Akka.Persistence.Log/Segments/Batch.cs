using System.Buffers.Binary;
using Akka.Persistence.Log.Storage;

namespace Akka.Persistence.Log.Segments;

/// <summary>
/// The records of one write and one flush, which count together or not at all. Their header has the segment's salt (8 bytes), the batch's
/// offset (4), its length with the header (4), the checksum of the records (4) and the checksum of these fields (4).
/// </summary>
internal static class Batch
{
    public const int HeaderBytes = 24;

    private const int OffsetAt = 8;
    private const int LengthAt = 12;
    private const int RecordsChecksumAt = 16;
    private const int HeaderChecksumAt = 20;

    /// <summary>Fills the header of a batch whose records are final.</summary>
    public static void WriteHeader(Span<byte> batch, long salt, int offset)
    {
        BinaryPrimitives.WriteInt64LittleEndian(batch, salt);
        BinaryPrimitives.WriteInt32LittleEndian(batch[OffsetAt..], offset);
        BinaryPrimitives.WriteInt32LittleEndian(batch[LengthAt..], batch.Length);
        BinaryPrimitives.WriteUInt32LittleEndian(batch[RecordsChecksumAt..], Checksum.Of(batch[HeaderBytes..]));
        BinaryPrimitives.WriteUInt32LittleEndian(batch[HeaderChecksumAt..], Checksum.Of(batch[..HeaderChecksumAt]));
    }

    /// <summary>Returns the length of the batch at an offset of a segment, or 0 if no complete and intact batch is there.</summary>
    public static int LengthOf(ReadOnlySpan<byte> segment, long salt, int offset)
    {
        if (!HasHeader(segment, salt, offset))
            return 0;
        var batch = segment[offset..];
        var length = BinaryPrimitives.ReadInt32LittleEndian(batch[LengthAt..]);
        return length >= HeaderBytes && length <= batch.Length
            && BinaryPrimitives.ReadUInt32LittleEndian(batch[RecordsChecksumAt..]) == Checksum.Of(batch[HeaderBytes..length])
            ? length
            : 0;
    }

    /// <summary>Returns the length in the batch header at an offset of a segment, or null if no valid header is there.</summary>
    public static int? DeclaredLengthOf(ReadOnlySpan<byte> segment, long salt, int offset) =>
        HasHeader(segment, salt, offset) ? BinaryPrimitives.ReadInt32LittleEndian(segment[(offset + LengthAt)..]) : null;

    /// <summary>Returns true if the bytes start as a batch of the segment does, whether or not the rest of the header is valid.</summary>
    public static bool StartsWithSalt(ReadOnlySpan<byte> bytes, long salt) =>
        BinaryPrimitives.TryReadInt64LittleEndian(bytes, out var first) && first == salt;

    /// <summary>Returns true if a valid batch header is at this offset or at any later one.</summary>
    public static bool HasHeaderFrom(ReadOnlySpan<byte> segment, long salt, int offset)
    {
        Span<byte> pattern = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(pattern, salt);
        for (; offset < segment.Length && segment[offset..].IndexOf(pattern) is >= 0 and var distance; offset += distance + 1)
        {
            if (HasHeader(segment, salt, offset + distance))
                return true;
        }

        return false;
    }

    private static bool HasHeader(ReadOnlySpan<byte> segment, long salt, int offset)
    {
        var header = segment[offset..];
        return header.Length >= HeaderBytes
            && BinaryPrimitives.ReadInt64LittleEndian(header) == salt
            && BinaryPrimitives.ReadInt32LittleEndian(header[OffsetAt..]) == offset
            && BinaryPrimitives.ReadUInt32LittleEndian(header[HeaderChecksumAt..]) == Checksum.Of(header[..HeaderChecksumAt]);
    }
}
