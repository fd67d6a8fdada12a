using Akka.Configuration;
using Akka.Persistence.Sql;
using Akka.Smr.Storage.PostgreSql;
using Akka.Smr.Storage.Sql;
using Microsoft.Data.Sqlite;
using Xunit;
using static Akka.Smr.TestSupport.Processes.PostgreSqlRoute;

namespace Akka.Smr.Tests.PostgreSql;

/// <summary>A new group keeps its records apart from the application's events, on PostgreSQL and on SQLite.</summary>
public sealed class OwnTableTests
{
    private const string NoDdl = "akka.persistence { journal.sql.auto-initialize = off, snapshot-store.sql.auto-initialize = off }";

    [Theory]
    [InlineData("smr:accounts:n1", "smr:accounts")]
    [InlineData("smr:accounts:akka.tcp://shop@10.0.0.1:4053:0a1b", "smr:accounts")]
    [InlineData("smr:shop.wallets.12:n1", "smr:shop.wallets")]
    [InlineData("smr:shop.carts:n1", "smr:shop.carts")]
    [InlineData("smr:=unique-key", "smr:=unique-key")]
    public void Owner_of_an_id_is_its_group_or_region(string id, string owner) => Assert.Equal(owner, OwnTableRules.OwnerOf(id));

    [Theory]
    [PostgreSqlRoute(Direct)]
    [PostgreSqlRoute(PostgreSqlRoute.PgBouncer)]
    public async Task PostgreSQL_has_only_new_groups_in_their_own_table(PostgreSqlRoute route)
    {
        using var database = await TestDatabase.Create(route);
        await CheckPlaces(database.Plugins, database.Scalar);
    }

    [Fact]
    public async Task SQLite_has_only_new_groups_in_their_own_table()
    {
        using var folder = new TemporaryFolder();
        var file = $"Data Source={Path.Combine(folder.Path, "app.db").Replace('\\', '/')};Pooling=False";
        await CheckPlaces(SqliteAt(file), sql =>
        {
            using var connection = new SqliteConnection(file);
            connection.Open();
            using var command = new SqliteCommand(sql, connection);
            return command.ExecuteScalar();
        });
    }

    [Fact]
    public async Task Requests_fail_while_SQLite_cannot_be_opened()
    {
        using var folder = new TemporaryFolder();
        var missing = Path.Combine(folder.Path, "missing");
        await using var node = new PluginNode(SqliteAt($"Data Source={missing.Replace('\\', '/')}/app.db;Pooling=False"));

        await Assert.ThrowsAsync<SqliteException>(() => node.Group.Replay("smr:accounts:a"));
        await Assert.ThrowsAsync<SqliteException>(() => node.Group.Append("smr:accounts:a", 1));
        await Assert.ThrowsAsync<SqliteException>(() => node.Group.Delete("smr:accounts:a", 1));

        Directory.CreateDirectory(missing);
        await node.Group.Append("smr:accounts:a", 1);
        Assert.Equal("1 of 1", await node.Group.Numbers("smr:accounts:a"));
    }

    [Theory]
    [PostgreSqlRoute(Direct, "akka.persistence.journal.sql.default.journal.table-name = shop", "smr_shop")]
    [PostgreSqlRoute(Direct, "akka.persistence.smr.accounts.journal.default.journal.table-name = \"raft log\"", "raft log")]
    [PostgreSqlRoute(Direct, "akka.persistence.journal.sql.default.journal.table-name = smr_log", "smr_log")]
    public async Task Name_of_the_table_follows_the_settings(PostgreSqlRoute route, string setting, string table)
    {
        using var database = await TestDatabase.Create(route);
        await using var node = new PluginNode(database.Plugins, setting);

        await node.Group.Append("smr:accounts:a", 1);

        Assert.Equal(table, database.Scalar($"SELECT string_agg(tablename, ', ') FROM pg_tables WHERE schemaname = '{database.Name}'"));
    }

