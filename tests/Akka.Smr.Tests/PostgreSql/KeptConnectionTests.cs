using Akka.Smr.Storage.PostgreSql;
using Npgsql;
using Xunit;
using static Akka.Smr.TestSupport.Processes.PostgreSqlRoute;

namespace Akka.Smr.Tests.PostgreSql;

/// <summary>A group keeps some connections of the application's pool between calls, and prepares statements on direct ones.</summary>
public sealed class KeptConnectionTests
{
    private const string Modes = "current_setting('synchronous_commit') || ', ' || current_setting('transaction_isolation')";

    private static readonly TimeSpan WholeTest = TimeSpan.FromMinutes(10);

    [Theory]
    [PostgreSqlRoute(Direct, true)]
    [PostgreSqlRoute(PostgreSqlRoute.PgBouncer, false)]
    public async Task Frequent_statements_are_prepared_only_on_a_direct_connection(PostgreSqlRoute route, bool isPrepared)
    {
        using var database = await Create(route);
        await using var node = new PluginNode(TestDatabase.PluginsAt(database.ConnectionString));
        var kept = node.WithLeases(WholeTest);

        for (var number = 1; number <= 3; number++)
            await kept.Commit([Insert(number)]);

        Assert.Equal(3, database.Count("numbers"));
        Assert.Equal(isPrepared, await Ask<bool>(kept, "EXISTS (SELECT FROM pg_prepared_statements WHERE statement LIKE 'INSERT%')"));
    }

    [Theory]
    [PostgreSqlRoute(Direct)]
    [PostgreSqlRoute(PostgreSqlRoute.PgBouncer)]
    public async Task Batches_on_a_kept_connection_are_atomic_and_their_settings_end_with_them(PostgreSqlRoute route)
    {
        using var database = await Create(route);
        database.Execute($"ALTER ROLE {database.Name} SET synchronous_commit = off");
        database.Execute($"ALTER ROLE {database.Name} SET default_transaction_isolation = 'repeatable read'");
        await using var node = new PluginNode(database.Plugins);
        var kept = node.WithLeases(WholeTest);

        await kept.Commit([Insert(1)]);
        await Assert.ThrowsAsync<DatabaseException>(() => kept.Commit([Insert(2), Insert(1)]));
        await kept.Commit([Insert(3)]);
        await kept.Commit([Insert(4)]);

        Assert.Equal((3, 3), (database.Count("numbers"), database.Count("numbers WHERE modes = 'on, read committed'")));
        Assert.Equal("off, repeatable read", await Ask<string>(kept, Modes));
    }

    [PostgreSqlFact]
    public async Task Batch_succeeds_after_the_application_has_discarded_the_prepared_statements()
    {
        using var database = await Create(Direct);
        await using var node = new PluginNode(database.Plugins);
        var kept = node.WithLeases(WholeTest);
        await kept.Commit([Insert(1)]);

        await kept.Commit([new SqlStatement("DEALLOCATE ALL")]);
        await kept.Commit([Insert(2)]);

        Assert.Equal(2, database.Count("numbers"));
    }

    [PostgreSqlFact]
    public async Task Prepared_statement_uses_the_index_of_a_table_that_was_small_when_it_was_analyzed()
    {
        using var database = await Create(Direct);
        database.Execute("INSERT INTO numbers VALUES (1); ANALYZE numbers");
        await using var node = new PluginNode(database.Plugins);
        var kept = node.WithLeases(WholeTest);
        var usedIndex = SqlStatement.Guard("SELECT WHERE pg_stat_get_xact_numscans('numbers_pkey'::regclass) > 0");
        var raise = new SqlStatement("UPDATE numbers SET number = $1 + 1 WHERE number = $1", 1);

        await kept.Commit([raise with { IsFrequent = true }, usedIndex with { IsFrequent = true }]);

        Assert.Equal(2, database.Scalar("SELECT number FROM numbers"));
    }

    /// <summary>The application's connections fail to open unless the pool has that many left.</summary>
    [Theory]
    [PostgreSqlRoute(Direct, 1, true, 1)]
    [PostgreSqlRoute(Direct, 4, true, 3)]
    [PostgreSqlRoute(Direct, 4, false, 4)]
    public async Task Group_keeps_at_most_a_quarter_of_the_pool_and_only_until_the_lease_ends(
        PostgreSqlRoute route, int poolSize, bool isLeaseLong, int left)
    {
        using var database = await Create(route);
        var connectionString = $"{database.ConnectionString};Maximum Pool Size={poolSize};Timeout=60";
        await using var node = new PluginNode(TestDatabase.PluginsAt(connectionString));
        var kept = node.WithLeases(isLeaseLong ? WholeTest : PostgreSqlSessions.DefaultLease);
        await Task.WhenAll(Enumerable.Range(1, 8).Select(number => kept.Commit([Insert(number)])));
        await kept.Commit([Insert(9)]);
        var ofApplication = Enumerable.Range(0, left).Select(_ => new NpgsqlConnection(connectionString)).ToList();

        var failure = await Record.ExceptionAsync(() => Task.WhenAll(ofApplication.Select(static one => one.OpenAsync())));

        ofApplication.ForEach(static one => one.Dispose());
        Assert.Null(failure);
    }

    private static async Task<TestDatabase> Create(PostgreSqlRoute route)
    {
        var database = await TestDatabase.Create(route);
        database.Execute($"CREATE TABLE numbers (number int PRIMARY KEY, modes text DEFAULT {Modes})");
        database.Execute($"GRANT ALL ON numbers TO {database.Name}");
        return database;
    }

    private static SqlStatement Insert(int number) => new("INSERT INTO numbers VALUES ($1)", number) { IsFrequent = true };

    private static async Task<T> Ask<T>(PostgreSqlDatabase database, string value) =>
        (await database.Read(new SqlStatement($"SELECT {value}"), static row => row.GetFieldValue<T>(0)))[0];
}
