using System.Buffers;
using Akka.Persistence.Log.Events;
using Akka.Persistence.Log.FileSystem;
using Akka.Persistence.Log.Storage;

namespace Akka.Persistence.Log.Segments;

/// <summary>
/// The segments of a journal and their manifest. Records are appended to the last segment, the active one. A segment is durable before the
/// manifest lists it, and is deleted or reused only after the manifest has durably dropped it.
/// </summary>
internal sealed class SegmentFiles : IDisposable
{
    private const int InitialBatchBytes = 16 << 10;

    private readonly SegmentFolder _folder;
    private readonly string _manifestPath;
    private readonly Guid _journal;
    private readonly List<Segment> _segments;
    private readonly SpaceReserve _reserve;
    private readonly SegmentSupply _supply;

    // The entries of the active segment's summary.
    private readonly ArrayBufferWriter<byte> _entries = new();
    private readonly RecordVisitor _summarize;
    private IDiskFile? _active;
    private bool _hasRefusedEvents;

    // The batch that the next flush writes, starting with the space for its header.
    private byte[] _batch = new byte[InitialBatchBytes];
    private int _batchLength = Batch.HeaderBytes;

    // The batches that this run has written to the active segment.
    private (long Bytes, int Count) _written;

    /// <param name="folder">The folder.</param>
    /// <param name="manifestPath">The file to which the manifest is written.</param>
    /// <param name="journal">The journal's id.</param>
    /// <param name="segments">The existing segments, in ascending order.</param>
    /// <param name="capacity">The size of new segments.</param>
    public SegmentFiles(SegmentFolder folder, string manifestPath, Guid journal, List<Segment> segments, int capacity)
    {
        (_folder, _manifestPath, _journal, _segments, Capacity) = (folder, manifestPath, journal, segments, capacity);
        Background = new BackgroundWork(folder.Schedule, folder.Faults);
        _reserve = new SpaceReserve(folder.Disk, folder.Reserve, IsCommitted ? capacity : 0);
        _supply = new SegmentSupply(folder, journal, capacity, Background, _reserve);
        _summarize = SegmentSummary.Collect(_entries);
    }

    public IReadOnlyList<Segment> All => _segments;

    /// <summary>The segments that are no longer written.</summary>
    public IEnumerable<Segment> Sealed => _segments.Take(_segments.Count - 1);

    public int Capacity { get; }

    public BackgroundWork Background { get; }

    public bool IsShortOfSpace => _hasRefusedEvents || _reserve.IsDepleted;

    // False during a migration, which writes only segments and the pending manifest.
    private bool IsCommitted => _manifestPath == _folder.Manifest;

    private long AverageBatchBytes => _written.Bytes / Math.Max(1, _written.Count);

    /// <summary>
    /// Makes everything that was loaded durable, and deletes the files that the manifest does not list. After a failed flush, the operating
    /// system may show data that is not on the disk, and a later flush may do nothing. So all data that may be affected is written again.
    /// </summary>
    public void Recover(SegmentReader loaded)
    {
        var unconfirmed = loaded.UnconfirmedBatch;
        if (_segments is [.., var last] && (!last.IsCorrupt || !unconfirmed.Bytes.IsEmpty))
        {
            _active = _folder.Disk.Open(last.Path, FileAccess.ReadWrite);
            if (!unconfirmed.Bytes.IsEmpty)
                _active.Write(unconfirmed.Bytes.Span, unconfirmed.Offset);
            if (!last.IsCorrupt)
            {
                // Without this, a later interrupted write could supply the missing part of a batch that has now been discarded.
                _reserve.Run(() => _active.Write(new byte[Batch.HeaderBytes], last.Length));
                FlushMark.Write(_active, 0);
            }

            _active.Flush();
        }

        _entries.Write(loaded.LastEntries);
        foreach (var (segment, entries) in loaded.Unsummarized)
            WriteSummary(segment, entries);
        if (_segments is [.., { IsCorrupt: true }])
            Seal();
        else
            WriteManifest();
        if (IsCommitted)
            DeleteUnlisted();
        Background.Post(_reserve.FillMinimum);
        Background.Drain();
    }

