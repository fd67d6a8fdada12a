using System.Text;
using Akka.Smr.Persistence.Protos;
using Google.Protobuf;

namespace Akka.Smr.Persistence.Store;

/// <content>Appends events, and fences stale writers.</content>
internal sealed partial class JournalMachine
{
    /// <summary>Returns true if a writer knows the stored history, so that its next event continues that history.</summary>
    private static bool MayWrite(StreamRow stream, Fence fence, long sequenceNr)
    {
        if (sequenceNr <= stream.Highest)
            return false;

        // The last writer can know more than is stored only if the journal was restored.
        if (IsLastWriter(stream, fence))
            return stream.Highest >= fence.Seen;
        return fence.HasSeen ? stream.Highest == fence.Seen && !fence.Continues : stream.Highest == 0 || stream.Highest == sequenceNr - 1;
    }

    private static bool IsLastWriter(StreamRow stream, Fence fence) =>
        fence.Writer == stream.Writer && (fence.Writer.Length > 0 || (fence.Continues && stream.Highest == fence.Seen));

    /// <summary>Returns the reply that refuses a stale writer, and null for one that may write this number.</summary>
    private Fenced? Check(HeadRow head, StreamRow stream, Fence fence, long sequenceNr)
    {
        if (HasMarks && fence.Mark is { } mark)
        {
            if (!Holds(head, mark))
                return new Fenced { Highest = stream.Highest, Reason = FenceReason.Lost };

            // The mark proves that the stored events up to the number are the ones that the writer knows.
            fence = new Fence { Writer = fence.Writer, Seen = fence.Seen };
        }

        return MayWrite(stream, fence, sequenceNr) ? null : new Fenced { Highest = stream.Highest };
    }

    /// <summary>Returns the state of a persistence id. All its fields are zero if the id is unknown.</summary>
    private StreamRow StreamOf(string persistenceId) => StreamRow.Parser.ParseFrom(_streams.Get(persistenceId) ?? []);

    private void SetStream(string persistenceId, StreamRow stream) => _streams[persistenceId] = stream.ToByteArray();

    private object? Append(Append append)
    {
        var (head, stream) = (Head, StreamOf(append.PersistenceId));
        if (head.ClosedReason.Length > 0)
            return Refusal();
        if (Check(head, stream, append.Fence, append.Events[0].SequenceNr) is { } fenced)
            return fenced;

        foreach (var written in append.Events)
        {
            if (written.SequenceNr <= stream.Highest || written.SequenceNr == long.MaxValue)
                return Fail($"The sequence number {written.SequenceNr} must be above {stream.Highest} and below {long.MaxValue}.");
            if (!TryClaim(written.Payload.Blob))
                return Fail(UploadExpired);
            var row = new EventRow(written)
            {
                PersistenceId = append.PersistenceId,
                Writer = append.Fence.Writer,
                Timestamp = Apply.UtcNow.UtcTicks,
            };
            PutEvent(NextOffset(head), row, stream);
            stream.Highest = row.SequenceNr;
        }

        stream.Writer = append.Fence.Writer;
        SetStream(append.PersistenceId, stream);
        Head = head;
        return HasMarks && append.WantsMark ? MarkAt(head, head.LastOffset) : null;
    }

    /// <summary>
    /// Stores an event with its index rows at a free offset, and lists its id. The caller claims the event's blob, updates the highest
    /// number and the last offset, and stores the stream's row.
    /// </summary>
    private void PutEvent(long offset, EventRow row, StreamRow stream)
    {
        _events[offset] = row.ToByteArray();
        _numbers[(row.PersistenceId, row.SequenceNr)] = Numbers.ToRow(offset);
        foreach (var tag in row.Tags)
            _tags[(tag, offset)] = [];
        if (HasMarks)
            stream.LastOffset = Math.Max(stream.LastOffset, offset);
        if (stream.ListedAt != 0)
            return;
        stream.ListedAt = offset;
        _ids[offset] = Encoding.UTF8.GetBytes(row.PersistenceId);
    }

    /// <summary>Removes an existing event with its index rows and its blob. The caller updates the stream's row.</summary>
    private void RemoveEvent(long offset)
    {
        var row = EventRow.Parser.ParseFrom(_events[offset]);
        _events.Remove(offset);
        _numbers.Remove((row.PersistenceId, row.SequenceNr));
        foreach (var tag in row.Tags)
            _tags.Remove((tag, offset));
        DeleteBlob(row.Payload.Blob);
    }

    /// <summary>Removes an id from the list if it has no events after its deletion mark. The caller stores the stream's row.</summary>
    private void UnlistIfEmpty(string persistenceId, StreamRow stream)
    {
        if (stream.ListedAt == 0 || _numbers.Scan((persistenceId, stream.DeletedTo + 1), (persistenceId, long.MaxValue), 1).Count > 0)
            return;
        _ids.Remove(stream.ListedAt);
        stream.ListedAt = 0;
    }
}
