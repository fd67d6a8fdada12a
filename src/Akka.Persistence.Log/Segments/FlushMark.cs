using System.Buffers.Binary;
using System.Numerics;
using Akka.Persistence.Log.FileSystem;

namespace Akka.Persistence.Log.Segments;

/// <summary>
/// The last 8 bytes of a segment's header: the offset of the newest batch, up to which the segment was flushed, and its checksum. It shares
/// the flush of that batch. It reveals a lost sector that held both acknowledged batches and the headers of all later ones
/// (<c>tests/HAZARDS.md</c>, 110).
/// </summary>
/// <remarks>
/// The checksum is a CRC32C without the two inversions. The header's own checksum is then the same for any mark as for zeros, so no other
/// byte is rewritten, and version 1.1.0 still reads the header.
/// </remarks>
internal static class FlushMark
{
    public const int Bytes = 8;
    public const int At = SegmentHeader.Bytes - Bytes;

    /// <summary>Returns the marked offset; 0 if there is none, or if its write was interrupted.</summary>
    public static int Read(ReadOnlySpan<byte> segment) =>
        segment.Length >= SegmentHeader.Bytes && BinaryPrimitives.ReadInt32LittleEndian(segment[At..]) is var offset
        && BinaryPrimitives.ReadUInt32LittleEndian(segment[(At + sizeof(int))..]) == ChecksumOf(offset)
            ? offset
            : 0;

    /// <summary>Writes the mark without flushing it. The offset 0 removes it.</summary>
    public static void Write(IDiskFile segment, int offset)
    {
        Span<byte> mark = stackalloc byte[Bytes];
        BinaryPrimitives.WriteInt32LittleEndian(mark, offset);
        BinaryPrimitives.WriteUInt32LittleEndian(mark[sizeof(int)..], ChecksumOf(offset));
        segment.Write(mark, At);
    }

    private static uint ChecksumOf(int offset) => BitOperations.Crc32C(0, (uint)offset);
}
