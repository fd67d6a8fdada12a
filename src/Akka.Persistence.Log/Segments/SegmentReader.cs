using System.Buffers;
using Akka.Persistence.Log.FileSystem;
using Akka.Persistence.Log.Storage;

namespace Akka.Persistence.Log.Segments;

/// <summary>Receives a record of a segment, or its outline. The bytes are valid only during the call.</summary>
internal delegate void RecordVisitor(SegmentRecord record, RecordLocation location);

/// <summary>
/// Reads and checks whole segments, and changes no file. It takes the records of a corrupt segment from its summary, and skips the corrupt
/// batches that no summary covers. Intact files that do not belong together cause an <see cref="InvalidDataException"/>.
/// </summary>
internal sealed class SegmentReader(SegmentFolder folder)
{
    private readonly ArrayBufferWriter<byte> _entries = new();
    private byte[] _buffer = [];

    /// <summary>
    /// The last batch of the last segment, if the manifest does not cover it. It may be only in the operating system's cache.
    /// </summary>
    public (int Offset, ReadOnlyMemory<byte> Bytes) UnconfirmedBatch { get; private set; }

    /// <summary>The invalid batch that ends the last segment, if any.</summary>
    public DiscardedWrite? Discarded { get; private set; }

    /// <summary>The segments that have lost unknown records since the journal was last written.</summary>
    public HashSet<Segment> WithGaps { get; } = [];

    /// <summary>The segments whose summary must be written, with its entries.</summary>
    public List<(Segment Segment, byte[] Entries)> Unsummarized { get; } = [];

    /// <summary>The entries of the last segment's summary.</summary>
    public ReadOnlySpan<byte> LastEntries => _entries.WrittenSpan;

    /// <summary>Visits the records of all segments in the order in which they were written, and returns the segments.</summary>
    public List<Segment> Load(Manifest manifest, RecordVisitor visit)
    {
        // A segment gets its first batch only after the manifest lists it, but the manifest's copy can lag.
        var listed = manifest.Segments.Count == 0 ? 0 : manifest.Segments[^1].Number;
        var last = folder.SegmentNumbers().Where(number => number > listed && HasData(number)).DefaultIfEmpty(listed).Max();
        if (last > listed && !manifest.IsCopy)
            throw Database.CorruptionError(
                folder.Manifest, $"it is an old copy, because it does not list {folder.SegmentPath(last)}, which has data");
        var entries = manifest.Segments.ToList();
        for (var number = listed + 1; number <= last; number++)
            entries.Add((number, SegmentHeader.Bytes));

        visit += SegmentSummary.Collect(_entries);
        return entries.ConvertAll(
            entry => LoadSegment(manifest, entry.Number, entry.Length, mayBeLonger: entry.Number >= listed, entry.Number == last, visit));
    }

    /// <summary>Returns a new summary of a sealed segment, or null if the segment is corrupt.</summary>
    public byte[]? Summarize(Segment segment)
    {
        var file = ReadFile(segment.Path, out _).Span;
        if (EndOfIntact(segment, file, segment.Length) < segment.Length)
            return null;
        VisitIntact(segment, file[..segment.Length], SegmentSummary.Collect(_entries));
        return SegmentSummary.ToBytes(segment, _entries.WrittenSpan);
    }

    private static string BadBatch(int offset) =>
        $"its batch at offset {offset} has a wrong checksum or is missing, although it was flushed";

    private static int EndOfIntact(Segment segment, ReadOnlySpan<byte> file, int limit)
    {
        var offset = SegmentHeader.Bytes;
        while (Batch.LengthOf(file[..Math.Min(file.Length, limit)], segment.Header.Salt, offset) is > 0 and var length)
            offset += length;
        return offset;
    }

    private static void VisitIntact(Segment segment, ReadOnlySpan<byte> file, RecordVisitor visit)
    {
        for (var offset = SegmentHeader.Bytes; Batch.DeclaredLengthOf(file, segment.Header.Salt, offset) is { } length; offset += length)
            Batch.Visit(segment, file.Slice(offset, length), offset, visit);
    }

