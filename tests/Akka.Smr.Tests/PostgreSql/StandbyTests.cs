using Akka.Smr.Storage.PostgreSql;
using Akka.Smr.Storage.Slots.Failover;
using Npgsql;
using Xunit;
using static Akka.Smr.TestSupport.Processes.PostgreSqlRoute;

namespace Akka.Smr.Tests.PostgreSql;

/// <summary>Nothing is read from a standby, and nothing is acknowledged that a synchronous standby lacks.</summary>
public sealed class StandbyTests(PrimaryAndStandby servers) : IClassFixture<PrimaryAndStandby>
{
    private const string Id = "smr:accounts:a";
    private const string NeverOpen = """
        akka.persistence.journal.sql.circuit-breaker { max-failures = 1000000, call-timeout = 60 s }
        akka.persistence.snapshot-store.sql.circuit-breaker { max-failures = 1000000, call-timeout = 60 s }
        """;

    [Theory]
    [PostgreSqlRoute(Direct, StartsServers = true)]
    [PostgreSqlRoute(PostgreSqlRoute.PgBouncer, StartsServers = true)]
    public async Task Commit_whose_wait_for_the_synchronous_standby_is_cancelled_has_failed(PostgreSqlRoute route)
    {
        using var database = await TestDatabase.Create(route, servers.Primary);
        await using var node = new PluginNode(database.Plugins, NeverOpen);
        database.Execute($"ALTER ROLE {database.Name} SET client_min_messages = error");
        await node.Group.Append(Id, 1);

        var number = 1;
        await CancelCommit(database, () => node.Group.Append(Id, ++number));

        Assert.Equal(number, (await node.Group.Replay(Id)).Highest);
        await node.Group.Append($"{Id}2", 1);
    }

    [Theory]
    [PostgreSqlRoute(Direct, StartsServers = true)]
    [PostgreSqlRoute(PostgreSqlRoute.PgBouncer, StartsServers = true)]
    public async Task Cancelled_commit_on_a_kept_connection_has_failed_and_the_next_one_succeeds(PostgreSqlRoute route)
    {
        using var database = await TestDatabase.Create(route, servers.Primary);
        await using var node = new PluginNode(database.Plugins);
        var kept = node.WithLeases(Polling.DefaultTimeout);
        await kept.Commit([new SqlStatement("CREATE TABLE numbers (number int)")]);
        SqlStatement[] batch = [new("INSERT INTO numbers VALUES (1)") { IsFrequent = true }];

        await CancelCommit(database, () => kept.Commit(batch));

        await kept.Commit(batch);
    }

    [Theory]
    [PostgreSqlRoute(Direct, "", StartsServers = true)]
    [PostgreSqlRoute(Direct, ";Target Session Attributes=prefer-standby", StartsServers = true)]
    public async Task Group_uses_the_primary_among_several_hosts(PostgreSqlRoute route, string attributes)
    {
        using var database = await TestDatabase.Create(route, servers.Primary);
        await AwaitOnStandby(database);
        var hosts = new NpgsqlConnectionStringBuilder(database.ConnectionString)
        {
            Host = $"127.0.0.1:{servers.StandbyPort},127.0.0.1:{servers.PrimaryPort}",
        };
        await using var node = new PluginNode(TestDatabase.PluginsAt(hosts.ConnectionString + attributes), NeverOpen);

        await node.Group.Append(Id, 1);
        await node.Group.Save(Id, 1, "saved");

        Assert.Equal("1 of 1", await node.Group.Numbers(Id));
    }

    /// <summary>The address leads to a standby first. As after a switch-over, its move affects only new connections.</summary>
    [Theory]
    [PostgreSqlRoute(Direct, StartsServers = true)]
    [PostgreSqlRoute(PostgreSqlRoute.PgBouncer, StartsServers = true)]
    public async Task Standby_answers_nothing_and_its_connections_leave_the_pools(PostgreSqlRoute route)
    {
        using var database = await TestDatabase.Create(server: servers.Primary);
        await using (var earlier = new PluginNode(database.Plugins))
            await earlier.Group.Append(Id, 1);
        await AwaitOnStandby(database);
        using var address = new TcpRelay { Target = servers.StandbyPort };
        var connection = new NpgsqlConnectionStringBuilder(database.ConnectionString) { Port = address.Port }.ConnectionString;
        using var bouncer = route == Direct ? null : await TestSupport.Processes.PgBouncer.Start(connection);
        connection = bouncer?.ConnectionString ?? connection;
        await using var node = new PluginNode(TestDatabase.PluginsAt(connection), NeverOpen);

        Func<Task>[] requests = [() => node.Group.Replay(Id), () => node.Group.Append(Id, 2), () => node.Group.Load(Id)];
        foreach (var request in requests)
            Assert.Contains("reached a standby", (await Assert.ThrowsAsync<DatabaseException>(request)).Message, StringComparison.Ordinal);

        // A connection of the application is in the pools when the address moves.
        await using (var ofApplication = new NpgsqlConnection(connection))
        {
            await ofApplication.OpenAsync();
            await using var query = new NpgsqlCommand("SELECT pg_is_in_recovery()", ofApplication);
            Assert.Equal(true, await query.ExecuteScalarAsync());
        }

        address.Target = servers.PrimaryPort;
        await Polling.Until("a write", () => Record.ExceptionAsync(() => node.Group.Append(Id, 2)), static failure => failure is null);
        Assert.Equal("1 2 of 2", await node.Group.Numbers(Id));
    }