    /// <summary>
    /// Starts a new segment if the active one is full. Call it or <see cref="ReserveForCleanup"/> before each atomic change. The change
    /// then goes into one batch, and extends the file if it does not fit. Throws <see cref="RefusedException"/> if the disk is full.
    /// </summary>
    public void ReserveForEvents(long bytes)
    {
        if (!HasRoom(capacities: 1))
            StartSegment(mayUseReserve: false);

        // A batch that fails would close the journal, and fail the deletions in it.
        var (start, end) = (Math.Max(_segments[^1].Length, _segments[^1].Header.Capacity), _segments[^1].Length + bytes + _batchLength);
        if (end > start && _folder.Disk.SpaceOf(_folder.Path).Free < end - start + InitialBatchBytes)
            Extend(start, end);
    }

    /// <summary>Prepares for a deletion or a copy, which may use the reserved space. A deletion may also overfill a segment.</summary>
    public void ReserveForCleanup(bool hasEvents)
    {
        if (!HasRoom(capacities: hasEvents ? 1 : 2))
            StartSegment(mayUseReserve: true);
    }

    /// <summary>Starts a new segment, so that the active one can be compacted.</summary>
    public void Seal() => StartSegment(mayUseReserve: true);

    /// <summary>Adds a record to the batch. The caller fills <paramref name="record"/> before the next call.</summary>
    public RecordLocation Add(long sequenceNr, int length, out Span<byte> record)
    {
        if (_batch.Length - _batchLength < length)
            Array.Resize(ref _batch, (int)Math.Min(Math.Max(2L * _batch.Length, (long)_batchLength + length), Array.MaxLength));
        record = _batch.AsSpan(_batchLength, length);
        var location = new RecordLocation(sequenceNr, _segments[^1], _segments[^1].Length + _batchLength, length);
        _batchLength += length;
        return location;
    }

    /// <summary>Makes the batch durable, with one flush.</summary>
    public void Flush()
    {
        if (_batchLength == Batch.HeaderBytes)
            return;
        var (segment, length) = (_segments[^1], _batchLength);
        Batch.WriteHeader(_batch.AsSpan(0, length), segment.Header.Salt, segment.Length);
        if (segment.Length + length > segment.Header.Capacity)
            _reserve.Run(WriteBatch);
        else
            WriteBatch();
        FlushMark.Write(_active!, segment.Length);
        _active!.Flush();
        Batch.Visit(segment, _batch.AsSpan(0, length), segment.Length, _summarize);
        segment.Length += length;
        _written = (_written.Bytes + length, _written.Count + 1);
        _batchLength = Batch.HeaderBytes;
        if (_batch.Length > Math.Max(Capacity, InitialBatchBytes))
            _batch = new byte[InitialBatchBytes];
        if (!_supply.IsPreparing && segment.Length >= segment.Header.Capacity / 2)
            _supply.Prepare(segment.Header.Number + 1, AverageBatchBytes);
    }

    /// <summary>Removes sealed segments that have no live record, and writes the manifest.</summary>
    public void Remove(IReadOnlyCollection<Segment> removed)
    {
        // The batch may hold the deletions and copies that have emptied the segments.
        Flush();
        _segments.RemoveAll(removed.ToHashSet().Contains);
        WriteManifest();
        foreach (var segment in removed)
            _supply.Retire(segment, IsShortOfSpace);
        Segment[] kept = [.. _segments];
        Background.Post(() => DiscardedWrite.DeleteCopiesExcept(_folder, kept));
    }

    /// <summary>Deletes the spare files, and records that the manifest is final. Call it directly after <see cref="Remove"/>.</summary>
    public void Close()
    {
        _supply.Clear();
        SummarizeActive();
        var manifest = ManifestBytes();
        if (IsCommitted)
            Background.Post(() => _folder.Disk.WriteUnflushed(_folder.PendingManifest, manifest));
        Background.Drain();
    }