    private Segment LoadSegment(Manifest manifest, long number, int confirmed, bool mayBeLonger, bool isLast, RecordVisitor visit)
    {
        var path = folder.SegmentPath(number);
        var file = ReadFile(path, out var failure);
        var header = SegmentHeader.Read(path, file.Span);
        if (header is { Journal: var journal } && journal != manifest.Journal)
            throw Database.CorruptionError(path, "it belongs to another journal than the manifest");
        if (header is { Number: var own } && own != number)
            throw Database.CorruptionError(path, $"it holds segment {own}, so it was renamed or copied there");

        var summary = SegmentSummary.Find(folder, manifest.Journal, number);
        if (summary is { Loss: 0 } && ((header ?? summary.Header) != summary.Header || (summary.Length > confirmed && !mayBeLonger)))
            summary = null;
        var segment = new Segment(path, header ?? summary?.Header ?? new(manifest.Journal, number, Batch.FirstSalt(file.Span), 0));
        var defect = failure is FileNotFoundException ? "it is missing, but the manifest lists it"
            : failure is not null ? $"it cannot be read ({failure.Message})"
            : header is null ? "its header is invalid"
            : file.Length < segment.Header.Capacity ? $"it has {file.Length} bytes, but was created with {segment.Header.Capacity}"
            : null;
        if (defect is not null)
            folder.MarkCorrupt(segment, defect);

        (UnconfirmedBatch, Discarded) = (default, null);
        _entries.ResetWrittenCount();
        if (summary is not null)
            VisitSummarized(segment, file.Span, summary, visit);
        if (segment.Loss > 0)
            return segment;

        var mark = mayBeLonger ? FlushMark.Read(file.Span) : 0;
        VisitBatches(segment, file, Math.Max(confirmed, mark), mayBeLonger, visit);
        if (mayBeLonger && !(manifest.IsFinal && segment.Length == confirmed && mark < confirmed))
            CheckEnd(segment, file, isWhole: defect is null, hasMark: header is not null || mark > 0, isLast);

        // The error may be temporary, whereas a loss affects every persistence id permanently.
        if (failure is not (null or FileNotFoundException) && WithGaps.Contains(segment))
            throw new IOException($"Cannot read {path}: {failure.Message}", failure);
        if (segment.IsCorrupt || segment.SummarizedLength != segment.Length)
            Unsummarized.Add((segment, _entries.WrittenSpan.ToArray()));
        return segment;
    }

    private void VisitSummarized(Segment segment, ReadOnlySpan<byte> file, SegmentSummary summary, RecordVisitor visit)
    {
        (segment.Length, segment.SummarizedLength, segment.Loss) = (summary.Length, summary.Length, summary.Loss);

        // After a loss, the numbers of the missing records may be in use again. So the summary counts even if the file is restored.
        if (summary.Loss > 0)
            folder.MarkCorrupt(segment, "it has lost unknown records");
        else if (EndOfIntact(segment, file, summary.Length) is var end && end < summary.Length)
            folder.MarkCorrupt(segment, BadBatch(end));
        if (segment.IsCorrupt)
            summary.Visit(segment, visit);
        else
            VisitIntact(segment, file[..summary.Length], visit);
    }

    /// <summary>
    /// A batch is written only after the previous one was flushed. So an invalid batch with a batch header after it was acknowledged, and
    /// is corrupt. Otherwise, unless it is confirmed, it is a write that a crash has interrupted, or the unused rest of the file.
    /// </summary>
    private void VisitBatches(Segment segment, ReadOnlyMemory<byte> file, int confirmed, bool mayBeLonger, RecordVisitor visit)
    {
        file = mayBeLonger ? file : file[..Math.Min(file.Length, confirmed)];
        while (true)
        {
            var offset = segment.Length;
            if (Batch.LengthOf(file.Span, segment.Header.Salt, offset) is > 0 and var length)
            {
                Batch.Visit(segment, file.Span.Slice(offset, length), offset, visit);
                segment.Length += length;
                if (offset >= confirmed)
                    UnconfirmedBatch = (offset, file.Slice(offset, length));
                continue;
            }

            var next = Batch.FindHeaderAfter(file.Span, segment.Header.Salt, offset);
            if (next is null && offset >= confirmed)
                return;
            AddGap(segment, BadBatch(offset));
            segment.Length = next ?? confirmed;
        }
    }

    /// <summary>A crash can tear the last write, but cannot shorten the file or damage its header. Either can hide batches.</summary>
    private void CheckEnd(Segment segment, ReadOnlyMemory<byte> file, bool isWhole, bool hasMark, bool isLast)
    {
        var isEndVisible = hasMark && file.Length - segment.Length >= (isWhole ? 0 : Batch.HeaderBytes);
        var discarded = isEndVisible ? DiscardedWrite.Find(segment, file) : null;
        if (!isEndVisible || (discarded is not null && !(isWhole && isLast)))
            AddGap(segment, BadBatch(segment.Length));
        else
            Discarded = discarded;
    }

    private void AddGap(Segment segment, string what)
    {
        folder.MarkCorrupt(segment, what);
        WithGaps.Add(segment);
    }

    private bool HasData(long number)
    {
        var path = folder.SegmentPath(number);
        var file = ReadFile(path, out var failure).Span;
        return failure is not null
            ? throw new IOException($"Cannot read {path}: {failure.Message}", failure)
            : SegmentHeader.Read(path, file) is { } header && header.Number == number
                && Batch.FindHeaderAfter(file, header.Salt, SegmentHeader.Bytes - 1) is not null;
    }

    private ReadOnlyMemory<byte> ReadFile(string path, out IOException? failure)
    {
        failure = null;
        try
        {
            using var file = folder.Disk.Open(path, FileAccess.Read);
            var length = (int)Math.Min(file.Length, Array.MaxLength);

            // Segments differ slightly in length. The reserve avoids an allocation for each longer one.
            if (_buffer.Length < length)
                _buffer = GC.AllocateUninitializedArray<byte>((int)Math.Min(length + (length / 8L), Array.MaxLength));
            return _buffer.AsMemory(0, file.Read(_buffer.AsSpan(0, length), 0));
        }
        catch (IOException lost) when (DiskErrors.IsLost(lost))
        {
            failure = lost;
            return default;
        }
    }
}
