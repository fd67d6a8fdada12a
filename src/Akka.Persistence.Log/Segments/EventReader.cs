using System.Buffers;
using Akka.Persistence.Log.Events;
using Akka.Persistence.Log.FileSystem;

namespace Akka.Persistence.Log.Segments;

/// <summary>Reads the records of live events, checks each against the index, and notes the corrupt ones in their segments.</summary>
internal sealed class EventReader(SegmentFolder folder) : IDisposable
{
    // Events with smaller gaps between them are read with one call.
    private const int MaxReadGap = 4096;

    private (Segment Segment, IDiskFile File)? _open;

    /// <summary>Visits some events of a stream. The record of a corrupt event has no bytes.</summary>
    public void Visit(StreamIndex stream, ReadOnlySpan<RecordLocation> locations, RecordVisitor visit)
    {
        for (int count; !locations.IsEmpty; locations = locations[count..])
        {
            count = 1;
            while (count < locations.Length && IsNear(locations[count - 1], locations[count])
                && locations[count].Offset - locations[0].Offset < JournalLimits.MaxReadBytes)
                count++;
            VisitTogether(stream, locations[..count], visit);
        }
    }

    /// <summary>Closes the file that was read last. The next read opens its file again.</summary>
    public void Dispose()
    {
        _open?.File.Dispose();
        _open = null;
    }

    private static bool IsNear(RecordLocation one, RecordLocation next) =>
        one.Segment == next.Segment && next.Offset - one.Offset - one.Length is >= 0 and <= MaxReadGap;

    private void VisitTogether(StreamIndex stream, ReadOnlySpan<RecordLocation> locations, RecordVisitor visit)
    {
        var (segment, start) = (locations[0].Segment, locations[0].Offset);
        var length = locations[^1].Offset + locations[^1].Length - start;

        // The pool would keep the buffer of a huge event.
        var rented = length <= 8 * JournalLimits.MaxReadBytes ? ArrayPool<byte>.Shared.Rent(length) : null;
        var buffer = rented ?? new byte[length];
        try
        {
            var isComplete = TryRead(segment, start, buffer.AsSpan(0, length));
            foreach (var location in locations)
            {
                var bytes = buffer.AsSpan(location.Offset - start, location.Length);
                var isIntact = (isComplete || TryRead(segment, location.Offset, bytes))
                    && new SegmentRecord(bytes).IsIntactEvent(stream.Number, location.SequenceNr);
                if (!isIntact)
                    folder.MarkCorrupt(segment, $"event {location.SequenceNr} of {stream.Id} has a wrong checksum or is missing");
                if (isIntact && location.Length > SegmentRecord.PlaceholderBytes)
                    segment.RemoveLost(location);
                else
                    segment.AddLost(location, stream);
                visit(isIntact ? new SegmentRecord(bytes) : default, location);
            }
        }
        finally
        {
            if (rented is not null)
                ArrayPool<byte>.Shared.Return(rented);
        }
    }

    private bool TryRead(Segment segment, int offset, Span<byte> buffer)
    {
        try
        {
            if (_open?.Segment != segment)
            {
                Dispose();
                _open = (segment, folder.Disk.Open(segment.Path, FileAccess.Read));
            }

            return _open.Value.File.Read(buffer, offset) == buffer.Length;
        }
        catch (IOException failure) when (DiskErrors.IsLost(failure))
        {
            return false;
        }
    }
}
