using Akka.Actor;
using Akka.Smr.Storage.Slots;
using Xunit;

namespace Akka.Smr.Tests.PostgreSql;

/// <summary>A new group checks the unique key of its own table, although an earlier group has checked that of the application.</summary>
public sealed class UniqueKeyTests
{
    private const string Patient = "akka.persistence.journal.sql.circuit-breaker.call-timeout = 60 s";

    [PostgreSqlFact]
    public async Task Missing_key_of_the_own_table_is_found()
    {
        using var database = await AfterEarlierGroup();
        database.Execute("CREATE TABLE smr_journal (LIKE journal INCLUDING IDENTITY)");
        database.Execute($"GRANT ALL ON smr_journal TO {database.Name}");

        Assert.True((await Check(database)).IsKeyMissing);
    }

    [PostgreSqlFact]
    public async Task Restarted_node_passes_the_check_while_the_table_of_the_application_is_locked()
    {
        using var database = await AfterEarlierGroup();
        await Check(database);
        using var migration = database.Open();
        using var command = migration.CreateCommand();
        command.CommandText = "BEGIN; LOCK TABLE journal";
        await command.ExecuteNonQueryAsync();

        var result = await Check(database);

        Assert.Equal((false, null), (result.IsKeyMissing, result.Failure));
    }

    private static async Task<TestDatabase> AfterEarlierGroup()
    {
        var database = await TestDatabase.Create();
        await Check(database, StockRowsTests.OneTable, group: "earlier");
        return database;
    }

    private static async Task<UniqueKeyCheck.Completed> Check(TestDatabase database, string settings = "", string group = "accounts")
    {
        await using var node = new PluginNode(database.Plugins, $"{Patient}\n{settings}", group: group);
        var result = new TaskCompletionSource<UniqueKeyCheck.Completed>(TaskCreationOptions.RunContinuationsAsynchronously);
        node.System.ActorOf(Props.Create(() => new Parent(node.Settings, result)));
        return await result.Task.WaitAsync(Polling.DefaultTimeout);
    }

    private sealed class Parent(GroupSettings settings, TaskCompletionSource<UniqueKeyCheck.Completed> result) : UntypedActor
    {
        protected override void PreStart() => Context.ActorOf(UniqueKeyCheck.Props(settings));

        protected override void OnReceive(object message) => result.SetResult((UniqueKeyCheck.Completed)message);
    }
}
