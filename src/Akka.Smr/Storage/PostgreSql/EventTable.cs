using Akka.Smr.Storage.Sql;

namespace Akka.Smr.Storage.PostgreSql;

/// <summary>The statements for one table of events, with the columns and rules of Akka.Persistence.Sql.</summary>
internal sealed class EventTable : PostgreSqlTable, IEventTable
{
    private readonly string _deleted;
    private readonly string _message;
    private readonly string _writer;
    private readonly string _columns;
    private readonly string _highest;
    private readonly string _last;
    private readonly string _insertOne;
    private readonly bool _hasWriter;

    /// <param name="database">The database.</param>
    /// <param name="settings">The journal's settings.</param>
    /// <param name="name">The table's name in the mapping's schema.</param>
    public EventTable(PostgreSqlDatabase database, SqlPluginSettings settings, string name)
        : base(database, settings, name, settings.JournalTable)
    {
        Id = Column("persistence-id");
        Number = Column("sequence-number");
        _deleted = Column("deleted");
        _message = Column("message");
        _hasWriter = settings.NameOf("journal.use-writer-uuid-column") is "true" or "on" or "yes";
        _writer = _hasWriter ? $", {Column("writer-uuid")}" : "";
        _columns = $"{Number}, {Column("created")}, {Column("identifier")}, {Column("manifest")}, {_message}{_writer}";
        _highest = $"SELECT coalesce(max({Number}), 0) FROM {Name} WHERE {Id} = $1";
        _last = $"SELECT {Number}, {_message} FROM {Name} WHERE {Id} = wanted.id ORDER BY {Number} DESC LIMIT 1";
        _insertOne = InsertOf(rows: 1);

        // The application's plugin, or an earlier release, may use a table that this has created.
        var hasTags = settings.Section.GetString("tag-write-mode").ToUpperInvariant() is "CSV" or "BOTH";
        var tags = hasTags ? $", {Column("tags")} varchar(100)" : "";
        Definition = $"CREATE TABLE {Name} ({Column("ordering")} bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, "
            + $"{Column("created")} bigint NOT NULL, {_deleted} boolean NOT NULL, {Id} varchar(255) NOT NULL, {Number} bigint NOT NULL, "
            + $"{_message} bytea NOT NULL, {Column("manifest")} varchar(500), {Column("identifier")} integer{tags}"
            + $"{(_hasWriter ? $"{_writer} varchar(128)" : "")}, CONSTRAINT {SqlNames.Quote($"{name}_uq")} UNIQUE ({Id}, {Number}))";

        string Column(string key) => SqlNames.Quote(settings.NameOf($"journal.columns.{key}"));
    }

    public override string Definition { get; }

    /// <summary>The quoted column of the persistence id.</summary>
    public string Id { get; }

    /// <summary>The quoted column of the sequence number.</summary>
    public string Number { get; }

    /// <summary>Returns the statements for <see cref="EventRow"/>s and <see cref="EventDeletion"/>s, in their order.</summary>
    public IEnumerable<SqlStatement> StatementsOf(IEnumerable<RowChange> changes)
    {
        var appends = new List<EventRow>();
        var statements = new List<SqlStatement>();
        foreach (var change in changes)
        {
            if (change is EventRow row)
            {
                appends.Add(row);
            }
            else if (change is EventDeletion deletion)
            {
                statements.AddRange([.. appends.Chunk(RowsPerInsert).Select(Insert), Delete(deletion)]);
                appends.Clear();
            }
        }

        statements.AddRange(appends.Chunk(RowsPerInsert).Select(Insert));
        return statements;
    }

    public async Task<long> ReadHighest(string id, SqlStatement? guard = null) =>
        (await Database.Read(new SqlStatement(_highest, id), static row => row.GetInt64(0), guard).ConfigureAwait(false))[0];

