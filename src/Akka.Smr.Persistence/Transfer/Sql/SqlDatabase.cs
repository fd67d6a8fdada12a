using System.Data;
using System.Data.Common;
using System.Globalization;
using System.Text;
using Akka.Configuration;

namespace Akka.Smr.Persistence.Transfer.Sql;

/// <summary>Runs statements on a connection to SQLite or PostgreSQL, one at a time. Arguments are named @p0, @p1 and so on.</summary>
internal sealed class SqlDatabase
{
    // Both databases parse a statement with this many rows quickly, and it stays far below their limits for parameters.
    private const int RowsPerInsert = 50;

    private readonly DbConnection _connection;
    private readonly CancellationToken _cancellation;
    private DbTransaction? _transaction;

    private SqlDatabase(DbConnection connection, CancellationToken cancellation) =>
        (_connection, _cancellation, IsPostgres) = (connection, cancellation, IsPostgresConnection(connection));

    public bool IsPostgres { get; }

    public static bool IsPostgresConnection(DbConnection connection) => connection.GetType().Name.ToUpperInvariant() switch
    {
        "NPGSQLCONNECTION" => true,
        "SQLITECONNECTION" => false,
        _ => throw new ArgumentException(
            $"{connection.GetType()} is not supported. Pass a SqliteConnection or an NpgsqlConnection.", nameof(connection)),
    };

    public static async Task<SqlDatabase> Open(DbConnection connection, CancellationToken cancellation)
    {
        if (connection.State == ConnectionState.Broken)
            await connection.CloseAsync().ConfigureAwait(false);
        if (connection.State == ConnectionState.Closed)
            await connection.OpenAsync(cancellation).ConfigureAwait(false);
        return new SqlDatabase(connection, cancellation);
    }

    public static string Quote(string name) => $"\"{name.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";

    /// <summary>Returns the placeholders of a list of arguments.</summary>
    public static string Placeholders(int count, int first = 0) =>
        string.Join(", ", Enumerable.Range(first, count).Select(static i => $"@p{i}"));

    public static long Number(DbDataReader row, int column) =>
        row.IsDBNull(column) ? 0 : Convert.ToInt64(row.GetValue(column), CultureInfo.InvariantCulture);

    public static string Text(DbDataReader row, int column) => row.IsDBNull(column) ? "" : row.GetString(column);

    /// <summary>Reads a payload. The older plugin for PostgreSQL can store it as JSON.</summary>
    public static byte[] Bytes(DbDataReader row, int column) => row.GetValue(column) switch
    {
        byte[] bytes => bytes,
        string json => Encoding.UTF8.GetBytes(json),
        DBNull => [],
        var other => throw new InvalidDataException($"The column {row.GetName(column)} holds a {other.GetType()}, but must hold bytes."),
    };

    /// <summary>Looks up a table of a mapping. It has no columns if it does not exist.</summary>
    /// <param name="mapping">The plugin's table mapping.</param>
    /// <param name="key">The table's section in the mapping.</param>
    /// <param name="suffix">Appended to the table's name.</param>
    public async Task<SqlTable> Table(Config mapping, string key, string suffix = "")
    {
        var name = mapping.GetString($"{key}.table-name") + suffix;
        var quoted = IsPostgres && mapping.GetString("schema-name") is { Length: > 0 } schema
            ? $"{Quote(schema)}.{Quote(name)}"
            : Quote(name);
        var columns = await Query(
            IsPostgres
                ? "SELECT attname::text FROM pg_attribute WHERE attrelid = to_regclass(@p0) AND attnum > 0 AND NOT attisdropped"
                : "SELECT name FROM pragma_table_info(@p0)",
            static row => row.GetString(0),
            IsPostgres ? quoted : name).ConfigureAwait(false);
        return new SqlTable(name, quoted, mapping.GetConfig($"{key}.columns"), columns);
    }

    public Task<List<T>> Query<T>(string sql, Func<DbDataReader, T> read, params object[] arguments) =>
        QueryWhile(sql, read, static _ => true, arguments);

    /// <summary>Reads rows up to and including the first for which <paramref name="hasRoom"/> is false.</summary>
    public async Task<List<T>> QueryWhile<T>(string sql, Func<DbDataReader, T> read, Predicate<T> hasRoom, params object[] arguments)
    {
        using var command = Command(sql, arguments);
        using var reader = await command.ExecuteReaderAsync(_cancellation).ConfigureAwait(false);
        var rows = new List<T>();
        while ((rows.Count == 0 || hasRoom(rows[^1])) && await reader.ReadAsync(_cancellation).ConfigureAwait(false))
            rows.Add(read(reader));
        return rows;
    }

    /// <summary>Returns the first number of the result; zero if there is none.</summary>
    public async Task<long> Scalar(string sql, params object[] arguments) =>
        (await Query(sql, static row => Number(row, 0), arguments).ConfigureAwait(false)).FirstOrDefault();

    public async Task Execute(string sql, params object[] arguments)
    {
        using var command = Command(sql, arguments);
        await command.ExecuteNonQueryAsync(_cancellation).ConfigureAwait(false);
    }

    /// <summary>Inserts rows, with the given values even in a column that the database would generate.</summary>
    public async Task Insert(SqlTable table, IReadOnlyList<string> columns, IEnumerable<object[]> rows)
    {
        var head = $"INSERT INTO {table} ({string.Join(", ", columns)}){(IsPostgres ? " OVERRIDING SYSTEM VALUE" : "")} VALUES ";
        foreach (var some in rows.Chunk(RowsPerInsert))
        {
            var values = some.Select((_, row) => $"({Placeholders(columns.Count, row * columns.Count)})");
            await Execute(head + string.Join(", ", values), [.. some.SelectMany(static row => row)]).ConfigureAwait(false);
        }
    }

    public async Task InTransaction(Func<Task> work)
    {
        using var transaction = _transaction = await _connection.BeginTransactionAsync(_cancellation).ConfigureAwait(false);
        try
        {
            await work().ConfigureAwait(false);
            await transaction.CommitAsync(_cancellation).ConfigureAwait(false);
        }
        finally
        {
            _transaction = null;
        }
    }

    private DbCommand Command(string sql, object[] arguments)
    {
        var command = _connection.CreateCommand();

        // A count over a large table takes longer than the default timeout. The caller's token ends the wait instead.
        (command.CommandText, command.Transaction, command.CommandTimeout) = (sql, _transaction, 0);
        for (var i = 0; i < arguments.Length; i++)
        {
            var parameter = command.CreateParameter();
            (parameter.ParameterName, parameter.Value) = ($"@p{i}", arguments[i]);
            command.Parameters.Add(parameter);
        }

        return command;
    }
}
