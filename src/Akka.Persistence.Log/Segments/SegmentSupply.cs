using System.Security.Cryptography;
using Akka.Persistence.Log.FileSystem;
using Akka.Persistence.Log.Storage;

namespace Akka.Persistence.Log.Segments;

/// <summary>
/// Creates, reuses and deletes the segment files that the manifest does not list. The writing thread decides, and the background does the
/// I/O. A file whose deletion fails remains until the next start or erasure.
/// </summary>
internal sealed class SegmentSupply(SegmentFolder folder, Guid journal, int capacity, BackgroundWork background, SpaceReserve reserve)
{
    /// <summary>The number of removed segments that are kept for reuse at first, which saves filling a new file with zeros.</summary>
    public const int InitialSpares = 4;

    private const int MaxSpareBytes = 128 << 20;
    private const int MaxSpares = 32;
    private const int PageBytes = 4096;

    private static readonly byte[] Zeros = new byte[256 << 10];

    private readonly Stack<Segment> _spares = [];
    private (Segment Segment, Lazy<Exception?> Creation)? _next;

    // The limit grows by one for each file that is created after one was deleted because of the limit.
    private int _spareLimit = InitialSpares;
    private int _deletedOverLimit;

    public bool IsPreparing => _next is not null;

    /// <summary>Starts to create the segment that <see cref="Take"/> will return.</summary>
    public void Prepare(long number, long averageBatchBytes)
    {
        var (segment, spare) = Plan(number, averageBatchBytes);
        _next = (segment, background.Post(() => CreateBesideReserve(segment, spare)));
    }

    /// <summary>Returns an empty, durable segment. It is created on this thread unless the background has started to do so.</summary>
    public Segment Take(long number, long averageBatchBytes, bool mayUseReserve)
    {
        (var next, _next) = (_next, null);
        if (next is { Creation.Value: null, Segment: var prepared })
            return prepared;

        // Queued deletions may free the space that was lacking.
        background.Drain();
        var (segment, spare) = Plan(number, averageBatchBytes);
        if (mayUseReserve && spare is null)
            reserve.Run(() => Create(segment, null));
        else
            CreateBesideReserve(segment, spare);
        return segment;
    }

    /// <summary>Reuses or deletes a segment that the manifest has durably dropped.</summary>
    public void Retire(Segment segment, bool isShortOfSpace)
    {
        background.Post(() => folder.Disk.Delete(folder.SummaryPath(segment.Header.Number)));
        var isReusable = !isShortOfSpace && !segment.MustBeDeleted && !segment.IsCorrupt && segment.Header.Capacity == capacity
            && segment.Length < capacity + (capacity / 2);
        if (isReusable && _spares.Count < _spareLimit)
        {
            _spares.Push(segment);
            return;
        }

        _deletedOverLimit += isReusable ? 1 : 0;
        Delete(segment);
    }

    /// <summary>Starts to delete the spare files and the prepared one, which may all have the bytes of deleted events.</summary>
    public void Clear()
    {
        while (_spares.TryPop(out var spare))
            Delete(spare);

        // The name will be used again, so this deletion must not stay in the queue.
        (var next, _next) = (_next, null);
        if (next is { Creation.Value: null, Segment.Path: var path })
            folder.Disk.Delete(path);
    }

    /// <summary>Returns the numbers of the files that are kept for later use.</summary>
    public IEnumerable<long> Numbers() =>
        _spares.Append(_next?.Segment).OfType<Segment>().Select(static segment => segment.Header.Number);

    private void Delete(Segment segment) => background.Post(() =>
    {
        folder.Disk.Delete(segment.Path);
        if (reserve.IsDepleted)
            reserve.Fill();
    });

    private (Segment Segment, Segment? Spare) Plan(long number, long averageBatchBytes)
    {
        // Linux caches a file in units of the size in which it was first written, and each flush writes whole units. Small units suit
        // small batches, but take twice as long to fill.
        var fillBytes = 1 << (int)long.Log2(Math.Clamp(averageBatchBytes, PageBytes, Zeros.Length));
        Segment? spare;
        while (_spares.TryPop(out spare) && spare.FillBytes > 2 * fillBytes)
            Delete(spare);
        if (spare is null && _deletedOverLimit > 0 && _spareLimit < Math.Min(MaxSpares, MaxSpareBytes / capacity))
            (_spareLimit, _deletedOverLimit) = (_spareLimit + 1, _deletedOverLimit - 1);

        var header = new SegmentHeader(journal, number, BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long))), capacity);
        return (new Segment(folder.SegmentPath(number), header) { FillBytes = spare?.FillBytes ?? fillBytes }, spare);
    }

    private void CreateBesideReserve(Segment segment, Segment? spare)
    {
        if (spare is null && segment.Header.Number > 1)
            reserve.Fill();
        Create(segment, spare);
    }

    private void Create(Segment segment, Segment? spare)
    {
        try
        {
            if (spare is not null)
                folder.Disk.Move(spare.Path, segment.Path);
            using var file = spare is null ? folder.Disk.CreateFile(segment.Path) : folder.Disk.Open(segment.Path, FileAccess.ReadWrite);
            if (file.Length < capacity)
                Preallocate(file, Math.Max(PageBytes, segment.FillBytes));
            file.Write(segment.Header.ToBytes(), 0);
            file.Flush();
            folder.Disk.FlushFolder(folder.Path);
        }
        catch
        {
            // On a full disk, the partial file would take the space that deletions need.
            folder.Disk.Delete(segment.Path);
            throw;
        }
    }

    /// <summary>Fills a file with zeros. A flush of data that overwrites them needs no change of the file system's metadata.</summary>
    private void Preallocate(IDiskFile file, int fillBytes)
    {
        // Each flush also writes the header, so its page is cached as a unit of its own.
        if (fillBytes > PageBytes)
            file.Write(Zeros.AsSpan(0, Math.Min(PageBytes, capacity)), 0);
        for (var offset = 0; offset < capacity; offset += fillBytes)
            file.Write(Zeros.AsSpan(0, Math.Min(fillBytes, capacity - offset)), offset);
    }
}