    /// <summary>Writes the summary of the batches that the active segment has by now.</summary>
    public void SummarizeActive()
    {
        if (_segments is [.., var last] && last.SummarizedLength != last.Length)
            WriteSummary(last, _entries.WrittenSpan);
    }

    /// <inheritdoc cref="SegmentSupply.Clear"/>
    public void DeleteSpares() => _supply.Clear();

    /// <summary>Deletes what the background or an earlier run has failed to delete.</summary>
    public void DeleteUnlisted()
    {
        Background.Drain();
        var listed = _segments.Select(static segment => segment.Header.Number).ToList();
        foreach (var number in _folder.SummaryNumbers().Except(listed))
            _folder.Disk.Delete(_folder.SummaryPath(number));
        DiscardedWrite.DeleteCopiesExcept(_folder, _segments);
        _folder.DeleteLeftovers([.. _folder.SegmentNumbers().Except(listed).Except(_supply.Numbers())]);
    }

    public void WriteManifest()
    {
        var manifest = ManifestBytes();
        _reserve.Run(() => _folder.Replace(_manifestPath, manifest));
        if (IsCommitted)
            Background.Post(() => _folder.Disk.WriteUnflushed(_folder.ManifestCopy, manifest));
    }

    public void Dispose()
    {
        // No job may run once the folder is opened again.
        Background.Drain();
        _active?.Dispose();
    }

    private bool HasRoom(long capacities) =>
        _segments is [.., { IsCorrupt: false } last] && (long)last.Length + _batchLength < last.Header.Capacity * capacities;

    private void WriteBatch() => _active!.Write(_batch.AsSpan(0, _batchLength), _segments[^1].Length);

    private void Extend(long start, long end)
    {
        try
        {
            for (var (zeros, offset) = (new byte[InitialBatchBytes], start); offset < end; offset += zeros.Length)
                _active!.Write(zeros.AsSpan(0, (int)Math.Min(zeros.Length, end - offset)), offset);
        }
        catch (IOException failure) when (IsCommitted && DiskErrors.IsFull(failure))
        {
            _hasRefusedEvents = true;
            throw Refusals.DiskFull(_folder.Path, end - start, failure);
        }
    }

    private void StartSegment(bool mayUseReserve)
    {
        Flush();
        Segment segment;
        try
        {
            segment = _supply.Take(_segments is [.., var last] ? last.Header.Number + 1 : 1, AverageBatchBytes, mayUseReserve);
        }
        catch (IOException failure) when (IsCommitted && DiskErrors.IsFull(failure))
        {
            _hasRefusedEvents = true;
            throw Refusals.DiskFull(_folder.Path, 2L * Capacity, failure);
        }

        _hasRefusedEvents &= mayUseReserve;
        SummarizeActive();
        _entries.ResetWrittenCount();
        _written = default;
        _active?.Dispose();
        _active = _folder.Disk.Open(segment.Path, FileAccess.ReadWrite);
        _segments.Add(segment);
        WriteManifest();
    }

    /// <summary>The summary of an intact segment can be rebuilt, so only that of a corrupt one is flushed.</summary>
    private void WriteSummary(Segment segment, ReadOnlySpan<byte> entries)
    {
        var (path, length) = (_folder.SummaryPath(segment.Header.Number), segment.Length);
        var summary = SegmentSummary.ToBytes(segment, entries);
        if (segment.IsCorrupt)
        {
            Background.Drain();
            _reserve.Run(() => _folder.Replace(path, summary));
            segment.SummarizedLength = length;
        }
        else if (IsCommitted)
        {
            Background.Post(() =>
            {
                _folder.Disk.WriteUnflushed(path, summary);
                segment.SummarizedLength = length;
            });
        }
    }

    private byte[] ManifestBytes() =>
        new Manifest(_journal, [.. _segments.Select(static segment => (segment.Header.Number, segment.Length))]).ToBytes();
}
