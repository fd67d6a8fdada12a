using Akka.Actor;
using static Akka.Smr.Persistence.Transfer.Sql.SqlDatabase;

namespace Akka.Smr.Persistence.Transfer.Sql;

/// <summary>The events, tags and highest sequence numbers in the tables of Akka.Persistence.Sql.</summary>
/// <remarks>
/// That plugin keeps the highest number of an id in a row that is marked as deleted, and optionally in a metadata table. An export writes
/// such rows with negative offsets, which no event has and no reader sees.
/// </remarks>
internal sealed class SqlEvents(
    SqlDatabase database, SqlTable events, SqlTable tags, SqlTable metadata, string separator, ActorSystem system)
{
    private const int PageRows = 1000;
    private const int PageBytes = 8 << 20;

    private readonly string _offset = events["ordering"];
    private readonly string _id = events["persistence-id"];
    private readonly string _number = events["sequence-number"];
    private readonly string _deleted = events["deleted"];

    public SqlTable Table => events;

    public bool KeepsWriters => events.Has("writer-uuid");

    private string[] Columns =>
    [
        _offset, _id, _number, events["created"], events["identifier"], events["manifest"], events["message"], _deleted,
        .. KeepsWriters ? [events["writer-uuid"]] : Array.Empty<string>(), .. events.Has("tags") ? [events["tags"]] : Array.Empty<string>(),
    ];

    /// <summary>Finds the tables. Whatever holds tags or highest numbers is used, and what the configuration names must exist.</summary>
    public static async Task<SqlEvents> Open(SqlDatabase database, SqlTables tables, ActorSystem system)
    {
        var events = (await database.Table(tables.Journal, "journal").ConfigureAwait(false)).Required();
        var tags = await database.Table(tables.Journal, "tag").ConfigureAwait(false);
        var metadata = await database.Table(tables.Journal, "metadata").ConfigureAwait(false);
        var mode = tables.JournalPlugin.GetString("tag-write-mode");
        if (!mode.Equals("Csv", StringComparison.OrdinalIgnoreCase))
            tags.Required();
        if (!mode.Equals("TagTable", StringComparison.OrdinalIgnoreCase))
            _ = events["tags"];
        if (tables.JournalPlugin.GetBoolean("delete-compatibility-mode"))
            metadata.Required();
        return new SqlEvents(database, events, tags, metadata, tables.JournalPlugin.GetString("tag-separator"), system);
    }

    /// <summary>Returns the offset of the last row.</summary>
    public async Task<long> LastRow() => Math.Max(0, await database.Scalar($"SELECT MAX({_offset}) FROM {events}").ConfigureAwait(false));

    public async Task<long> LastOffset()
    {
        var issued = database.IsPostgres
            ? await database.Scalar(
                "SELECT pg_sequence_last_value(pg_get_serial_sequence(@p0, @p1)::regclass)",
                events.ToString(),
                events.ColumnName("ordering")).ConfigureAwait(false)
            : await HasSqliteSequences().ConfigureAwait(false)
                ? await database.Scalar("SELECT seq FROM sqlite_sequence WHERE name = @p0 COLLATE NOCASE", events.Name)
                    .ConfigureAwait(false)
                : 0;
        return Math.Max(issued, await LastRow().ConfigureAwait(false));
    }

    /// <summary>Makes the database issue offsets after this one.</summary>
    public async Task ContinueAfter(long offset)
    {
        if (offset <= 0)
            return;
        if (database.IsPostgres)
        {
            await database.Execute(
                "SELECT setval(pg_get_serial_sequence(@p0, @p1), @p2)", events.ToString(), events.ColumnName("ordering"), offset)
                .ConfigureAwait(false);
        }
        else if (await HasSqliteSequences().ConfigureAwait(false))
        {
            await database.Execute("DELETE FROM sqlite_sequence WHERE name = @p0", events.Name).ConfigureAwait(false);
            await database.Execute("INSERT INTO sqlite_sequence (name, seq) VALUES (@p0, @p1)", events.Name, offset).ConfigureAwait(false);
        }
    }

    public async Task<string> Fingerprint()
    {
        var forks = await database.Query(
            $"SELECT {_id}, {_number} FROM {events} WHERE NOT {_deleted} GROUP BY {_id}, {_number} HAVING COUNT(*) > 1 LIMIT 1",
            static row => (Id: row.GetString(0), Number: Number(row, 1))).ConfigureAwait(false);
        if (forks is [var fork])
            throw new JournalTransferException(
                $"The table {events} has several events with the number {fork.Number} of \"{fork.Id}\", because two writers have forked "
                + "its history. Delete the rows of one writer, and call Finish again.");
        var counts = await database.Query(
            $"SELECT COUNT(*), MAX({_offset}), SUM(CASE WHEN {_deleted} THEN 1 ELSE 0 END) FROM {events}",
            static row => $"{Number(row, 0)} {Number(row, 1)} {Number(row, 2)}").ConfigureAwait(false);
        return counts[0];
    }

    public async Task<IReadOnlyList<TransferredEvent>> Read(long after, long upTo)
    {
        var bytes = 0L;
        var page = await database.QueryWhile(
            $"SELECT {string.Join(", ", Columns)} FROM {events} WHERE {_offset} > @p0 AND {_offset} <= @p1 AND NOT {_deleted} "
                + $"ORDER BY {_offset} LIMIT {PageRows}",
            ReaderOfEvents(),
            read => (bytes += read.Payload.Length) < PageBytes,
            after,
            upTo).ConfigureAwait(false);
        if (page.Count == 0 || !tags.Exists)
            return page;
        var found = (await database.Query(
            $"SELECT {tags["ordering-id"]}, {tags["tag-value"]} FROM {tags} WHERE {tags["ordering-id"]} BETWEEN @p0 AND @p1",
            static row => (Offset: Number(row, 0), Tag: row.GetString(1)),
            page[0].Offset,
            page[^1].Offset).ConfigureAwait(false)).ToLookup(static row => row.Offset, static row => row.Tag);
        return page.ConvertAll(read => read with { Tags = [.. read.Tags.Union(found[read.Offset])] });
    }

    public async IAsyncEnumerable<IReadOnlyList<HighestNumber>> HighestNumbers()
    {
        foreach (var table in new[] { events, metadata }.Where(static table => table.Exists))
        {
            var id = table["persistence-id"];
            List<HighestNumber> page = [];
            do
            {
                page = await database.Query(
                    $"SELECT {id}, MAX({table["sequence-number"]}) FROM {table} WHERE {id} {(page.Count == 0 ? ">=" : ">")} @p0 "
                        + $"GROUP BY {id} ORDER BY {id} LIMIT {PageRows}",
                    static row => new HighestNumber(row.GetString(0), Number(row, 1)),
                    page.Count == 0 ? "" : page[^1].PersistenceId).ConfigureAwait(false);
                yield return page;
            }
            while (page.Count == PageRows);
        }
    }

    /// <summary>Stores events whose offsets are free.</summary>
    public async Task Insert(IReadOnlyList<TransferredEvent> page)
    {
        await database.Insert(events, Columns, page.Select(one => RowOf(one, isDeleted: false))).ConfigureAwait(false);
        if (!tags.Exists)
            return;
        await database.Insert(
            tags,
            [tags["ordering-id"], tags["tag-value"], tags["persistence-id"], tags["sequence-nr"]],
            page.SelectMany(static one => one.Tags.Select(tag => new object[] { one.Offset, tag, one.PersistenceId, one.SequenceNr })))
            .ConfigureAwait(false);
    }

    public async Task Remove(IEnumerable<long> offsets)
    {
        var list = string.Join(", ", offsets);
        if (list.Length == 0)
            return;
        await database.Execute($"DELETE FROM {events} WHERE {_offset} IN ({list})").ConfigureAwait(false);
        if (tags.Exists)
            await database.Execute($"DELETE FROM {tags} WHERE {tags["ordering-id"]} IN ({list})").ConfigureAwait(false);
    }

    /// <summary>Removes the rows that <see cref="Raise"/> has added, because an event with such a number may follow.</summary>
    public Task RemoveHighestNumbers() => database.Execute($"DELETE FROM {events} WHERE {_offset} < 0");

    public async Task Raise(IReadOnlyList<HighestNumber> numbers)
    {
        if (numbers.Count == 0)
            return;
        var stored = (await database.Query(
            $"SELECT {_id}, MAX({_number}) FROM {events} WHERE {_id} IN ({Placeholders(numbers.Count)}) GROUP BY {_id}",
            static row => (row.GetString(0), Number(row, 1)),
            [.. numbers.Select(static one => one.PersistenceId)]).ConfigureAwait(false)).ToDictionary(StringComparer.Ordinal);
        var lowest = Math.Min(0, await database.Scalar($"SELECT MIN({_offset}) FROM {events}").ConfigureAwait(false));
        var rows = numbers.Where(one => one.SequenceNr > stored.GetValueOrDefault(one.PersistenceId))
            .Select((one, i) => new TransferredEvent(lowest - 1 - i, one.PersistenceId, one.SequenceNr, 0, "", 0, "", default, []));
        await database.Insert(events, Columns, rows.Select(row => RowOf(row, isDeleted: true))).ConfigureAwait(false);
    }

    private async Task<bool> HasSqliteSequences() =>
        await database.Scalar("SELECT COUNT(*) FROM sqlite_master WHERE name = 'sqlite_sequence'").ConfigureAwait(false) > 0;

    private Func<System.Data.Common.DbDataReader, TransferredEvent> ReaderOfEvents()
    {
        var (hasWriter, hasTags) = (KeepsWriters, events.Has("tags"));
        return row => new TransferredEvent(
            Number(row, 0),
            row.GetString(1),
            Number(row, 2),
            Number(row, 3),
            hasWriter ? Text(row, 8) : "",
            row.IsDBNull(4) ? LegacySerializer.IdFor(Text(row, 5), system) : (int)Number(row, 4),
            Text(row, 5),
            Bytes(row, 6),
            hasTags ? [.. Text(row, row.FieldCount - 1).Split(separator, StringSplitOptions.RemoveEmptyEntries).Distinct()] : []);
    }

    private object[] RowOf(TransferredEvent one, bool isDeleted)
    {
        List<object> row =
        [
            one.Offset, one.PersistenceId, one.SequenceNr, one.Timestamp, one.SerializerId, one.Manifest, one.Payload.ToArray(), isDeleted,
        ];
        if (KeepsWriters)
            row.Add(one.Writer);
        if (!events.Has("tags"))
            return [.. row];
        if (one.Tags.FirstOrDefault(tag => tag.Contains(separator, StringComparison.Ordinal)) is { } split)
            throw new JournalTransferException(
                $"The tag \"{split}\" of the event at offset {one.Offset} contains the tag-separator \"{separator}\". Export into tables "
                + "that were created with tag-write-mode = TagTable.");
        return [.. row, one.Tags.Count == 0 ? "" : $"{separator}{string.Join(separator, one.Tags)}{separator}"];
    }
}
