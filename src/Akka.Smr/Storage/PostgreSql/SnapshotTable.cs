using Akka.Smr.Storage.Sql;

namespace Akka.Smr.Storage.PostgreSql;

/// <summary>The statements for a table of snapshots, with the columns and rules of Akka.Persistence.Sql.</summary>
internal sealed class SnapshotTable : PostgreSqlTable
{
    private readonly string _columns;
    private readonly string _inRange;
    private readonly string _replace;

    public SnapshotTable(PostgreSqlDatabase database, SqlPluginSettings settings)
        : base(database, settings, settings.SnapshotTable, settings.SnapshotTable)
    {
        Id = Column("persistence-id");
        Number = Column("sequence-number");
        Time = Column("created");
        Bytes = Column("snapshot");
        string[] values = [Time, Column("serializerId"), Column("manifest"), Bytes];
        _columns = $"{Number}, {string.Join(", ", values)}";
        _inRange = $"{Id} = $1 AND {Number} BETWEEN $2 AND $3 AND {Time} BETWEEN $4 AND $5";
        var replaced = values.Select(static column => $"{column} = excluded.{column}");
        _replace = $"ON CONFLICT ({Id}, {Number}) DO UPDATE SET {string.Join(", ", replaced)}";
        Definition = $"CREATE TABLE {Name} ({Id} varchar(255) NOT NULL, {Number} bigint NOT NULL, {Time} bigint NOT NULL, {Bytes} bytea, "
            + $"{Column("manifest")} varchar(500), {Column("serializerId")} integer, PRIMARY KEY ({Id}, {Number}))";

        string Column(string key) => SqlNames.Quote(settings.NameOf($"snapshot.columns.{key}"));
    }

    public override string Definition { get; }

    /// <summary>The quoted column of the persistence id.</summary>
    public string Id { get; }

    /// <summary>The quoted column of the sequence number.</summary>
    public string Number { get; }

    /// <summary>The quoted column of the time, which is in ticks.</summary>
    public string Time { get; }

    /// <summary>The quoted column of the serialized snapshot.</summary>
    public string Bytes { get; }

    /// <summary>Returns the statements for <see cref="SnapshotRow"/>s and <see cref="SnapshotDeletion"/>s, in their order.</summary>
    public IEnumerable<SqlStatement> StatementsOf(IEnumerable<RowChange> changes)
    {
        // One statement cannot replace a row twice.
        var saves = new Dictionary<(string, long), SnapshotRow>();
        var statements = new List<SqlStatement>();
        foreach (var change in changes)
        {
            if (change is SnapshotRow row)
            {
                saves[(row.PersistenceId, row.SequenceNr)] = row;
            }
            else if (change is SnapshotDeletion deletion)
            {
                AddSaves();
                statements.Add(InRange($"DELETE FROM {Name} WHERE {_inRange}", deletion.PersistenceId, deletion.Range));
            }
        }

        AddSaves();
        return statements;

        void AddSaves()
        {
            statements.AddRange(saves.Values.Chunk(RowsPerInsert).Select(Save));
            saves.Clear();
        }
    }

    /// <summary>Returns the snapshot with the highest number in a range, or null.</summary>
    public async Task<SnapshotRow?> Read(string id, SnapshotRange range, SqlStatement? guard = null)
    {
        await Ensure().ConfigureAwait(false);
        var query = InRange($"SELECT {_columns} FROM {Name} WHERE {_inRange} ORDER BY {Number} DESC LIMIT 1", id, range);
        var rows = await Database.Read(query, row => new SnapshotRow(id, row.GetInt64(0), row.GetInt64(1), PayloadAt(row, 2)), guard)
            .ConfigureAwait(false);
        return rows.FirstOrDefault();
    }

    private static SqlStatement InRange(string text, string id, SnapshotRange range) =>
        new(text, id, range.MinSequenceNr, range.MaxSequenceNr, range.MinTime, range.MaxTime);

    private static object[] ArgumentsOf(SnapshotRow row) =>
        [row.PersistenceId, row.SequenceNr, row.Time, row.Payload.SerializerId!, row.Payload.Manifest, row.Payload.Bytes];

    private SqlStatement Save(SnapshotRow[] rows) => new(
        $"INSERT INTO {Name} ({Id}, {_columns}) VALUES {SqlStatement.Values(rows.Length, 6)} {_replace}",
        [.. rows.SelectMany(ArgumentsOf)])
    {
        IsFrequent = rows.Length <= SqlStatement.MaxFrequentRows,
    };
}
