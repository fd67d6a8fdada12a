using Akka.Actor.Setup;
using Akka.Persistence;
using Akka.Persistence.Sql.Config;
using Akka.Smr.Storage.Sql;
using LinqToDB;
using LinqToDB.DataProvider.PostgreSQL;
using Npgsql;
using Xunit;
using static Akka.Smr.TestSupport.Processes.PostgreSqlRoute;

namespace Akka.Smr.Tests.PostgreSql;

/// <summary>A group's instances have the settings, tables and rows of Akka.Persistence.Sql, with which release 1.4.0 wrote them.</summary>
public sealed class StockRowsTests
{
    /// <summary>Makes the configured table that of the groups, so that they store new ids in it too.</summary>
    public const string OneTable = $"akka.persistence.journal.sql.{OwnTableRules.HasOwnTable} = on";

    private static readonly DateTime Noon = new(2026, 1, 1, 12, 0, 0, DateTimeKind.Utc);

    [Theory]
    [PostgreSqlRoute(Direct, "default", "", true)]
    [PostgreSqlRoute(PostgreSqlRoute.PgBouncer, "default", "tag-write-mode = Csv", false)]
    [PostgreSqlRoute(Direct, "postgresql", "delete-compatibility-mode = on", true)]
    [PostgreSqlRoute(Direct, "postgresql", "tag-write-mode = Both", false)]
    [PostgreSqlRoute(Direct, "sqlite", "", false)]
    [PostgreSqlRoute(Direct, "mysql", "mysql.journal { table-name = log, columns.message = body }", true)]
    public async Task Either_plugin_reads_and_continues_the_rows_of_the_other(
        PostgreSqlRoute route, string mapping, string setting, bool stockCreatesTables)
    {
        using var database = await TestDatabase.Create(route);
        var plugin = $"table-mapping = {mapping}, {mapping}.schema-name = {database.Name}";
        await using var node = new PluginNode(database.Plugins, $$"""
            {{OneTable}}
            akka.persistence.journal.sql { {{plugin}}, replay-filter.mode = off }
            akka.persistence.journal.sql { {{setting}} }
            akka.persistence.smr.accounts.journal.replay-filter.mode = off
            akka.persistence.snapshot-store.sql { {{plugin}} }
            """);
        var first = stockCreatesTables ? node.Stock : node.Group;
        var second = stockCreatesTables ? node.Group : node.Stock;

        foreach (var (writer, reader, id) in new[] { (first, second, "smr:accounts:a"), (second, first, "smr:accounts:b") })
        {
            await writer.Append(id, [(1, new byte[] { 1 }), (2, new byte[] { 2 }), (3, new byte[] { 3, 4 }), (4, new Uri("http://a/"))]);
            await writer.Delete(id, 2);
            var (events, highest) = await reader.Replay(id);
            Assert.Equal(4, highest);
            Assert.Equal([new byte[] { 3, 4 }, new Uri("http://a/")], events.Select(static one => one.Payload));
            Assert.All(events, static one => Assert.InRange(one.Timestamp, Noon.AddYears(-5).Ticks, DateTime.UtcNow.AddDays(1).Ticks));
            await Assert.ThrowsAnyAsync<Exception>(() => reader.Append(id, 4));
            await reader.Append(id, 5);
            await reader.Delete(id, 5);
            Assert.Equal(" of 5", await writer.Numbers(id));

            await writer.Save(id, 7, new byte[] { 7 }, Noon);
            var found = await reader.Load(id);
            Assert.Equal((7, Noon), (found!.Metadata.SequenceNr, found.Metadata.Timestamp));
            Assert.Equal(new byte[] { 7 }, found.Snapshot);
            await reader.Save(id, 7, "replaced", Noon);
            Assert.Equal("replaced", (await writer.Load(id))!.Snapshot);
            await reader.DeleteSnapshots(id, SnapshotSelectionCriteria.Latest);
            Assert.Null(await writer.Load(id));
        }
    }

    [Theory]
    [PostgreSqlRoute(Direct, "connection string")]
    [PostgreSqlRoute(Direct, "provider")]
    [PostgreSqlRoute(PostgreSqlRoute.PgBouncer, "data source")]
    [PostgreSqlRoute(Direct, "interceptor")]
    [PostgreSqlRoute(Direct, "by plugin id")]
    public async Task Group_connects_with_the_DataOptions_of_the_application(PostgreSqlRoute route, string kind)
    {
        using var database = await TestDatabase.Create(route);
        await using var source = NpgsqlDataSource.Create(database.ConnectionString);
        var plain = new DataOptions().UseConnectionString(ProviderName.PostgreSQL15, database.ConnectionString);
        var byId = new MultiDataOptionsSetup();
        byId.AddDataOptions("akka.persistence.journal.sql", plain);
        byId.AddDataOptions("akka.persistence.snapshot-store.sql", plain);
        Setup setup = kind switch
        {
            "provider" => new DataOptionsSetup(new DataOptions().UsePostgreSQL(database.ConnectionString, PostgreSQLVersion.v15)),
            "data source" => new DataOptionsSetup(new DataOptions().UseDataProvider(PostgreSQLTools.GetDataProvider(PostgreSQLVersion.v15))
                .UseConnectionFactory(_ => source.CreateConnection())),
            "interceptor" => new DataOptionsSetup(plain.UseConnectionString("Host=127.0.0.1;Port=1")
                .UseBeforeConnectionOpened(connection => connection.ConnectionString = database.ConnectionString)),
            "by plugin id" => byId,
            _ => new DataOptionsSetup(plain),
        };
        const string NoProvider = "akka.persistence { journal.sql.provider-name = \"\", snapshot-store.sql.provider-name = \"\" }";
        await using var node = new PluginNode(TestDatabase.PluginsAt(""), NoProvider, setup);

        await node.Group.Append("smr:accounts:a", 1);
        await node.Group.Save("smr:accounts:a", 1, "saved");
        await node.Slots.Append("smr:=slot:accounts:1", 1);

        Assert.Equal((1, 1, 1), (database.Count("smr_journal"), database.Count("snapshot"), database.Count("smr_slots")));
        await node.OpenSlotDatabase().Connect();
    }

    [PostgreSqlFact]
    public async Task Instance_whose_class_the_application_has_set_is_replaced_too()
    {
        using var database = await TestDatabase.Create();
        await using var node = new PluginNode(
            database.Plugins,
            "akka.persistence.smr.accounts.journal.class = \"Akka.Persistence.Sql.Journal.SqlWriteJournal, Akka.Persistence.Sql\"");

        await node.Group.Append("smr:accounts:a", 1);

        Assert.Equal(1, database.Count("smr_journal"));
    }
}
