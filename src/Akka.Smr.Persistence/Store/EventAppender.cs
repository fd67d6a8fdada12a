using Akka.Smr.Persistence.Protos;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Persistence.Store;

/// <summary>
/// Appends the events of persistent actors. One command commits a long write and issues its offsets, but leaves the events in their staged
/// parts. Each later <see cref="Sweep"/> turns one part into rows, and <see cref="PageReader"/> makes readers wait for those rows.
/// </summary>
internal sealed class EventAppender(
    JournalTables tables, ApplyContext apply, OffsetMarks marks, StreamIndex index, EventTable events, BlobTable blobs, SweepTimer sweep)
{
    // Bounds the size of the head, which every request reads.
    private const int MaxUnfinishedWrites = 8;

    private readonly WriterFence _fence = new(marks);

    public object? Append(Append append)
    {
        var (head, stream) = (tables.Head, tables.StreamOf(append.PersistenceId));
        if (head.ClosedReason.Length > 0)
            return tables.Refusal();
        if (_fence.Check(head, stream, append.Fence, append.Events[0].SequenceNr) is { } fenced)
            return fenced;

        foreach (var written in append.Events)
        {
            if (written.SequenceNr <= stream.Highest || written.SequenceNr == long.MaxValue)
            {
                return new CommandFailure(
                    $"The sequence number {written.SequenceNr} must be above {stream.Highest} and below {long.MaxValue}.");
            }

            if (!blobs.TryClaim(written.Payload.Blob))
                return BlobTable.Expired;
            events.Put(marks.NextOffset(head), RowOf(written, append.PersistenceId, append.Fence.Writer, apply.UtcNow.UtcTicks), stream);
            stream.Highest = written.SequenceNr;
        }

        stream.Writer = append.Fence.Writer;
        tables.SetStream(append.PersistenceId, stream);
        tables.Head = head;
        return marks.AreStored && append.WantsMark ? OffsetMarks.At(head, head.LastOffset) : null;
    }

    public object Commit(AppendParts append)
    {
        if (!marks.AreStored)
            return new CommandFailure("The journal was restored or bootstrapped during the write. Nothing was stored. Write it again.");
        var (head, stream) = (tables.Head, tables.StreamOf(append.PersistenceId));
        if (_fence.Check(head, stream, append.Fence, append.FirstSequenceNr) is { } fenced)
            return fenced;
        if (head.Unfinished.Count >= MaxUnfinishedWrites)
            return false;
        if (!blobs.TryClaim(append.Parts) || !append.Payloads.All(blobs.TryClaim))
            return BlobTable.Expired;

        var first = marks.NextOffset(head);
        head.LastOffset += append.Events - 1;
        head.Unfinished.Add(new UnfinishedWrite
        {
            PersistenceId = append.PersistenceId,
            Writer = append.Fence.Writer,
            Timestamp = apply.UtcNow.UtcTicks,
            Parts = append.Parts,
            StoredOffset = first - 1,
            LastOffset = head.LastOffset,
            StoredSequenceNr = append.FirstSequenceNr - 1,
            LastSequenceNr = append.LastSequenceNr,
        });
        (stream.Highest, stream.Writer, stream.LastOffset) = (append.LastSequenceNr, append.Fence.Writer, head.LastOffset);
        index.CloseRun(append.PersistenceId, stream);
        events.ListId(append.PersistenceId, stream, first);
        tables.SetStream(append.PersistenceId, stream);
        tables.Head = head;
        sweep.StartUnlessActive();
        return OffsetMarks.At(head, head.LastOffset);
    }

    /// <summary>Stores the rows of the next part of the oldest unfinished write, except those that were deleted meanwhile.</summary>
    public void StoreNextPart()
    {
        var head = tables.Head;
        if (head.Unfinished is not [var write, ..])
            return;

        // The commit has updated the stream's row.
        var stream = tables.StreamOf(write.PersistenceId);
        foreach (var written in EventsPart.Parser.ParseFrom(blobs.Take(write.Parts, write.StoredParts++)).Events)
        {
            (write.StoredOffset, write.StoredSequenceNr) = (write.StoredOffset + 1, written.SequenceNr);
            var row = RowOf(written, write.PersistenceId, write.Writer, write.Timestamp);
            if (written.SequenceNr > stream.DeletedTo)
                events.Put(write.StoredOffset, row, stream, isAppended: false);
            else
                blobs.Delete(written.Payload.Blob);
        }

        if (write.StoredParts == write.Parts.Parts)
            head.Unfinished.RemoveAt(0);
        tables.Head = head;
    }

    private static EventRow RowOf(EventRow written, string persistenceId, string writer, long timestamp) =>
        new(written) { PersistenceId = persistenceId, Writer = writer, Timestamp = timestamp };
}
