using System.Data.Common;
using System.Globalization;
using Akka.Smr.Aggregates.Projections;

namespace Akka.Smr.Aggregates.Testing;

/// <summary>Counts the rows in the database of a <see cref="ProjectionTest"/>, and refuses a database that may have real data.</summary>
internal sealed class ProjectionTestTables(DbConnection connection, string listing, IReadOnlySet<string> ignored, CancellationToken token)
{
    /// <summary>The start of a test's name in <c>smr_projections</c>. No projection has such a name, so no runner reads that row.</summary>
    public const string RowPrefix = "test of ";

    private const string Positions = "smr_projections";

    // Other schemas may belong to tests that run at the same time. The rows of a partition are counted with its parent.
    private const string PostgreSqlTables = """
        select c.relname::text from pg_class c join pg_namespace n on n.oid = c.relnamespace
        where c.relkind in ('r', 'p') and not c.relispartition and n.nspname = any (current_schemas(false))
          and pg_table_is_visible(c.oid) and has_table_privilege(c.oid, 'select')
        """;

    // The shadow tables of a full-text index have more rows after more transactions, and have another type.
    private const string SqliteTables =
        "select name from pragma_table_list where schema = 'main' and type = 'table' and substr(name, 1, 7) <> 'sqlite_'";

    public static async Task<ProjectionTestTables> Of(DbConnection connection, IReadOnlySet<string> ignored, CancellationToken token)
    {
        var dialect = await SqlDialects.Of(connection, token).ConfigureAwait(false);
        return new ProjectionTestTables(connection, dialect == SqlDialect.PostgreSql ? PostgreSqlTables : SqliteTables, ignored, token);
    }

    /// <summary>Returns the number of rows in each table of the application that the test compares.</summary>
    public Task<Dictionary<string, long>> CountRows() => CountRows(transaction: null, ignored.Contains);

    public async Task RefuseIfUsedByRunner()
    {
        if (!await HasPositions().ConfigureAwait(false))
            return;
        var names = await Select(transaction: null, $"select name from {Positions}").ConfigureAwait(false);
        if (names.Find(static name => !name.StartsWith(RowPrefix, StringComparison.Ordinal)) is { } real)
            throw new NotForTestsException($"It has the position of the projection \"{real}\", so an application uses it.");
    }

    /// <summary>Call it after the store has created its tables through another connection.</summary>
    public async Task RefuseIfNotShared()
    {
        if (!await HasPositions().ConfigureAwait(false))
        {
            throw new NotForTestsException(
                "Each of its connections has other tables. For SQLite in memory, use \"Data Source=NAME;Mode=Memory;Cache=Shared\".");
        }
    }

    /// <summary>Runs the projection's first reset in this database, and throws before the commit if a table has lost rows.</summary>
    public async Task RefuseIfRowsAreDeleted(DbTransaction transaction, Func<Task> reset)
    {
        var before = await CountRows(transaction, static _ => false).ConfigureAwait(false);
        await reset().ConfigureAwait(false);
        var after = await CountRows(transaction, static _ => false).ConfigureAwait(false);
        if (before.Keys.FirstOrDefault(table => after.GetValueOrDefault(table) < before[table]) is { } emptied)
            throw new NotForTestsException($"Reset would delete rows of the table {emptied} that no test of this projection has written.");
    }

    private async Task<bool> HasPositions() => (await Select(transaction: null, listing).ConfigureAwait(false)).Contains(Positions);

    private async Task<Dictionary<string, long>> CountRows(DbTransaction? transaction, Func<string, bool> isIgnored)
    {
        var counts = new Dictionary<string, long>(StringComparer.Ordinal);
        foreach (var table in await Select(transaction, listing).ConfigureAwait(false))
        {
            if (table is Positions or "smr_skipped" || isIgnored(table))
                continue;
            var sql = $"select cast(count(*) as text) from \"{table.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";
            counts[table] = long.Parse((await Select(transaction, sql).ConfigureAwait(false))[0], CultureInfo.InvariantCulture);
        }

        return counts;
    }

    private async Task<List<string>> Select(DbTransaction? transaction, string sql)
    {
        using var command = (transaction?.Connection ?? connection).CreateCommand();
        command.Transaction = transaction;
        command.CommandText = sql;
        using var rows = await command.ExecuteReaderAsync(token).ConfigureAwait(false);
        List<string> texts = [];
        while (await rows.ReadAsync(token).ConfigureAwait(false))
            texts.Add(rows.GetString(0));
        return texts;
    }
}

/// <summary>Refuses a database for a <see cref="ProjectionTest"/>.</summary>
internal sealed class NotForTestsException(string cause) : InvalidOperationException(
    $"ProjectionTest empties the projection's tables, and refuses this database. {cause} Give the test an empty database or schema.");