    /// <summary>Returns the last event of each persistence id, from one statement. An id without events has the number zero.</summary>
    /// <param name="ids">The persistence ids.</param>
    /// <param name="guard">A guard without arguments. It becomes a part of the statement, because linearizable reads wait for it.</param>
    public async Task<(long Number, byte[] Bytes)[]> ReadLast(IReadOnlyList<string> ids, SqlStatement? guard = null)
    {
        // With an array as its argument, PostgreSQL would plan a prepared statement again for each call.
        var wanted = string.Join(", ", ids.Select(static (_, place) => $"({place}, ${place + 1})"));
        var text = $"SELECT wanted.place, last.* FROM (VALUES {wanted}) AS wanted (place, id), LATERAL ({_last}) AS last";
        var query = new SqlStatement(guard is null ? text : $"{text} WHERE ({guard.Text}) = 1", [.. ids]) { IsFrequent = true };
        var last = new (long, byte[])[ids.Count];
        Array.Fill(last, (0, []));
        var rows = Database.Read(query, static row => (row.GetInt32(0), row.GetInt64(1), row.GetFieldValue<byte[]>(2)));
        foreach (var (place, number, bytes) in await rows.ConfigureAwait(false))
            last[place] = (number, bytes);
        return last;
    }

    /// <summary>Returns the first events in a range of numbers, in order.</summary>
    public Task<List<EventRow>> Read(string id, long from, long to, long max, SqlStatement? guard = null) => Database.Read(
        new SqlStatement(
            $"SELECT {_columns} FROM {Name} WHERE {Id} = $1 AND {Number} BETWEEN $2 AND $3 AND NOT {_deleted} ORDER BY {Number} LIMIT $4",
            id, from, to, max),
        row => new EventRow(id, row.GetInt64(0), row.GetInt64(1), PayloadAt(row, 2), _hasWriter ? $"{row.GetValue(5)}" : ""),
        guard);

    public async Task<bool> HasId(string id) => await Exists().ConfigureAwait(false) && await ReadHighest(id).ConfigureAwait(false) > 0;

    public async Task<bool> HasIdWith(string prefix, string other)
    {
        // The index cannot serve a prefix in most collations, and they disagree on punctuation. Bounds of letters hold in all of them.
        var query = new SqlStatement(
            $"SELECT true FROM {Name} WHERE {Id} > 'smr' AND {Id} < 'sms' AND (left({Id}, length($1)) = $1 OR left({Id}, length($2)) = $2) "
            + $"ORDER BY {Id} LIMIT 1",
            prefix, other);
        return await Exists().ConfigureAwait(false) && await Database.Read(query, static _ => true).ConfigureAwait(false) is [_];
    }

    private string InsertOf(int rows) =>
        $"INSERT INTO {Name} ({Id}, {_columns}, {_deleted}) VALUES {SqlStatement.Values(rows, _hasWriter ? 7 : 6, ", false")}";

    private SqlStatement Insert(EventRow[] rows)
    {
        var arguments = new List<object>(rows.Length * 7);
        foreach (var row in rows)
        {
            var (serializer, manifest, bytes) = row.Payload;
            arguments.AddRange(row.PersistenceId, row.SequenceNr, row.Time, serializer!, manifest, bytes);
            if (_hasWriter)
                arguments.Add(row.Writer);
        }

        return new SqlStatement(rows.Length == 1 ? _insertOne : InsertOf(rows.Length), [.. arguments])
        {
            IsFrequent = rows.Length <= SqlStatement.MaxFrequentRows,
        };
    }

    private SqlStatement Delete(EventDeletion deletion) => new(
        $"""
        WITH last AS (SELECT max({Number}) AS number FROM {Name} WHERE {Id} = $1 AND {Number} <= $2),
          tombstone AS (UPDATE {Name} SET {_deleted} = true, {_message} = '' WHERE {Id} = $1 AND {Number} = (SELECT number FROM last))
        DELETE FROM {Name} WHERE {Id} = $1 AND {Number} < (SELECT number FROM last)
        """,
        deletion.PersistenceId, deletion.UpTo);
}
