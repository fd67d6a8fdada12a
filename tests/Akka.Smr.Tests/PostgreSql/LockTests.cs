using Akka.Smr.Storage.PostgreSql;
using Npgsql;
using Xunit;
using static Akka.Smr.TestSupport.Processes.PostgreSqlRoute;

namespace Akka.Smr.Tests.PostgreSql;

/// <summary>Other sessions' locks, and the settings of the server, do not stop a group or endanger its commits.</summary>
public sealed class LockTests
{
    private const string Id = "smr:accounts:a";
    private const string Patient = "akka.persistence.journal.sql.circuit-breaker.call-timeout = 100 s";

    [Theory]
    [PostgreSqlRoute(Direct, "")]
    [PostgreSqlRoute(PostgreSqlRoute.PgBouncer, StockRowsTests.OneTable)]
    public async Task Node_starts_and_writes_while_a_dump_reads_all_tables(PostgreSqlRoute route, string settings)
    {
        using var database = await TestDatabase.Create(route);
        await using (var first = new PluginNode(database.Plugins, settings))
            await WriteAll(first, 1);
        using var dump = database.Open();
        var journal = settings.Length > 0 ? "journal" : "smr_journal";
        Execute(dump, $"BEGIN; LOCK TABLE {journal}, snapshot, smr_slots IN ACCESS SHARE MODE");

        await using var second = new PluginNode(database.Plugins, settings);
        await WriteAll(second, 2);

        Assert.Equal("1 2 of 2", await second.Group.Numbers(Id));
    }

    [PostgreSqlFact]
    public async Task Group_in_its_own_table_restarts_while_the_table_of_the_application_is_locked()
    {
        using var database = await TestDatabase.Create();
        await using (var first = new PluginNode(database.Plugins))
        {
            await first.Stock.Append("cart", 1);
            await WriteAll(first, 1);
        }

        using var migration = database.Open();
        Execute(migration, "BEGIN; LOCK TABLE journal");
        await using var second = new PluginNode(database.Plugins);
        await WriteAll(second, 2);

        Assert.Equal("1 2 of 2", await second.Group.Numbers(Id));
    }

    [Theory]
    [PostgreSqlRoute(Direct)]
    [PostgreSqlRoute(PostgreSqlRoute.PgBouncer)]
    public async Task Writer_ends_the_batch_of_a_frozen_node_but_no_other_session(PostgreSqlRoute route)
    {
        using var database = await TestDatabase.Create(route);
        using var relay = new BatchRelay(database.ConnectionString);
        await using var frozen = new PluginNode(TestDatabase.PluginsAt(relay.ConnectionString), Patient);
        await using var successor = new PluginNode(database.Plugins, Patient);
        await frozen.Group.Append(Id, 1);
        using var ofApplication = new NpgsqlConnection(database.DirectConnectionString);
        ofApplication.Open();
        Execute(ofApplication, "BEGIN; CREATE TABLE orders (id int)");

        var isFrozen = relay.Inject(BatchFault.FreezeBeforeCommit);
        var late = frozen.Group.Append(Id, [(2, "late")]);
        await isFrozen;
        await Polling.Until("the frozen node's uncommitted row", () => database.Count(
            "pg_locks WHERE relation = 'smr_journal'::regclass AND mode = 'RowExclusiveLock'") == 1 && database.Count(
            $"pg_stat_activity WHERE usename = '{database.Name}' AND backend_xid IS NOT NULL") == 2);
        await successor.Group.Append(Id, [(2, "successor")]);
        relay.Thaw();

        Assert.Contains("is unavailable", (await Assert.ThrowsAsync<DatabaseException>(() => late)).Message, StringComparison.Ordinal);
        Assert.Equal("successor", (await successor.Group.Replay(Id)).Events[^1].Payload);
        Execute(ofApplication, "COMMIT");
    }

    [Theory]
    [PostgreSqlRoute(Direct, "off", "on")]
    [PostgreSqlRoute(PostgreSqlRoute.PgBouncer, "local", "on")]
    [PostgreSqlRoute(Direct, "remote_apply", "remote_apply")]
    public async Task Commits_of_a_group_are_synchronous_and_those_of_the_application_are_unchanged(
        PostgreSqlRoute route, string ofRole, string ofGroup)
    {
        using var database = await TestDatabase.Create(route);
        database.Execute($"ALTER ROLE {database.Name} SET synchronous_commit = {ofRole}");
        database.Execute($"ALTER ROLE {database.Name} SET default_transaction_isolation = 'repeatable read'");
        await using var node = new PluginNode(database.Plugins, StockRowsTests.OneTable);
        await node.Stock.Append("cart", 1);
        database.Execute("""
            ALTER TABLE journal ADD modes text
              DEFAULT current_setting('synchronous_commit') || ', ' || current_setting('transaction_isolation')
            """);

        await node.Group.Append(Id, 1);
        await node.Stock.Append("cart", 2);

        Assert.Equal($"{ofGroup}, read committed", database.Scalar($"SELECT modes FROM journal WHERE persistence_id = '{Id}'"));
        Assert.Equal(ofRole, database.Scalar("SELECT split_part(modes, ',', 1) FROM journal WHERE sequence_number = 2"));
    }

    private static async Task WriteAll(PluginNode node, int number)
    {
        await node.Group.Append(Id, number);
        await node.Group.Save(Id, number, "saved");
        await node.Slots.Append("smr:=slot:accounts:1", number);
    }

    private static void Execute(NpgsqlConnection session, string sql)
    {
        using var command = new NpgsqlCommand(sql, session);
        command.ExecuteNonQuery();
    }
}
