using System.Buffers;
using Akka.Persistence.Log.FileSystem;
using Akka.Persistence.Log.Storage;

namespace Akka.Persistence.Log.Segments;

/// <summary>
/// One pass that compares the files of an open journal with their checksums. Each step has three parts, which never overlap: the writing
/// thread chooses a range, the background reads it from the disk, and the writing thread acts on the result.
/// </summary>
internal sealed class SegmentVerifier
{
    private const int ReadBytes = 256 << 10;

    // The pass ends with the segment that was active at its start, so that writers cannot prolong it.
    private long? _lastNumber;
    private long _number;
    private int _offset;

    // The current step. After the last segment, it checks the journal's other files.
    private readonly List<string> _badFiles = [];
    private Segment? _segment;
    private string? _defect;
    private int _end;
    private long _bytes;

    /// <summary>Starts a step. Call <see cref="Finish"/> when the task has completed.</summary>
    public Task Begin(SegmentJournal journal, int maxBytes)
    {
        var all = journal.Files.All;
        _lastNumber ??= all.Count == 0 ? 0 : all[^1].Header.Number;
        var segment = all.FirstOrDefault(segment => segment.Header.Number >= _number && segment.Header.Number <= _lastNumber);
        if (segment is not null && segment != _segment)
            (_number, _offset, _end) = (segment.Header.Number, 0, segment.Length);
        (_segment, _defect, _bytes) = (segment, null, 0);
        _badFiles.Clear();
        if (segment is { IsCorrupt: true })
            return Task.CompletedTask;

        var checksSummary = journal.IsWritable && segment is not null && segment != all[^1];
        var read = new Task(() =>
        {
            if (segment is null)
                CheckOtherFiles(journal.Folder);
            else if ((_defect = CheckBatches(journal.Folder, segment, maxBytes)) is null && _offset >= _end && checksSummary)
                CheckSummary(journal.Folder, segment);
        });
        journal.Files.Background.Post(() => read.RunSynchronously(TaskScheduler.Default));
        return read;
    }

    /// <summary>Completes a step, outside a group of changes. A sweep then moves the intact records out of a corrupt segment.</summary>
    public VerifiedStep Finish(SegmentJournal journal)
    {
        var (folder, files) = (journal.Folder, journal.Files);
        _badFiles.ForEach(path => folder.Faults.OnCorrupt(path, "it is missing or has a wrong checksum"));
        var findings = _badFiles.ConvertAll(static path => new Finding(path));
        if (_segment is not { } segment)
        {
            if (journal.IsWritable)
                RenewOtherFiles(folder, files);

            // At the end, because compaction moves placeholders during the pass.
            findings.AddRange(files.All.Where(static each => !each.IsCorrupt).SelectMany(LostIn));
            return new VerifiedStep(_bytes, 1, findings);
        }

        // A segment that was removed meanwhile may have been reused while it was read.
        if (files.All.Contains(segment) && (_defect is not null || segment.IsCorrupt))
        {
            if (_defect is not null)
            {
                folder.MarkCorrupt(segment, _defect);
                findings.Add(new Finding(segment.Path));
            }

            journal.Compactor.FindLost(segment);
            findings.AddRange(LostIn(segment));
        }

        if (_offset >= _end || segment.IsCorrupt)
            _number++;
        return new VerifiedStep(_bytes, files.All.Count(each => each.Header.Number < _number) / (files.All.Count + 1.0), findings);
    }

    private static IEnumerable<Finding> LostIn(Segment segment) =>
        segment.Lost.GroupBy(static lost => lost.Value.Id, static lost => lost.Key.SequenceNr)
            .Select(numbers => new Finding(segment.Path, numbers.Key, numbers.Min(), numbers.Max()));

    /// <summary>Checks whole batches until the limit is reached. Returns the defect, if there is one.</summary>
    private string? CheckBatches(SegmentFolder folder, Segment segment, int maxBytes)
    {
        var buffer = ArrayPool<byte>.Shared.Rent(ReadBytes);
        try
        {
            using var file = folder.Disk.Open(segment.Path, FileAccess.Read);
            if (_offset == 0)
            {
                // The unused rest of the active segment stays cached, or each write would have to read its page first.
                file.DropCache(_end + Batch.HeaderBytes >= segment.Header.Capacity ? 0 : _end);
                _offset = file.Read(buffer.AsSpan(0, SegmentHeader.Bytes), 0);
                if (SegmentHeader.Read(segment.Path, buffer.AsSpan(0, _offset)) != segment.Header)
                    return "its header is invalid";
                if (file.Length < segment.Header.Capacity)
                    return $"it has {file.Length} bytes, but was created with {segment.Header.Capacity}";
            }

            while (_offset < _end && _bytes < Math.Max(1, maxBytes))
            {
                var length = Batch.Verify(file, segment.Header.Salt, _offset, buffer);
                if (length == 0)
                    return $"its batch at offset {_offset} has a wrong checksum or is missing";
                (_offset, _bytes) = (_offset + length, _bytes + length);
            }

            return null;
        }
        catch (IOException failure) when (DiskErrors.IsLost(failure))
        {
            return $"it cannot be read ({failure.Message})";
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    private void CheckSummary(SegmentFolder folder, Segment segment)
    {
        if (SegmentSummary.FindComplete(folder, segment, dropsCache: true) is { } summary)
        {
            _bytes += summary.Entries.Length;
            return;
        }

        var path = folder.SummaryPath(segment.Header.Number);
        if (segment.SummarizedLength == segment.Length)
            _badFiles.Add(path);
        segment.SummarizedLength = 0;
        if (new SegmentReader(folder).Summarize(segment) is not { } rebuilt)
            return;
        try
        {
            folder.Disk.WriteUnflushed(path, rebuilt);
            segment.SummarizedLength = segment.Length;
        }
        catch (IOException failure)
        {
            // The next pass tries again.
            folder.Faults.OnWriteFailed(failure);
        }
    }

    private void CheckOtherFiles(SegmentFolder folder)
    {
        if (Manifest.Find(folder.Manifest, folder.Disk, dropsCache: true) is null)
            _badFiles.Add(folder.Manifest);
        if (!folder.Disk.TryRead(folder.Marker, dropsCache: true).AsSpan().SequenceEqual(FormatMarker.ToBytes()))
            _badFiles.Add(folder.Marker);
    }

    /// <summary>The manifest's copy and the active segment's summary may be outdated anyway, so they are written without a check.</summary>
    private void RenewOtherFiles(SegmentFolder folder, SegmentFiles files)
    {
        if (_badFiles.Contains(folder.Marker))
            folder.Replace(folder.Marker, FormatMarker.ToBytes());
        files.WriteManifest();
        files.SummarizeActive();
    }
}
