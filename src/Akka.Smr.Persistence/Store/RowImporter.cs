using System.Text;
using Akka.Smr.Persistence.Protos;
using Akka.Smr.StateMachines;
using Google.Protobuf;

namespace Akka.Smr.Persistence.Store;

/// <summary>
/// Imports rows at given offsets. The journal is closed during an import, because an event may then appear before a reader's position, and
/// a recovery may see a part of its events. Each event has its own row in the <see cref="StreamIndex"/>, because it may be replaced.
/// </summary>
internal sealed class RowImporter(JournalTables tables, OffsetMarks marks, EventTable events, SnapshotTable snapshots, BlobTable blobs)
{
    private const string ImportKey = "import";
    private const string Importing = "It is being imported. It serves requests once JournalImport.Finish has succeeded.";

    private static readonly CommandFailure Finished =
        new("Its import has finished, and it is in use. Another import would overwrite its data.");

    public ImportRow State
    {
        get => ImportRow.Parser.ParseFrom(tables.Meta.Get(ImportKey) ?? []);
        private set => tables.Meta[ImportKey] = value.ToByteArray();
    }

    public object Begin(BeginImport begin)
    {
        var reply = Close();
        if (reply is not HeadRow head || !begin.HasNewOffsets || !marks.AreStored || marks.HasForeignOffsets)
            return reply;
        if (head.LastOffset > 0)
            return new CommandFailure("Its import has begun with FromSql. Finish that import, or import into a new journal.");
        marks.SkipForeignOffsets();
        return tables.Head;
    }

    public object? Finish(FinishImport finish, bool takesFilter)
    {
        if (State is not { Running: true, ForkedAt: var forkedAt })
            return Finished;
        State = new ImportRow { Finished = true, SourceFilter = takesFilter ? finish.SourceFilter : null };
        tables.Head = new HeadRow { LastOffset = Math.Max(tables.Head.LastOffset, finish.LastOffset) };
        if (marks.AreStored && forkedAt != 0)
            marks.SkipOffsets(forkedAt);
        return null;
    }

    /// <summary>Returns false if no import runs. One continues at the offsets of its source, so they are skipped when it ends.</summary>
    public bool TryDeferFork(long utcMicroseconds)
    {
        if (!State.Running)
            return false;
        State = new ImportRow(State) { ForkedAt = utcMicroseconds };
        return true;
    }

    public object? Import(ImportRows rows)
    {
        if (!State.Running)
            return Finished;
        var head = tables.Head;
        foreach (var offset in rows.RemovedOffsets)
            RemoveImported(offset);
        foreach (var (offset, row) in rows.Events.Select(static imported => (imported.Offset, imported.Row)))
        {
            if (!blobs.TryClaim(row.Payload.Blob))
                return BlobTable.Expired;
            if (offset <= head.LastOffset)
                RemoveImported(offset);
            var id = row.PersistenceId;
            if (row.SequenceNr <= tables.StreamOf(id).Highest && tables.Offsets.Get((id, row.SequenceNr)) is { } other)
                RemoveImported(Numbers.FromRow(other));
            var stream = tables.StreamOf(id);
            events.Put(offset, row, stream, isAppended: false);
            if (row.SequenceNr >= stream.Highest)
                (stream.Highest, stream.Writer) = (row.SequenceNr, row.Writer);
            tables.SetStream(id, stream);
            head.LastOffset = Math.Max(head.LastOffset, offset);
        }

        tables.Head = head;
        foreach (var key in rows.HighestNumbers)
        {
            if (tables.StreamOf(key.PersistenceId) is var stream && stream.Highest < key.SequenceNr)
                tables.SetStream(key.PersistenceId, new StreamRow(stream) { Highest = key.SequenceNr });
        }

        if (rows.RemovedSnapshot is { } range)
            snapshots.Remove(new RemoveSnapshots { Range = range });
        return rows.Snapshot is { } snapshot ? snapshots.Put(snapshot) : null;
    }

    private object Close()
    {
        if (State.Running)
            return tables.Head;
        if (State.Finished)
            return Finished;
        if (tables.Head.LastOffset > 0 || tables.Streams.Range(1).Count > 0 || tables.Snapshots.Range(1).Count > 0)
        {
            return new CommandFailure(
                "It already has events or snapshots, whose offsets an import would reuse. Import into a new journal.");
        }

        State = new ImportRow { Running = true };
        return tables.Head = new HeadRow { ClosedReason = Importing };
    }

    /// <summary>Removes the event at an offset, if there is one. Its id is no longer listed there, so that another id can be.</summary>
    private void RemoveImported(long offset)
    {
        if (tables.Events.Get(offset) is not { } bytes)
            return;
        var row = EventRow.Parser.ParseFrom(bytes);
        var id = row.PersistenceId;
        tables.Offsets.Remove((id, row.SequenceNr));
        events.Remove(offset);
        var stream = tables.StreamOf(id);
        if (stream.ListedAt != offset)
            return;
        tables.Ids.Remove(offset);
        stream.ListedAt = tables.Offsets.Scan((id, 0), (id, long.MaxValue), 1) is [var first] ? Numbers.FromRow(first.Value) : 0;
        if (stream.ListedAt != 0)
            tables.Ids[stream.ListedAt] = Encoding.UTF8.GetBytes(id);
        tables.SetStream(id, stream);
    }
}
