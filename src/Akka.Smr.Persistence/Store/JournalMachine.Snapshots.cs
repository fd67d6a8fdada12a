using Akka.Smr.Persistence.Protos;
using Google.Protobuf;

namespace Akka.Smr.Persistence.Store;

/// <content>Stores the snapshots of persistent actors.</content>
internal sealed partial class JournalMachine
{
    /// <summary>The maximum number of snapshots that one request examines.</summary>
    private const int SnapshotRows = 64;

    private static bool IsInTime(SnapshotRow row, SnapshotRange range) =>
        row.Timestamp >= range.MinTimestamp && row.Timestamp <= range.MaxTimestamp;

    private static bool IsSavedAfter(SnapshotRow row, RecoveredAt? sender) =>
        sender is not null && row.SavedBy is { } saver && (saver.Index, saver.Ticks).CompareTo((sender.Index, sender.Ticks)) > 0;

    /// <summary>Returns the recovery of a command's sender. One after the end of the log read an earlier journal of this name.</summary>
    private RecoveredAt? RecoveryOf(Fence? known) =>
        !HasMarks || known?.RecoveredAt is not { } recovery ? null : recovery.Index < Apply.Index ? recovery : new RecoveredAt();

    private object? PutSnapshot(PutSnapshot put)
    {
        if (put.SequenceNr == long.MaxValue)
            return Fail($"A snapshot's sequence number must be below {long.MaxValue}.");
        var (key, sender) = ((put.PersistenceId, put.SequenceNr), RecoveryOf(put.Known));
        var replaced = _snapshots.Get(key) is { } bytes ? SnapshotRow.Parser.ParseFrom(bytes) : null;
        if (replaced is not null && IsSavedAfter(replaced, sender))
            return new Fenced { Reason = FenceReason.Superseded };
        if (put.Fence is { } fence && StreamOf(put.PersistenceId) is var stream
            && !(IsLastWriter(stream, fence) && stream.Highest >= put.SequenceNr))
        {
            var head = Head;
            if (Check(head, stream, fence, put.SequenceNr) is { } fenced)
                return fenced;

            // The claim takes an offset, so that an incarnation that has seen it is refused if it is lost.
            if (HasMarks)
                (stream.LastOffset, Head) = (NextOffset(head), head);
            SetStream(put.PersistenceId, new StreamRow(stream) { Highest = put.SequenceNr, Writer = fence.Writer });
        }

        if (!TryClaim(put.Row.Payload.Blob))
            return Fail(UploadExpired);
        DeleteBlob(replaced?.Payload.Blob);
        _snapshots[key] = new SnapshotRow(put.Row) { SavedBy = sender }.ToByteArray();
        return null;
    }

    private object? FindSnapshot(SnapshotRange range)
    {
        // The first row nearly always matches, and each row may be large.
        var limit = range.MinTimestamp == 0 && range.MaxTimestamp == DateTime.MaxValue.Ticks ? 1 : SnapshotRows;
        var (id, rows) = (range.PersistenceId, SnapshotsIn(range, limit, descending: true));
        foreach (var (number, row) in rows)
        {
            if (IsInTime(row, range))
                return new FoundSnapshot { SequenceNr = number, Row = row, Mark = MarkOf(id, StreamOf(id)) };
        }

        return rows.Count < limit ? null : new Remaining { Range = new SnapshotRange(range) { MaxSequenceNr = rows[^1].Number - 1 } };
    }

    /// <summary>Removes the first snapshots of a range. Returns the rest of the range, null if it has no more, or a refusal.</summary>
    private object? RemoveSnapshots(RemoveSnapshots remove)
    {
        var (range, sender) = (remove.Range, RecoveryOf(remove.Known));
        var rows = SnapshotsIn(range, SnapshotRows, descending: false);
        if (rows.Exists(one => IsInTime(one.Row, range) && IsSavedAfter(one.Row, sender) && one.Number <= remove.Known.Seen))
            return new Fenced { Reason = FenceReason.Superseded };
        foreach (var (number, row) in rows)
        {
            if (!IsInTime(row, range))
                continue;
            _snapshots.Remove((range.PersistenceId, number));
            DeleteBlob(row.Payload.Blob);
        }

        return rows.Count < SnapshotRows
            ? null
            : new Remaining { Range = new SnapshotRange(range) { MinSequenceNr = rows[^1].Number + 1 } };
    }

    private List<(long Number, SnapshotRow Row)> SnapshotsIn(SnapshotRange range, int limit, bool descending)
    {
        var (id, from, to) = (range.PersistenceId, range.MinSequenceNr, Numbers.After(range.MaxSequenceNr));
        var rows = from < to ? _snapshots.Scan((id, from), (id, to), limit, descending) : [];
        return [.. rows.Select(static row => (row.Key.Number, SnapshotRow.Parser.ParseFrom(row.Value)))];
    }
}