    [Theory]
    [PostgreSqlRoute(Direct, "", "the role may not create it")]
    [PostgreSqlRoute(PostgreSqlRoute.PgBouncer, "", "the role may not create it")]
    [PostgreSqlRoute(Direct, NoDdl, "auto-initialize is off")]
    public async Task Node_that_may_create_no_table_uses_the_configured_one_and_prints_the_statement_of_a_missing_one(
        PostgreSqlRoute route, string settings, string reason)
    {
        using var database = await TestDatabase.Create(route);
        if (settings.Length == 0)
            database.Execute($"REVOKE CREATE ON SCHEMA {database.Name} FROM {database.Name}");
        await using var node = new PluginNode(database.Plugins, settings);
        Func<Task>[] writes =
        [
            () => node.Group.Append("smr:accounts:a", 1), () => node.Group.Save("smr:accounts:a", 1, "saved"),
            () => node.Slots.Append("smr:=slot:accounts:1", 1),
        ];

        foreach (var write in writes)
        {
            var message = (await Assert.ThrowsAsync<DatabaseException>(write)).Message;
            Assert.Contains(reason, message, StringComparison.Ordinal);
            database.Execute(message[message.IndexOf("CREATE TABLE", StringComparison.Ordinal)..]);
            database.Execute($"GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA {database.Name} TO {database.Name}");
            await write();
        }

        Assert.Equal((1, 1, 1), (database.Count("journal"), database.Count("snapshot"), database.Count("smr_slots")));
    }

    [Theory]
    [PostgreSqlRoute(Direct, "", "smr_journal")]
    [PostgreSqlRoute(Direct, NoDdl, "journal")]
    public async Task Tables_of_another_application_in_the_search_path_are_not_used(PostgreSqlRoute route, string settings, string table)
    {
        using var other = await TestDatabase.Create();
        using var database = await TestDatabase.Create(route);
        database.Execute($"GRANT {other.Name} TO {database.Name}");
        database.Execute($"ALTER ROLE {database.Name} SET search_path = {database.Name}, {other.Name}");
        await using var ofOther = new PluginNode(other.Plugins);
        await using var node = new PluginNode(database.Plugins, settings);
        await ofOther.Group.Append("smr:accounts:a", 1, 2);
        database.Execute($"CREATE TABLE journal (LIKE {other.Name}.smr_journal INCLUDING ALL); GRANT ALL ON journal TO {database.Name}");

        await node.Group.Append("smr:accounts:a", 1);

        Assert.Equal((1, 2), (database.Count(table), other.Count("smr_journal")));
    }

    private static Config SqliteAt(string connection) => ConfigurationFactory.ParseString($$"""
        akka.persistence {
          journal { plugin = akka.persistence.journal.sql, sql { provider-name = "SQLite.MS", connection-string = "{{connection}}" } }
          snapshot-store.plugin = akka.persistence.snapshot-store.inmem
        }
        """).WithFallback(SqlPersistence.DefaultConfiguration);

    /// <summary>The application's plugin writes the rows of groups that an earlier release, or a node without rights, has placed.</summary>
    private static async Task CheckPlaces(Config plugins, Func<string, object?> scalar)
    {
        await using var node = new PluginNode(plugins);
        await node.Stock.Append("cart", 1);
        await node.Stock.Append("smr:old:n1", 1);
        await node.Stock.Append("smr:wallets.0:n1", 1);

        // A read decides nothing. The first write does, for all nodes.
        Assert.Equal(" of 0", await node.Group.Numbers("smr:late:n1"));
        await node.Stock.Append("smr:late:n1", 1);
        await node.Group.Append("smr:late:n1", 2);
        await node.Group.Append("smr:new:n1", 1);
        await node.Stock.Append("smr:new:n2", 1);
        await node.Group.Append("smr:new:n1", 2);
        await node.Group.Delete("smr:new:n1", 2);
        foreach (var id in new[] { "smr:old:n1:0a1b", "smr:old:n2", "smr:wallets.7:n1", "smr:ol:n1", "smr:old-2:n1" })
            await node.Group.Append(id, 1);

        Assert.Equal("smr:new:n1 smr:ol:n1 smr:old-2:n1", IdsIn("smr_journal"));
        Assert.Equal(
            "cart smr:late:n1 smr:new:n2 smr:old:n1 smr:old:n1:0a1b smr:old:n2 smr:wallets.0:n1 smr:wallets.7:n1", IdsIn("journal"));
        await using var restarted = new PluginNode(plugins);
        Assert.Equal("1 2 of 2", await restarted.Group.Numbers("smr:late:n1"));
        Assert.Equal(" of 2", await restarted.Group.Numbers("smr:new:n1"));
        Assert.Equal("1 of 1", await restarted.Group.Numbers("smr:new:n2"));

        string IdsIn(string table) => string.Join(
            ' ', $"{scalar($"SELECT string_agg(persistence_id, ' ') FROM {table}")}".Split(' ').Distinct().Order(StringComparer.Ordinal));
    }
}
