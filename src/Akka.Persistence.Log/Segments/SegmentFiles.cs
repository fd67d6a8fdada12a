using System.Security.Cryptography;
using Akka.Persistence.Log.FileSystem;

namespace Akka.Persistence.Log.Segments;

/// <summary>
/// The segments of a journal and their manifest. Records are appended to the last segment, the active one. A segment is durable before the
/// manifest lists it, and is deleted or reused only after the manifest has durably dropped it.
/// </summary>
/// <param name="folder">The folder.</param>
/// <param name="manifestPath">The file to which the manifest is written.</param>
/// <param name="journal">The journal's id.</param>
/// <param name="segments">The existing segments, in ascending order.</param>
/// <param name="capacity">The size of new segments.</param>
internal sealed class SegmentFiles(SegmentFolder folder, string manifestPath, Guid journal, List<Segment> segments, int capacity)
    : IDisposable
{
    /// <summary>The number of removed segments that are kept for reuse, which saves filling a new file with zeros.</summary>
    public const int MaxSpares = 4;

    private const int PageBytes = 4096;
    private const int MaxFillBytes = 256 << 10;
    private const int InitialBatchBytes = 16 << 10;

    private readonly Stack<Segment> _spares = [];
    private IDiskFile? _active;
    private (Segment Segment, IDiskFile File)? _lastRead;

    // The batch that the next flush writes, starting with the space for its header.
    private byte[] _batch = new byte[InitialBatchBytes];
    private int _batchLength = Batch.HeaderBytes;

    // The batches that this run has written to the active segment.
    private (long Bytes, int Count) _written;

    /// <summary>The segments that are no longer written.</summary>
    public IEnumerable<Segment> Sealed => segments.SkipLast(1);

    public int Capacity => capacity;

    /// <summary>
    /// Makes everything that was loaded durable, and deletes the files that the manifest does not list. After a failed flush, the operating
    /// system may show data that is not on the disk, and a later flush may do nothing. So all data that may be affected is written again.
    /// </summary>
    /// <param name="unconfirmed">The active segment's last batch, unless the manifest covers it.</param>
    public void Recover(ReadOnlySpan<byte> unconfirmed)
    {
        if (segments is [.., var last])
        {
            _active = folder.Disk.Open(last.Path, FileAccess.ReadWrite);
            if (!unconfirmed.IsEmpty)
                _active.Write(unconfirmed, last.Length - unconfirmed.Length);

            // Without this, a later interrupted write could supply the missing part of a batch that has now been discarded.
            _active.Write(new byte[Batch.HeaderBytes], last.Length);
            FlushMark.Write(_active, 0);
            _active.Flush();
        }

        WriteManifest();
        if (manifestPath == folder.Manifest)
            folder.DeleteLeftovers([.. folder.SegmentNumbers().Except(segments.Select(static segment => segment.Header.Number))]);
    }

    /// <summary>
    /// Starts a new segment if the active one is full. Call it before each atomic change. The change then goes into one batch, and extends
    /// the file if it does not fit.
    /// </summary>
    /// <param name="hasEvents">False for a change that needs next to no space. It may overfill a segment, so that a disk without room for
    /// another segment still accepts deletions.</param>
    public void Reserve(bool hasEvents)
    {
        if (segments is [.., var last] && (long)last.Length + _batchLength < last.Header.Capacity * (hasEvents ? 1L : 2L))
            return;
        Flush();
        StartSegment();
    }

    /// <summary>Adds a record to the batch. The caller fills <paramref name="record"/> before the next call.</summary>
    public RecordLocation Add(long sequenceNr, int length, out Span<byte> record)
    {
        if (_batch.Length - _batchLength < length)
            Array.Resize(ref _batch, (int)Math.Min(Math.Max(2L * _batch.Length, (long)_batchLength + length), Array.MaxLength));
        record = _batch.AsSpan(_batchLength, length);
        var location = new RecordLocation(sequenceNr, segments[^1], segments[^1].Length + _batchLength, length);
        _batchLength += length;
        return location;
    }

    /// <summary>Makes the batch durable, with one flush.</summary>
    public void Flush()
    {
        if (_batchLength == Batch.HeaderBytes)
            return;
        var (segment, length) = (segments[^1], _batchLength);
        Batch.WriteHeader(_batch.AsSpan(0, length), segment.Header.Salt, segment.Length);
        _active!.Write(_batch.AsSpan(0, length), segment.Length);
        FlushMark.Write(_active, segment.Length);
        _active.Flush();
        segment.Length += length;
        _written = (_written.Bytes + length, _written.Count + 1);
        _batchLength = Batch.HeaderBytes;
        if (_batch.Length > Math.Max(capacity, InitialBatchBytes))
            _batch = new byte[InitialBatchBytes];
    }

    /// <summary>Reads from a segment. Returns false if the file ends too early.</summary>
    public bool TryRead(Segment segment, int offset, Span<byte> buffer)
    {
        if (_lastRead?.Segment != segment)
        {
            CloseLastRead();
            _lastRead = (segment, folder.Disk.Open(segment.Path, FileAccess.Read));
        }

        return _lastRead.Value.File.Read(buffer, offset) == buffer.Length;
    }

    /// <summary>Removes the sealed segments that have no live record, and writes the manifest.</summary>
    public void RemoveEmpty()
    {
        // The batch may hold the deletions and copies that have emptied the segments.
        Flush();
        var removed = Sealed.Where(static segment => segment.LiveBytes == 0).ToHashSet();
        segments.RemoveAll(removed.Contains);
        DiscardedWrite.DeleteCopiesExcept(folder, segments);
        WriteManifest();
        CloseLastRead();
        foreach (var segment in removed)
        {
            if (!segment.MustBeDeleted && _spares.Count < MaxSpares && segment.Header.Capacity == capacity
                && segment.Length < capacity + (capacity / 2))
                _spares.Push(segment);
            else
                folder.Disk.Delete(segment.Path);
        }
    }

    /// <summary>Deletes the files that are kept for reuse.</summary>
    public void DeleteSpares()
    {
        while (_spares.TryPop(out var spare))
            folder.Disk.Delete(spare.Path);
    }

    /// <summary>Marks the segments that have more than live records, and seals the active one if it is among them.</summary>
    public void MarkForScrub()
    {
        DeleteSpares();
        var files = folder.Disk.Files(folder.Path);
        foreach (var segment in segments)
            segment.MustBeDeleted |= segment.HasGarbage || !HasCleanTail(segment) || DiscardedWrite.HasCopy(files, segment);
        if (segments is [.., { MustBeDeleted: true }])
            StartSegment();
    }

    public void Dispose()
    {
        CloseLastRead();
        _active?.Dispose();
    }

    private bool HasCleanTail(Segment segment)
    {
        if (segment.HasCleanTail)
            return true;
        using var file = folder.Disk.Open(segment.Path, FileAccess.Read);
        var buffer = new byte[InitialBatchBytes];
        for (long offset = segment.Length, end = file.Length; offset < end; offset += buffer.Length)
        {
            if (buffer.AsSpan(0, file.Read(buffer, offset)).ContainsAnyExcept((byte)0))
                return false;
        }

        return segment.HasCleanTail = true;
    }

    private void StartSegment()
    {
        var number = segments is [.., var last] ? last.Header.Number + 1 : 1;
        var salt = BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long)));

        // Linux caches a file in units of the size in which it was first written, and each flush writes whole units. Small units suit
        // small batches, but take twice as long to fill.
        var average = Math.Clamp(_written.Bytes / Math.Max(1, _written.Count), PageBytes, MaxFillBytes);
        var segment = new Segment(folder.SegmentPath(number), new SegmentHeader(journal, number, salt, capacity))
        {
            FillBytes = 1 << (int)long.Log2(average),
        };
        _written = default;
        _active?.Dispose();
        _active = null;
        _active = CreateFile(segment);
        folder.Disk.FlushFolder(folder.Path);
        segments.Add(segment);
        WriteManifest();
    }

    private IDiskFile CreateFile(Segment segment)
    {
        Segment? spare;
        while (_spares.TryPop(out spare) && spare.FillBytes > 2 * segment.FillBytes)
            folder.Disk.Delete(spare.Path);
        if (spare is not null)
        {
            folder.Disk.Move(spare.Path, segment.Path);
            segment.FillBytes = spare.FillBytes;
        }

        var file = spare is null ? folder.Disk.CreateFile(segment.Path) : folder.Disk.Open(segment.Path, FileAccess.ReadWrite);
        try
        {
            if (spare is null)
                Preallocate(file, segment.FillBytes);
            file.Write(segment.Header.ToBytes(), 0);
            file.Flush();
            return file;
        }
        catch
        {
            // On a full disk, the partial file would take the space that reopening the journal needs.
            file.Dispose();
            folder.Disk.Delete(segment.Path);
            throw;
        }
    }

    /// <summary>Fills a file with zeros. A flush of data that overwrites them needs no change of the file system's metadata.</summary>
    private void Preallocate(IDiskFile file, int fillBytes)
    {
        // Each flush also writes the header, so its page is cached as a unit of its own.
        var zeros = new byte[fillBytes];
        if (fillBytes > PageBytes)
            file.Write(zeros.AsSpan(0, Math.Min(PageBytes, capacity)), 0);
        for (var offset = 0; offset < capacity; offset += zeros.Length)
            file.Write(zeros.AsSpan(0, Math.Min(zeros.Length, capacity - offset)), offset);
    }

    private void WriteManifest() => folder.Replace(
        manifestPath, new Manifest(journal, [.. segments.Select(static segment => (segment.Header.Number, segment.Length))]).ToBytes());

    private void CloseLastRead()
    {
        _lastRead?.File.Dispose();
        _lastRead = null;
    }
}
