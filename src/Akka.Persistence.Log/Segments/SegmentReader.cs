using Akka.Persistence.Log.Storage;

namespace Akka.Persistence.Log.Segments;

/// <summary>Receives a record of a segment. The record's bytes are valid only during the call.</summary>
internal delegate void RecordVisitor(SegmentRecord record, RecordLocation location);

/// <summary>Reads and checks whole segments. It changes no file, and reports corruption as <see cref="InvalidDataException"/>.</summary>
internal sealed class SegmentReader(SegmentFolder folder)
{
    private byte[] _buffer = [];

    /// <summary>
    /// The last batch of the last segment, if the manifest does not cover it. It may be only in the operating system's cache.
    /// </summary>
    public ReadOnlyMemory<byte> UnconfirmedBatch { get; private set; }

    /// <summary>The invalid batch that ends the last segment, if any.</summary>
    public DiscardedWrite? Discarded { get; private set; }

    /// <summary>Visits the records of all segments in the order in which they were written, and returns the segments.</summary>
    public List<Segment> Load(Manifest manifest, RecordVisitor visit)
    {
        var present = folder.SegmentNumbers();
        var last = manifest.Segments.Count == 0 ? 0 : manifest.Segments[^1].Number;
        foreach (var number in present.Where(number => number > last))
            RequireUnused(number);

        var segments = new List<Segment>();
        foreach (var (number, confirmed) in manifest.Segments)
        {
            var path = folder.SegmentPath(number);
            if (!present.Contains(number))
                throw Database.CorruptionError(path, "it is missing, but the manifest lists it");
            var file = ReadFile(path);
            var header = SegmentHeader.Read(path, file.Span) ?? throw Database.CorruptionError(path, "its header is invalid");
            if (header.Journal != manifest.Journal)
                throw Database.CorruptionError(path, "it belongs to another journal than the manifest");
            if (header.Number != number)
                throw Database.CorruptionError(path, $"it holds segment {header.Number}, so it was renamed or copied there");
            if (file.Length < header.Capacity)
                throw Database.CorruptionError(path, $"it has {file.Length} bytes, but was created with {header.Capacity}");

            var segment = new Segment(path, header) { Length = Math.Max(confirmed, number == last ? FlushMark.Read(file.Span) : 0) };
            VisitConfirmed(segment, file.Span, visit);
            if (number == last)
                VisitUnconfirmed(segment, file, visit);
            segments.Add(segment);
        }

        return segments;
    }

    /// <summary>Visits the records of a segment that is no longer written.</summary>
    public void Visit(Segment segment, RecordVisitor visit) => VisitConfirmed(segment, ReadFile(segment.Path).Span, visit);

    private static void VisitConfirmed(Segment segment, ReadOnlySpan<byte> file, RecordVisitor visit)
    {
        file = file[..Math.Min(file.Length, segment.Length)];
        for (var offset = SegmentHeader.Bytes; offset < segment.Length;)
        {
            var length = offset > file.Length ? 0 : VisitBatch(segment, file, offset, visit);
            if (length == 0)
                throw Database.CorruptionError(
                    segment.Path, $"its batch at offset {offset} has a wrong checksum or is missing, although it was flushed");
            offset += length;
        }
    }

    /// <summary>Returns the length of the batch, or 0 without visiting any record if the batch is invalid.</summary>
    private static int VisitBatch(Segment segment, ReadOnlySpan<byte> file, int offset, RecordVisitor visit)
    {
        var end = offset + Batch.LengthOf(file, segment.Header.Salt, offset);
        for (var at = offset + Batch.HeaderBytes; at < end;)
        {
            var length = SegmentRecord.LengthOfFirst(file[at..end]);
            if (length == 0)
                throw Database.CorruptionError(segment.Path, $"its record at offset {at} has an invalid length");
            var record = new SegmentRecord(file.Slice(at, length));
            visit(record, new RecordLocation(record.SequenceNr, segment, at, length));
            at += length;
        }

        return end - offset;
    }

    /// <summary>
    /// A batch is written only after the previous one was flushed. So an invalid batch with a batch header after it was acknowledged, and
    /// is corrupt. Otherwise it is a write that a crash has interrupted, or the unused rest of the file.
    /// </summary>
    private void VisitUnconfirmed(Segment segment, ReadOnlyMemory<byte> file, RecordVisitor visit)
    {
        while (VisitBatch(segment, file.Span, segment.Length, visit) is > 0 and var length)
        {
            UnconfirmedBatch = file.Slice(segment.Length, length);
            segment.Length += length;
        }

        if (Batch.HasHeaderFrom(file.Span, segment.Header.Salt, segment.Length + 1))
            throw Database.CorruptionError(
                segment.Path, $"its batch at offset {segment.Length} has a wrong checksum, but later batches follow it");
        Discarded = DiscardedWrite.Find(segment, file);
    }

    /// <summary>A segment gets its first batch only after the manifest lists it. Until then it can have any other content.</summary>
    private void RequireUnused(long number)
    {
        var path = folder.SegmentPath(number);
        var file = ReadFile(path).Span;
        if (SegmentHeader.Read(path, file) is { } header && header.Number == number
            && Batch.HasHeaderFrom(file, header.Salt, SegmentHeader.Bytes))
            throw Database.CorruptionError(folder.Manifest, $"it is an old copy, because it does not list {path}, which has data");
    }

    private ReadOnlyMemory<byte> ReadFile(string path)
    {
        using var file = folder.Disk.Open(path, FileAccess.Read);
        var length = (int)Math.Min(file.Length, Array.MaxLength);

        // Segments differ slightly in length. The reserve avoids an allocation for each longer one.
        if (_buffer.Length < length)
            _buffer = GC.AllocateUninitializedArray<byte>((int)Math.Min(length + (length / 8L), Array.MaxLength));
        return _buffer.AsMemory(0, file.Read(_buffer.AsSpan(0, length), 0));
    }
}
