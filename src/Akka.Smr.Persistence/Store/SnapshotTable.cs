using Akka.Smr.Persistence.Protos;
using Akka.Smr.StateMachines;
using Google.Protobuf;

namespace Akka.Smr.Persistence.Store;

/// <summary>Stores the snapshots of persistent actors.</summary>
internal sealed class SnapshotTable(JournalTables tables, OffsetMarks marks, BlobTable blobs)
{
    /// <summary>The maximum number of snapshots that one request examines.</summary>
    private const int MaxRows = 64;

    private readonly WriterFence _fence = new(marks);

    public object? Put(PutSnapshot put)
    {
        if (put.SequenceNr == long.MaxValue)
            return new CommandFailure($"A snapshot's sequence number must be below {long.MaxValue}.");
        var (key, sender) = ((put.PersistenceId, put.SequenceNr), marks.RecoveryOf(put.Known));
        var replaced = tables.Snapshots.Get(key) is { } bytes ? SnapshotRow.Parser.ParseFrom(bytes) : null;
        if (replaced is not null && IsSavedAfter(replaced, sender))
            return new Fenced { Reason = FenceReason.Superseded };
        if (put.Fence is { } fence && tables.StreamOf(put.PersistenceId) is var stream
            && !(WriterFence.IsLastWriter(stream, fence) && stream.Highest >= put.SequenceNr))
        {
            var head = tables.Head;
            if (_fence.Check(head, stream, fence, put.SequenceNr) is { } fenced)
                return fenced;

            // The claim takes an offset, so that an incarnation that has seen it is refused if it is lost.
            if (marks.AreStored)
                (stream.LastOffset, tables.Head) = (marks.NextOffset(head), head);
            tables.SetStream(put.PersistenceId, new StreamRow(stream) { Highest = put.SequenceNr, Writer = fence.Writer });
        }

        if (!blobs.TryClaim(put.Row.Payload.Blob))
            return BlobTable.Expired;
        blobs.Delete(replaced?.Payload.Blob);
        tables.Snapshots[key] = new SnapshotRow(put.Row) { SavedBy = sender }.ToByteArray();
        return null;
    }

    public object? Find(SnapshotRange range)
    {
        // The first row nearly always matches, and each row may be large.
        var limit = range.MinTimestamp == 0 && range.MaxTimestamp == DateTime.MaxValue.Ticks ? 1 : MaxRows;
        var (id, rows) = (range.PersistenceId, RowsIn(range, limit, descending: true));
        foreach (var (number, row) in rows)
        {
            if (IsInTime(row, range))
                return new FoundSnapshot { SequenceNr = number, Row = row, Mark = marks.Of(id, tables.StreamOf(id)) };
        }

        return rows.Count < limit ? null : new Remaining { Range = new SnapshotRange(range) { MaxSequenceNr = rows[^1].Number - 1 } };
    }

    /// <summary>Removes the first snapshots of a range. Returns the rest of the range, null if it has no more, or a refusal.</summary>
    public object? Remove(RemoveSnapshots remove)
    {
        var (range, sender) = (remove.Range, marks.RecoveryOf(remove.Known));
        var rows = RowsIn(range, MaxRows, descending: false);
        if (rows.Exists(one => IsInTime(one.Row, range) && IsSavedAfter(one.Row, sender) && one.Number <= remove.Known.Seen))
            return new Fenced { Reason = FenceReason.Superseded };
        foreach (var (number, row) in rows)
        {
            if (!IsInTime(row, range))
                continue;
            tables.Snapshots.Remove((range.PersistenceId, number));
            blobs.Delete(row.Payload.Blob);
        }

        return rows.Count < MaxRows ? null : new Remaining { Range = new SnapshotRange(range) { MinSequenceNr = rows[^1].Number + 1 } };
    }

    private static bool IsInTime(SnapshotRow row, SnapshotRange range) =>
        row.Timestamp >= range.MinTimestamp && row.Timestamp <= range.MaxTimestamp;

    private static bool IsSavedAfter(SnapshotRow row, RecoveredAt? sender) =>
        sender is not null && row.SavedBy is { } saver && (saver.Index, saver.Ticks).CompareTo((sender.Index, sender.Ticks)) > 0;

    private List<(long Number, SnapshotRow Row)> RowsIn(SnapshotRange range, int limit, bool descending)
    {
        var (id, from, to) = (range.PersistenceId, range.MinSequenceNr, Numbers.After(range.MaxSequenceNr));
        var rows = from < to ? tables.Snapshots.Scan((id, from), (id, to), limit, descending) : [];
        return [.. rows.Select(static row => (row.Key.Number, SnapshotRow.Parser.ParseFrom(row.Value)))];
    }
}
