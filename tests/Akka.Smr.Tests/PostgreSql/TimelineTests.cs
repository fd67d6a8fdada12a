using Akka.Smr.Storage.PostgreSql;
using Akka.Smr.Storage.Slots.Failover;
using Xunit;

namespace Akka.Smr.Tests.PostgreSql;

/// <summary>Tests what an ordinary role learns of a server's timeline.</summary>
public sealed class TimelineTests
{
    private const string Role = "Host=127.0.0.1;Username=shop;Database=postgres;Pooling=false;GSS Encryption Mode=Disable";

    [Theory]
    [Trait("Category", "Slow")]
    [PostgreSqlRoute(PostgreSqlRoute.Direct, StartsServers = true)]
    public async Task Restored_server_has_a_target_and_a_promoted_standby_has_none(PostgreSqlRoute route)
    {
        Assert.Equal(PostgreSqlRoute.Direct, route);
        var servers = new PrimaryAndStandby { Standbys = 2 };
        try
        {
            await servers.InitializeAsync();
            await servers.Execute("CREATE ROLE shop LOGIN");
            await servers.AwaitReplication();

            await servers.FailOver();
            Assert.Equal((2, null), await Read());

            await servers.AwaitReplication();
            servers.StopReplication(2);
            var time = await servers.Execute("SELECT now()");
            await servers.Execute("CREATE TABLE mistake ()");
            await servers.Restore($"recovery_target_time={time}");
            Assert.Equal((3, time), await Read());
        }
        finally
        {
            await servers.DisposeAsync();
        }

        async Task<(long, string?)> Read()
        {
            await using var node = new PluginNode(TestDatabase.PluginsAt($"{Role};Port={servers.Address.Port}"));
            var database = node.OpenSlotDatabase();
            var timeline = (await database.ReadServer()).Timeline;
            return (Timelines.NumberOf(timeline), await database.On(timeline).ReadRestoreTarget());
        }
    }

    /// <summary>A substitute raises the code with which Aurora refuses functions of the log. A standby has the same code.</summary>
    [PostgreSqlFact]
    public async Task Only_Aurora_may_refuse_the_timeline_because_of_its_state()
    {
        using var database = await TestDatabase.Create();
        database.Execute($"""
            ALTER ROLE {database.Name} SET search_path = {database.Name}, pg_catalog;
            CREATE FUNCTION pg_walfile_name(pg_lsn) RETURNS text LANGUAGE plpgsql AS $$BEGIN RAISE SQLSTATE '55000'; END$$
            """);
        await using var node = new PluginNode(database.Plugins);
        var slots = node.OpenSlotDatabase();

        Assert.Equal("55000", (await Assert.ThrowsAsync<DatabaseException>(slots.ReadServer)).SqlState);
        database.Execute("CREATE FUNCTION aurora_version() RETURNS text LANGUAGE sql AS $$SELECT '17.4.0'$$");
        Assert.Equal(default, await slots.ReadServer());
    }

    [PostgreSqlFact]
    public async Task Stamps_of_other_timelines_are_deleted_only_on_the_expected_timeline()
    {
        using var database = await TestDatabase.Create();
        await using var node = new PluginNode(database.Plugins);
        var slots = node.OpenSlotDatabase();
        var own = (await slots.ReadServer()).Timeline + 1;
        var later = own + Timelines.Of(7);
        await slots.Replace(Timelines.RowOf(own));
        await slots.Replace(Timelines.RowOf(later));

        await Assert.ThrowsAsync<DatabaseException>(() => slots.On(later).DeleteSnapshots(Timelines.OtherRowIdsOf(later)));
        await slots.On(own).DeleteSnapshots(Timelines.OtherRowIdsOf(own));

        Assert.Equal(Timelines.RowIdOf(own), database.Scalar("SELECT string_agg(persistence_id, ' ') FROM snapshot"));
    }
}