    [Theory]
    [PostgreSqlRoute(Direct, StartsServers = true)]
    [PostgreSqlRoute(PostgreSqlRoute.PgBouncer, StartsServers = true)]
    public async Task Ordinary_role_reads_the_timeline_and_the_position_of_the_standby(PostgreSqlRoute route)
    {
        using var database = await TestDatabase.Create(route, servers.Primary);
        await using var node = new PluginNode(database.Plugins);
        var connection = node.WithLeases(Polling.DefaultTimeout);
        var server = new PostgreSqlTimeline(connection);
        await AwaitOnStandby(database);

        var state = await server.Read();
        Assert.True(state is { System: not 0, HasStandby: true, Time.Year: > 2000 });
        Assert.Equal(Timelines.Of(1), state.Timeline);
        var written = (await server.ReadReplication()).Written;
        await Polling.Until("the standby has flushed it", server.ReadReplication, state => state.Flushed >= written);
        await connection.Commit([GuardOf(1)]);
        var failure = await Assert.ThrowsAsync<DatabaseException>(() => connection.Commit([GuardOf(2)]));
        Assert.True(failure.HasGuardFailed);

        static SqlStatement GuardOf(long number) =>
            SqlStatement.Guard($"SELECT 1 WHERE {PostgreSqlTimeline.ConditionOf(Timelines.Of(number), snapshots: null)}");
    }

    [Theory]
    [PostgreSqlRoute(PostgreSqlRoute.Pgpool, StartsServers = true)]
    public async Task Pgpool_sends_no_read_and_no_guard_to_the_standby(PostgreSqlRoute route)
    {
        using var database = await TestDatabase.Create(route, servers.Primary);
        await AwaitOnStandby(database);
        await using var pool = await TestSupport.Processes.Pgpool.Start(servers);
        var connectionString = new NpgsqlConnectionStringBuilder(database.ConnectionString) { Port = pool.Port }.ConnectionString;
        await using var node = new PluginNode(TestDatabase.PluginsAt(connectionString), NeverOpen);
        var kept = node.WithLeases(Polling.DefaultTimeout);
        var query = new SqlStatement("SELECT inet_server_port()");
        var guard = SqlStatement.Guard("SELECT 1 WHERE inet_server_port() = $1", servers.PrimaryPort);
        await using var ofApplication = NpgsqlDataSource.Create(connectionString);
        await using var balanced = ofApplication.CreateCommand(query.Text);

        Assert.Equal(servers.StandbyPort, await balanced.ExecuteScalarAsync());
        Assert.Equal([servers.PrimaryPort], await kept.Read(query, static row => row.GetInt32(0), guard));
        await kept.Commit([guard]);
        await node.Group.Append(Id, 1, 2);
        Assert.Equal("1 2 of 2", await node.Group.Numbers(Id));
        Assert.Equal(Timelines.Of(1), (await new PostgreSqlTimeline(kept).Read()).Timeline);
    }

    /// <summary>Writes until a commit waits for an absent standby, and asserts that its cancellation fails the write.</summary>
    private static async Task CancelCommit(TestDatabase database, Func<Task> startWrite)
    {
        await RequireStandby(database, "absent");
        try
        {
            // The checkpointer applies the setting a little later, and commits do not wait until then.
            Task write;
            do
            {
                write = startWrite();
                await Polling.Until("a commit that waits", () => write.IsCompleted || database.Count(
                    "pg_stat_activity WHERE wait_event = 'SyncRep'") > 0);
            }
            while (write.IsCompletedSuccessfully);
            database.Execute("SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'");

            var failure = await Assert.ThrowsAsync<DatabaseException>(() => write);
            Assert.Contains("synchronous standby is unavailable", failure.Message, StringComparison.Ordinal);
        }
        finally
        {
            await RequireStandby(database, "");
        }
    }

    private static async Task RequireStandby(TestDatabase database, string name)
    {
        database.Execute($"ALTER SYSTEM SET synchronous_standby_names = '{name}'");
        database.Execute("SELECT pg_reload_conf()");
        await Polling.Until("the new setting", () => name.Equals(database.Scalar("SHOW synchronous_standby_names")));
    }

    private static Task AwaitOnStandby(TestDatabase database)
    {
        var written = database.Scalar("SELECT pg_current_wal_lsn()::text");
        return Polling.Until("the standby's replay", () => database.Count($"pg_stat_replication WHERE replay_lsn >= '{written}'") > 0);
    }
}
