using System.Text;
using Akka.Smr.Persistence.Protos;

namespace Akka.Smr.Persistence.Store;

/// <summary>Stores and deletes events with their index rows. A deletion hides events at once, and removes their rows in steps.</summary>
internal sealed class EventTable(JournalTables tables, StreamIndex index, OffsetMarks marks, BlobTable blobs, SweepTimer sweep)
{
    // From version 2 on, this many tags count as one more event towards the limit of a command.
    private const int TagsPerEvent = 8;

    /// <summary>
    /// Stores an event with its index rows at a free offset, and lists its id. The caller claims the event's blob, updates the highest
    /// number and the last offset, and stores the stream's row. Only an appended event may share a row of the index.
    /// </summary>
    public void Put(long offset, EventRow row, StreamRow stream, bool isAppended = true)
    {
        tables.Events.Put(offset, row);
        if (isAppended)
            index.Append(row.PersistenceId, stream, row.SequenceNr, offset);
        else
            index.Insert(row.PersistenceId, row.SequenceNr, offset);
        foreach (var tag in row.Tags)
            tables.Tags[(tag, offset)] = [];
        if (marks.AreStored)
            stream.LastOffset = Math.Max(stream.LastOffset, offset);
        ListId(row.PersistenceId, stream, offset);
    }

    /// <summary>Lists an id at an offset, unless it is listed. The caller stores the stream's row.</summary>
    public void ListId(string persistenceId, StreamRow stream, long offset)
    {
        if (stream.ListedAt != 0)
            return;
        stream.ListedAt = offset;
        tables.Ids[offset] = Encoding.UTF8.GetBytes(persistenceId);
    }

    /// <summary>Removes an existing event with its tags and its blob. The caller updates the index and the stream's row.</summary>
    /// <returns>The number of its tags.</returns>
    public int Remove(long offset)
    {
        var row = EventRow.Parser.ParseFrom(tables.Events[offset]);
        tables.Events.Remove(offset);
        foreach (var tag in row.Tags)
            tables.Tags.Remove((tag, offset));
        blobs.Delete(row.Payload.Blob);
        return row.Tags.Count;
    }

    /// <summary>Deletes the events of a persistence id up to a number. Returns the reply, which is null.</summary>
    public object? DeleteTo(string persistenceId, long sequenceNr)
    {
        var stream = tables.StreamOf(persistenceId);
        var mark = Math.Min(sequenceNr, stream.Highest);
        if (mark <= stream.DeletedTo)
            return null;
        stream.DeletedTo = mark;
        if (marks.AreStored)
            stream.LastOffset = marks.LastOffsetOf(persistenceId, stream);
        UnlistIfEmpty(persistenceId, stream);
        tables.SetStream(persistenceId, stream);
        if (RemoveUpTo(persistenceId, mark, SweepTimer.Rows) >= SweepTimer.Rows)
        {
            tables.Deletions[persistenceId] = Numbers.ToRow(mark);
            sweep.StartUnlessActive();
        }

        return null;
    }

    /// <summary>Removes the next rows of deleted events.</summary>
    public void RemoveDeleted()
    {
        var left = SweepTimer.Rows;
        while (left > 0 && tables.Deletions.Range(1) is [var (persistenceId, mark)])
        {
            left -= RemoveUpTo(persistenceId, Numbers.FromRow(mark), left);
            if (left-- > 0)
                tables.Deletions.Remove(persistenceId);
        }
    }

    /// <summary>Removes an id from the list if it has no events after its deletion mark. The caller stores the stream's row.</summary>
    private void UnlistIfEmpty(string persistenceId, StreamRow stream)
    {
        if (stream.ListedAt == 0 || index.Scan(persistenceId, stream, stream.DeletedTo + 1, long.MaxValue, 1).Count > 0
            || tables.Head.Unfinished.Any(write => write.PersistenceId == persistenceId && write.LastSequenceNr > stream.DeletedTo))
        {
            return;
        }

        tables.Ids.Remove(stream.ListedAt);
        stream.ListedAt = 0;
    }

    /// <summary>Removes the first events of an id up to a number. Returns the work done. Below the limit, none remain.</summary>
    private int RemoveUpTo(string persistenceId, long mark, int limit)
    {
        var (stream, work, last) = (tables.StreamOf(persistenceId), 0, 0L);
        foreach (var (number, offset) in index.Scan(persistenceId, stream, 0, mark + 1, limit))
        {
            var tags = Remove(offset);
            (work, last) = (work + 1 + (marks.AreStored ? tags / TagsPerEvent : 0), number);
            if (work >= limit)
                break;
        }

        index.RemoveUpTo(persistenceId, stream, last);

        // This changes no row, but replaces the single removals in memory.
        if (work >= limit)
            tables.Offsets.RemoveRange((persistenceId, 0), (persistenceId, last + 1));
        return work;
    }
}
