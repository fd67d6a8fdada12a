using System.Buffers.Binary;
using Akka.Persistence.Log.FileSystem;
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

    /// <summary>Returns the salt of a segment's first batch, for a segment whose header is corrupt.</summary>
    public static long FirstSalt(ReadOnlySpan<byte> segment) =>
        segment.Length >= SegmentHeader.Bytes + sizeof(long) ? BinaryPrimitives.ReadInt64LittleEndian(segment[SegmentHeader.Bytes..]) : 0;

    /// <summary>Returns the offset of the first valid batch header after this offset, if there is one.</summary>
    public static int? FindHeaderAfter(ReadOnlySpan<byte> segment, long salt, int offset)
    {
        Span<byte> pattern = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(pattern, salt);
        while (offset < segment.Length && segment[(offset + 1)..].IndexOf(pattern) is >= 0 and var distance)
        {
            offset += distance + 1;
            if (HasHeader(segment, salt, offset))
                return offset;
        }

        return null;
    }

    /// <summary>Like <see cref="LengthOf"/>, but reads the batch from a file, through a buffer that may be smaller.</summary>
    public static int Verify(IDiskFile file, long salt, int offset, Span<byte> buffer)
    {
        Span<byte> header = stackalloc byte[HeaderBytes];
        if (file.Read(header, offset) < HeaderBytes || !IsHeader(header, salt, offset))
            return 0;
        var (sum, length) = (new Checksum(), BinaryPrimitives.ReadInt32LittleEndian(header[LengthAt..]));
        for (var at = HeaderBytes; at < length; at += buffer.Length)
        {
            var part = buffer[..Math.Min(buffer.Length, length - at)];
            if (file.Read(part, (long)offset + at) < part.Length)
                return 0;
            sum.AddContent(part);
        }

        return length >= HeaderBytes && sum.Value == BinaryPrimitives.ReadUInt32LittleEndian(header[RecordsChecksumAt..]) ? length : 0;
    }

    /// <summary>Visits the records of an intact batch, which is stored at this offset.</summary>
    public static void Visit(Segment segment, ReadOnlySpan<byte> batch, int offset, RecordVisitor visit)
    {
        for (var at = HeaderBytes; at < batch.Length;)
        {
            var length = SegmentRecord.LengthOfFirst(batch[at..]);
            if (length == 0)
                throw Database.CorruptionError(segment.Path, $"its record at offset {offset + at} has an invalid length");
            var record = new SegmentRecord(batch.Slice(at, length));
            visit(record, new RecordLocation(record.SequenceNr, segment, offset + at, length));
            at += length;
        }
    }

    private static bool HasHeader(ReadOnlySpan<byte> segment, long salt, int offset) =>
        segment.Length - offset >= HeaderBytes && IsHeader(segment[offset..], salt, offset);

    private static bool IsHeader(ReadOnlySpan<byte> header, long salt, int offset) =>
        BinaryPrimitives.ReadInt64LittleEndian(header) == salt
        && BinaryPrimitives.ReadInt32LittleEndian(header[OffsetAt..]) == offset
        && BinaryPrimitives.ReadUInt32LittleEndian(header[HeaderChecksumAt..]) == Checksum.Of(header[..HeaderChecksumAt]);
}
