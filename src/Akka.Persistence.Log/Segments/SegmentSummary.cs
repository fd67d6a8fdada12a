using System.Buffers;
using System.Buffers.Binary;
using Akka.Persistence.Log.FileSystem;

namespace Akka.Persistence.Log.Segments;

/// <summary>
/// A segment's records without the fields of its events. It replaces a corrupt segment when the index is built, so that only the reads of
/// corrupt events fail. It is a file of its own, which outlives the truncation or loss of the segment, and which version 1.1.0 ignores.
/// </summary>
/// <param name="Header">The segment's header.</param>
/// <param name="Length">The offset up to which the segment is covered. The last segment can have further batches.</param>
/// <param name="Loss">See <see cref="Segment.Loss"/>.</param>
/// <param name="Entries">For each record, its offset (4 bytes) and its <see cref="SegmentRecord.Outline"/>.</param>
internal sealed record SegmentSummary(SegmentHeader Header, int Length, int Loss, ReadOnlyMemory<byte> Entries)
{
    private const int LengthAt = FileHeader.Bytes + SegmentHeader.Bytes;
    private const int LossAt = LengthAt + sizeof(int);
    private const int EntriesAt = LossAt + sizeof(int);

    private static ReadOnlySpan<byte> Magic => "AKKALOGI"u8;

    /// <summary>Returns the stored summary, or null if it is missing, corrupt or from another segment.</summary>
    public static SegmentSummary? Find(SegmentFolder folder, Guid journal, long number, bool dropsCache = false)
    {
        var path = folder.SummaryPath(number);
        return folder.Disk.TryRead(path, dropsCache) is { Length: >= EntriesAt } file && FileHeader.Read(path, file, Magic) == journal
            && SegmentHeader.Read(path, file.AsSpan(FileHeader.Bytes)) is { } header && header.Number == number
                ? new SegmentSummary(
                    header, BinaryPrimitives.ReadInt32LittleEndian(file.AsSpan(LengthAt)),
                    BinaryPrimitives.ReadInt32LittleEndian(file.AsSpan(LossAt)), file.AsMemory(EntriesAt))
                : null;
    }

    /// <summary>Returns the stored summary if it covers a whole sealed segment.</summary>
    public static SegmentSummary? FindComplete(SegmentFolder folder, Segment segment, bool dropsCache = false) =>
        Find(folder, segment.Header.Journal, segment.Header.Number, dropsCache) is { } found
        && (found.Header, found.Length) == (segment.Header, segment.Length)
            ? found
            : null;

    /// <summary>Returns a visitor that adds each record to some entries.</summary>
    public static RecordVisitor Collect(ArrayBufferWriter<byte> entries) => (record, location) =>
    {
        var outline = record.Outline;
        var entry = entries.GetSpan(sizeof(int) + outline.Length);
        BinaryPrimitives.WriteInt32LittleEndian(entry, location.Offset);
        outline.CopyTo(entry[sizeof(int)..]);
        entries.Advance(sizeof(int) + outline.Length);
    };

    /// <summary>Returns the content of the file.</summary>
    public static byte[] ToBytes(Segment segment, ReadOnlySpan<byte> entries)
    {
        var file = new byte[EntriesAt + entries.Length];
        segment.Header.ToBytes().CopyTo(file, FileHeader.Bytes);
        BinaryPrimitives.WriteInt32LittleEndian(file.AsSpan(LengthAt), segment.Length);
        BinaryPrimitives.WriteInt32LittleEndian(file.AsSpan(LossAt), segment.Loss);
        entries.CopyTo(file.AsSpan(EntriesAt));
        FileHeader.Write(file, Magic, segment.Header.Journal);
        return file;
    }

    /// <summary>Visits the outlines of the records, in the order in which they were written.</summary>
    public void Visit(Segment segment, RecordVisitor visit)
    {
        for (var rest = Entries.Span; !rest.IsEmpty;)
        {
            var record = new SegmentRecord(new SegmentRecord(rest[sizeof(int)..]).Outline);
            visit(record, new RecordLocation(record.SequenceNr, segment, BinaryPrimitives.ReadInt32LittleEndian(rest), record.Length));
            rest = rest[(sizeof(int) + record.Bytes.Length)..];
        }
    }
}
