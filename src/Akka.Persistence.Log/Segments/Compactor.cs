using System.Runtime.InteropServices;
using Akka.Persistence.Log.FileSystem;

namespace Akka.Persistence.Log.Segments;

/// <summary>
/// Copies the live records of a segment to the end of the journal, and then removes the segment. A corrupt event is never copied. It keeps
/// its segment until it is deleted, or until an erasure replaces it with a placeholder that is just as unreadable.
/// </summary>
internal sealed class Compactor(SegmentFolder folder, JournalIndex index, SegmentFiles files, EventReader reader)
{
    private const int TailReadBytes = 16 << 10;

    public bool HasWork => NextToFree() is not null;

    /// <summary>Seals or compacts one segment, or removes the empty ones. Returns false if there is nothing to do.</summary>
    public bool Step()
    {
        if (NextToFree() is not { } segment)
            return false;
        if (segment == files.All[^1])
            files.Seal();
        else if (segment.LiveBytes == 0)
            RemoveEmpty();
        else
            CopyLive(segment);
        return true;
    }

    public void RemoveEmpty()
    {
        reader.Dispose();
        files.Remove([.. files.Sealed.Where(segment => segment.LiveBytes == 0 && !IsKept(segment))]);
    }

    /// <summary>Marks the segments that have more than live records, and seals the active one if it is among them.</summary>
    public void MarkForScrub()
    {
        files.DeleteSpares();
        var names = folder.Disk.Files(folder.Path);
        foreach (var segment in files.All)
        {
            segment.MustBeDeleted |=
                segment.HasGarbage || segment.IsCorrupt || !HasCleanTail(segment) || DiscardedWrite.HasCopy(names, segment);
        }

        if (files.All is [.., { MustBeDeleted: true }])
            files.Seal();
    }

    /// <summary>Reads the live events of a segment, which updates its <see cref="Segment.Lost"/>.</summary>
    public void FindLost(Segment segment)
    {
        foreach (var (stream, events) in LiveRecordsOf(segment))
            reader.Visit(stream, CollectionsMarshal.AsSpan(events), static (_, _) => { });
    }

    /// <summary>True if nothing can be copied from a segment, but it may have the only remains of events that are not deleted.</summary>
    private bool IsKept(Segment segment) => !segment.MustBeDeleted && (segment.LiveBytes > 0
        ? segment.IsCorrupt && segment.LiveBytes == segment.LostBytes
        : segment.HasUnnamedEvents || (segment.Loss > 0 && index.HasUncertainEvents));

    /// <summary>
    /// Returns the sealed segment with the lowest share of live bytes, if freeing it is worth the copying. That is so if at most a
    /// sixteenth of it is live, or if all garbage exceeds all live bytes by two segments. Less than half of it is then live, so copying
    /// always gains space. The allowance avoids copying events that are about to be deleted, and does not apply on a full disk.
    /// Empty segments come first, because their removal needs no space. Corrupt ones and those of a scrub follow.
    /// </summary>
    private Segment? NextToFree()
    {
        if (files.All is not [.., var active])
            return null;
        var (sparsest, urgent, total, live) = ((Segment?)null, active.IsCorrupt ? active : null, 0L, 0L);
        foreach (var segment in files.Sealed)
        {
            if (IsKept(segment))
                continue;
            if (segment.LiveBytes == 0)
                return segment;
            if (segment.MustBeDeleted || segment.IsCorrupt)
                urgent ??= segment;
            (total, live) = (total + segment.Length, live + segment.LiveBytes);
            if (sparsest is null || (long)segment.LiveBytes * sparsest.Length < (long)sparsest.LiveBytes * segment.Length)
                sparsest = segment;
        }

        if (urgent is not null)
            return urgent;
        if (sparsest is not null
            && (sparsest.LiveBytes <= sparsest.Length / (files.IsShortOfSpace ? 2 : 16) || total > 2 * (live + files.Capacity)))
            return sparsest;
        var garbage = active.Length - active.LiveBytes;
        return files.IsShortOfSpace && garbage > Math.Max(active.Length, active.Header.Capacity) / 2 ? active : null;
    }

    private void CopyLive(Segment segment)
    {
        foreach (var (stream, events) in LiveRecordsOf(segment))
        {
            if (stream.State?.Segment == segment)
            {
                files.ReserveForCleanup(hasEvents: false);
                stream.WriteState(files, stream.Deleted);
            }

            reader.Visit(stream, CollectionsMarshal.AsSpan(events), (record, location) => Copy(stream, record, location));
        }
    }

    private void Copy(StreamIndex stream, SegmentRecord record, RecordLocation location)
    {
        if (record.Bytes.IsEmpty && !location.Segment.MustBeDeleted)
            return;
        files.ReserveForCleanup(hasEvents: true);
        var copy = files.Add(location.SequenceNr, Math.Max(record.Bytes.Length, SegmentRecord.PlaceholderBytes), out var bytes);
        stream.Move(copy);
        if (copy.Length > SegmentRecord.PlaceholderBytes)
        {
            record.Bytes.CopyTo(bytes);
            return;
        }

        SegmentRecord.WritePlaceholder(bytes, stream.Number, location.SequenceNr);
        copy.Segment.AddLost(copy, stream);
    }

    /// <summary>Returns the streams with live records in a segment, and their events there. The summary saves a full search.</summary>
    private Dictionary<StreamIndex, List<RecordLocation>> LiveRecordsOf(Segment segment)
    {
        var (found, bytes) = (new Dictionary<StreamIndex, List<RecordLocation>>(), 0);
        if (segment.SummarizedLength == segment.Length)
        {
            SegmentSummary.FindComplete(folder, segment)?.Visit(segment, (record, location) =>
            {
                if (index.Find(record.Stream) is { } stream && stream.IsLive(location))
                    Add(stream, location);
            });
        }

        if (bytes == segment.LiveBytes)
            return found;
        found.Clear();
        foreach (var stream in index.Streams)
        {
            Add(stream, stream.State!.Value);
            foreach (var location in stream.From(0))
                Add(stream, location);
        }

        return found;

        void Add(StreamIndex stream, RecordLocation location)
        {
            if (location.Segment != segment)
                return;
            bytes += location.Length;
            var events = CollectionsMarshal.GetValueRefOrAddDefault(found, stream, out _) ??= [];
            if (location != stream.State)
                events.Add(location);
        }
    }

    private bool HasCleanTail(Segment segment)
    {
        if (segment.HasCleanTail)
            return true;
        try
        {
            using var file = folder.Disk.Open(segment.Path, FileAccess.Read);
            var buffer = new byte[TailReadBytes];
            for (long offset = segment.Length, end = file.Length; offset < end; offset += buffer.Length)
            {
                if (buffer.AsSpan(0, file.Read(buffer, offset)).ContainsAnyExcept((byte)0))
                    return false;
            }
        }
        catch (IOException failure) when (DiskErrors.IsLost(failure))
        {
            return false;
        }

        return segment.HasCleanTail = true;
    }
}
