using System.Buffers.Binary;

namespace Akka.Persistence.Log.Segments;

/// <summary>The first 64 bytes of a segment. They end with 4 reserved zeros and the <see cref="FlushMark"/>.</summary>
/// <param name="Journal">The id of the journal that the segment belongs to.</param>
/// <param name="Number">The segment's number, which is also in its file name.</param>
/// <param name="Salt">A random value that starts each batch. It sets the batches apart from payloads and from a file's earlier use.</param>
/// <param name="Capacity">The number of bytes that were preallocated. The file is never shorter.</param>
internal readonly record struct SegmentHeader(Guid Journal, long Number, long Salt, int Capacity)
{
    public const int Bytes = 64;

    private static ReadOnlySpan<byte> Magic => "AKKALOGS"u8;

    /// <summary>Parses the start of a file. Returns null if it is corrupt.</summary>
    public static SegmentHeader? Read(string path, ReadOnlySpan<byte> file) =>
        file.Length >= Bytes && JournalOf(path, file) is { } journal
            ? new SegmentHeader(
                journal,
                BinaryPrimitives.ReadInt64LittleEndian(file[32..]),
                BinaryPrimitives.ReadInt64LittleEndian(file[40..]),
                BinaryPrimitives.ReadInt32LittleEndian(file[48..]))
            : null;

    public byte[] ToBytes()
    {
        var header = new byte[Bytes];
        BinaryPrimitives.WriteInt64LittleEndian(header.AsSpan(32), Number);
        BinaryPrimitives.WriteInt64LittleEndian(header.AsSpan(40), Salt);
        BinaryPrimitives.WriteInt32LittleEndian(header.AsSpan(48), Capacity);
        FileHeader.Write(header, Magic, Journal);
        return header;
    }

    // An interrupted write of the mark leaves the other fields intact.
    private static Guid? JournalOf(string path, ReadOnlySpan<byte> file) =>
        FileHeader.Read(path, file[..Bytes], Magic)
        ?? FileHeader.Read(path, [.. file[..FlushMark.At], .. new byte[FlushMark.Bytes]], Magic);
}
