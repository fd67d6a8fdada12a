using System.Buffers;
using Akka.Persistence.Log.Events;
using Akka.Persistence.Log.Storage;

namespace Akka.Persistence.Log.Segments;

/// <summary>
/// A journal in append-only segment files that all persistence ids share. To free the space of deleted events, compaction copies the live
/// records of a segment to the end of the journal, and the segment is then removed. docs/internals/formats.md specifies the files.
/// </summary>
internal sealed class SegmentJournal : IJournalStore
{
    /// <summary>The maximum size of one write. With the largest segment size, it keeps all offsets below 2^31.</summary>
    public const int MaxWriteBytes = 1 << 30;

    // Events with smaller gaps between them are read with one call.
    private const int MaxReadGap = 4096;

    private readonly SegmentFolder _folder;
    private readonly JournalIndex _index;
    private readonly SegmentFiles _files;
    private bool _hasSweptSinceBegin;

    private SegmentJournal(SegmentFolder folder, JournalIndex index, SegmentFiles files) =>
        (_folder, _index, _files) = (folder, index, files);

    public IReadOnlyCollection<string> Ids => _index.Ids;

    public bool NeedsSweep => NextToFree() is not null;

    /// <summary>Opens a journal for reading, and changes no file. Throws <see cref="InvalidDataException"/> if it is corrupt.</summary>
    public static SegmentJournal OpenReadOnly(SegmentFolder folder, Manifest manifest) =>
        Load(new SegmentReader(folder), folder, manifest, folder.Manifest, capacity: 0);

    /// <summary>Opens a journal. Throws <see cref="InvalidDataException"/> without changing any file if it is corrupt.</summary>
    /// <param name="folder">The folder.</param>
    /// <param name="manifest">The stored manifest, or an empty one for a new journal.</param>
    /// <param name="manifestPath">The file to which the manifest is written from now on.</param>
    /// <param name="capacity">The size of new segments.</param>
    /// <param name="warn">Receives a message if the last write is discarded.</param>
    public static SegmentJournal Open(
        SegmentFolder folder, Manifest manifest, string manifestPath, int capacity, Action<string>? warn = null)
    {
        var reader = new SegmentReader(folder);
        var journal = Load(reader, folder, manifest, manifestPath, capacity);
        try
        {
            if (reader.Discarded?.Keep(folder) is { } warning)
                warn?.Invoke(warning);
            journal._files.Recover(reader.UnconfirmedBatch.Span);
            return journal;
        }
        catch
        {
            journal.Dispose();
            throw;
        }
    }

    public void Begin() => _hasSweptSinceBegin = false;

    public void Commit() => _files.Flush();

    /// <summary>Records the final length in the manifest, so that corruption of even the last write is detected.</summary>
    public void PrepareForClose()
    {
        _files.RemoveEmpty();
        _files.DeleteSpares();
    }

    public void Append(IReadOnlyList<(string Id, StoredEvent Event)> events)
    {
        JournalLimits.CheckAppend(this, events);
        var bytes = 0L;
        foreach (var (id, added) in events)
            bytes += SegmentRecord.LengthOf(added) + (Contains(id) ? 0 : SegmentRecord.LengthOf(id));
        if (bytes > MaxWriteBytes)
            throw JournalLimits.Refused(
                $"The events of {events[0].Id} cannot be written: they have {bytes} bytes, and the limit for one write is {MaxWriteBytes}. "
                + "Persist fewer or smaller events at once.");

        _files.Reserve(hasEvents: true);
        foreach (var (id, added) in events)
        {
            var stream = _index.Find(id) ?? WriteState(_index.Add(id), id, deleted: 0);
            stream.Add(_files.Add(added.SequenceNr, (int)SegmentRecord.LengthOf(added), out var record));
            SegmentRecord.WriteEvent(record, stream.Number, added);
        }
    }

    /// <summary>Adds a new persistence id whose events up to a sequence number are all deleted.</summary>
    public void AddDeleted(string id, long highest)
    {
        _files.Reserve(hasEvents: false);
        WriteState(_index.Add(id), id, highest);
    }

    public long HighestOf(string id) => _index.Find(id)?.Highest ?? 0;

    public bool Contains(string id) => _index.Find(id) is not null;

    public List<StoredEvent> Read(string id, long from, long to, long maxCount)
    {
        var events = new List<StoredEvent>();
        if (_index.Find(id) is not { } stream)
            return events;

        var wanted = stream.From(from);
        var (count, limit) = (0, Math.Min(wanted.Length, Math.Min(maxCount, JournalLimits.MaxReadCount)));
        for (var bytes = 0; count < limit && bytes < JournalLimits.MaxReadBytes && wanted[count].SequenceNr <= to; count++)
            bytes += wanted[count].Length;
        for (wanted = wanted[..count]; !wanted.IsEmpty; wanted = wanted[count..])
        {
            count = 1;
            while (count < wanted.Length && IsNear(wanted[count - 1], wanted[count]))
                count++;
            ReadTogether(id, stream, wanted[..count], events);
        }

        return events;
    }

