using System.Text;
using Akka.Smr.Persistence.Protos;
using Google.Protobuf;

namespace Akka.Smr.Persistence.Store;

/// <content>
/// Imports rows at given offsets, and lists keys for an export. The journal is closed during an import, because an event may then appear
/// behind a reader, and a recovery may see a part of its events.
/// </content>
internal sealed partial class JournalMachine
{
    private const string ImportKey = "import";
    private const string Importing = "It is being imported. It serves requests once JournalImport.Finish has succeeded.";
    private const string ImportFinished = "Its import has finished, and it is in use. Another import would overwrite its data.";

    private ImportRow Import
    {
        get => ImportRow.Parser.ParseFrom(_meta.Get(ImportKey) ?? []);
        set => _meta[ImportKey] = value.ToByteArray();
    }

    private void DeclareTransfers()
    {
        Command<BeginImport>(_ => BeginImport());
        Change<ImportRows>(rows => Import.Running ? ImportRows(rows) : Fail(ImportFinished));
        Command<FinishImport>(finish => Import.Running ? FinishImport(finish) : Fail(ImportFinished));
        Query<GetImport>(_ => Import);
        Query<ListKeys>(ListKeys);
    }

    private object BeginImport()
    {
        if (Import.Running)
            return Head;
        if (Import.Finished)
            return Fail(ImportFinished);
        if (Head.LastOffset > 0 || _streams.Range(1).Count > 0 || _snapshots.Range(1).Count > 0)
            return Fail("It already has events or snapshots, whose offsets an import would reuse. Import into a new journal.");
        Import = new ImportRow { Running = true };
        return Head = new HeadRow { ClosedReason = Importing };
    }

    private object? FinishImport(FinishImport finish)
    {
        var forkedAt = Import.ForkedAt;
        Import = new ImportRow { Finished = true };
        Head = new HeadRow { LastOffset = Math.Max(Head.LastOffset, finish.LastOffset) };
        if (HasMarks && forkedAt != 0)
            SkipOffsets(forkedAt);
        return null;
    }

    private object? ImportRows(ImportRows rows)
    {
        var head = Head;
        foreach (var offset in rows.RemovedOffsets)
            RemoveImported(offset);
        foreach (var (offset, row) in rows.Events.Select(static imported => (imported.Offset, imported.Row)))
        {
            if (!TryClaim(row.Payload.Blob))
                return Fail(UploadExpired);
            if (offset <= head.LastOffset)
                RemoveImported(offset);
            if (row.SequenceNr <= StreamOf(row.PersistenceId).Highest && _numbers.Get((row.PersistenceId, row.SequenceNr)) is { } other)
                RemoveImported(Numbers.FromRow(other));
            var stream = StreamOf(row.PersistenceId);
            PutEvent(offset, row, stream);
            if (row.SequenceNr >= stream.Highest)
                (stream.Highest, stream.Writer) = (row.SequenceNr, row.Writer);
            SetStream(row.PersistenceId, stream);
            head.LastOffset = Math.Max(head.LastOffset, offset);
        }

        Head = head;
        foreach (var key in rows.HighestNumbers)
        {
            if (StreamOf(key.PersistenceId) is var stream && stream.Highest < key.SequenceNr)
                SetStream(key.PersistenceId, new StreamRow(stream) { Highest = key.SequenceNr });
        }

        if (rows.RemovedSnapshot is { } range)
            RemoveSnapshots(new RemoveSnapshots { Range = range });
        return rows.Snapshot is { } snapshot ? PutSnapshot(snapshot) : null;
    }

    /// <summary>Removes the event at an offset, if there is one. Its id is no longer listed there, so that another id can be.</summary>
    private void RemoveImported(long offset)
    {
        if (_events.Get(offset) is not { } bytes)
            return;
        var id = EventRow.Parser.ParseFrom(bytes).PersistenceId;
        RemoveEvent(offset);
        var stream = StreamOf(id);
        if (stream.ListedAt != offset)
            return;
        _ids.Remove(offset);
        stream.ListedAt = _numbers.Scan((id, 0), (id, long.MaxValue), 1) is [var first] ? Numbers.FromRow(first.Value) : 0;
        if (stream.ListedAt != 0)
            _ids[stream.ListedAt] = Encoding.UTF8.GetBytes(id);
        SetStream(id, stream);
    }

    private Keys ListKeys(ListKeys query)
    {
        var after = query.After;
        var keys = query.OfSnapshots
            ? (after is null ? _snapshots.Range(query.MaxRows) : _snapshots.Range((after.PersistenceId, after.SequenceNr), query.MaxRows))
                .Select(static row => new NumberKey
                {
                    PersistenceId = row.Key.Id,
                    SequenceNr = row.Key.Number,
                    Timestamp = SnapshotRow.Parser.ParseFrom(row.Value).Timestamp,
                })
            : (after is null ? _streams.Range(query.MaxRows) : _streams.Range(after.PersistenceId, query.MaxRows))
                .Select(static row =>
                    new NumberKey { PersistenceId = row.Key, SequenceNr = StreamRow.Parser.ParseFrom(row.Value).Highest });
        var bytes = 0;
        return new Keys { Items = { keys.TakeWhile(key => (bytes += key.CalculateSize() + RowOverheadBytes) <= query.MaxBytes) } };
    }
}