    public void Delete(string id, long to)
    {
        if (_index.Find(id) is not { } stream || Math.Min(to, stream.Highest) <= stream.Deleted)
            return;
        _files.Reserve(hasEvents: false);
        WriteState(stream, id, Math.Min(to, stream.Highest)).RemoveDeleted();
    }

    /// <summary>Removes the empty segments, or else compacts one segment. The id does not matter, because ids share segments.</summary>
    public bool Sweep(string id)
    {
        // One step for each flush bounds the delay of writers. The caller that took the step calls again.
        if (_hasSweptSinceBegin || NextToFree() is not { } segment)
            return false;
        _hasSweptSinceBegin = true;
        if (segment.LiveBytes == 0)
            _files.RemoveEmpty();
        else
            new SegmentReader(_folder).Visit(segment, CopyIfLive);
        return true;
    }

    public void BeginScrub() => _files.MarkForScrub();

    public bool ContinueScrub(string id)
    {
        if (!_files.Sealed.Any(static segment => segment.MustBeDeleted))
        {
            _folder.Disk.FlushFolder(_folder.Path);
            return false;
        }

        Begin();
        Sweep(id);
        Commit();
        return true;
    }

    public void Dispose() => _files.Dispose();

    private static SegmentJournal Load(SegmentReader reader, SegmentFolder folder, Manifest manifest, string manifestPath, int capacity)
    {
        var index = new JournalIndex();
        var segments = reader.Load(manifest, index.Load);
        index.FinishLoading(folder.Path);
        return new SegmentJournal(folder, index, new SegmentFiles(folder, manifestPath, manifest.Journal, segments, capacity));
    }

    private static bool IsNear(RecordLocation one, RecordLocation next) =>
        one.Segment == next.Segment && next.Offset - one.Offset - one.Length is >= 0 and <= MaxReadGap;

    /// <summary>
    /// Returns the sealed segment with the lowest share of live bytes, if freeing it is worth the copying. That is so if at most a
    /// sixteenth of it is live, or if all garbage exceeds all live bytes by two segments. Less than half of it is then live, so copying
    /// always gains space. The allowance avoids copying events that are about to be deleted. A scrub's segments come first.
    /// </summary>
    private Segment? NextToFree()
    {
        var (sparsest, total, live) = ((Segment?)null, 0L, 0L);
        foreach (var segment in _files.Sealed)
        {
            if (segment.MustBeDeleted)
                return segment;
            (total, live) = (total + segment.Length, live + segment.LiveBytes);
            if (sparsest is null || (long)segment.LiveBytes * sparsest.Length < (long)sparsest.LiveBytes * segment.Length)
                sparsest = segment;
        }

        return sparsest is not null && (sparsest.LiveBytes <= sparsest.Length / 16 || total > 2 * (live + _files.Capacity))
            ? sparsest
            : null;
    }

    private void CopyIfLive(SegmentRecord record, RecordLocation location)
    {
        var stream = _index[record.Stream];
        if (!stream.IsLive(location))
            return;
        _files.Reserve(hasEvents: record.Kind == RecordKind.Event);
        var copy = _files.Add(location.SequenceNr, location.Length, out var bytes);
        record.Bytes.CopyTo(bytes);
        if (record.Kind == RecordKind.Event)
            stream.Move(copy);
        else
            stream.SetState(copy);
    }

    private StreamIndex WriteState(StreamIndex stream, string id, long deleted)
    {
        stream.SetState(_files.Add(deleted, SegmentRecord.LengthOf(id), out var record));
        SegmentRecord.WriteStream(record, stream.Number, deleted, id);
        return stream;
    }

    private void ReadTogether(string id, StreamIndex stream, ReadOnlySpan<RecordLocation> locations, List<StoredEvent> events)
    {
        var (segment, start) = (locations[0].Segment, locations[0].Offset);
        var length = locations[^1].Offset + locations[^1].Length - start;

        // The pool would keep the buffer of a huge event.
        var rented = length <= 8 * JournalLimits.MaxReadBytes ? ArrayPool<byte>.Shared.Rent(length) : null;
        var buffer = rented ?? new byte[length];
        try
        {
            var isComplete = _files.TryRead(segment, start, buffer.AsSpan(0, length));
            foreach (var location in locations)
            {
                var record = new SegmentRecord(buffer.AsSpan(location.Offset - start, location.Length));
                if (!isComplete || record.Stream != stream.Number || record.SequenceNr != location.SequenceNr
                    || record.ReadEvent() is not { } read)
                    throw new RefusedException(
                        Database.CorruptionError(segment.Path, $"event {location.SequenceNr} of {id} has a wrong checksum"));
                events.Add(read);
            }
        }
        finally
        {
            if (rented is not null)
                ArrayPool<byte>.Shared.Return(rented);
        }
    }
}
