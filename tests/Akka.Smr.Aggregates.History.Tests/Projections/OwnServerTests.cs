using System.Data;
using System.Data.Common;
using Akka.Smr.Aggregates.Events;
using Akka.Smr.Aggregates.Projections;
using Akka.Smr.Projections;
using Dapper;
using Microsoft.EntityFrameworkCore;
using Npgsql;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.Aggregates.History.Tests.Projections;

/// <summary>Tests a projection beside a standby and a long transaction. Both need servers that no other test uses.</summary>
[Trait("Category", "Slow")]
public sealed class OwnServerTests(PrimaryAndStandby servers, ITestOutputHelper output) : IClassFixture<PrimaryAndStandby>
{
    private const int Shards = 16;

    private readonly Texts _texts = new("texts");
    private ProjectionRow _row = new(1, "source", 1, []) { Runner = "n1 1" };
    private TimeSpan _now;
    private bool _hasLevel = true;

    [Theory]
    [PostgreSqlRoute(PostgreSqlRoute.Direct, StartsServers = true)]
    [PostgreSqlRoute(PostgreSqlRoute.PgBouncer, StartsServers = true)]
    public async Task Every_call_leaves_the_sessions_that_a_pool_has_kept_at_a_standby(PostgreSqlRoute route)
    {
        var target = await CreateDatabase();
        using var bouncer = route == PostgreSqlRoute.PgBouncer ? await PgBouncer.Start(target) : null;
        await using var source = NpgsqlDataSource.Create(bouncer?.ConnectionString ?? target);
        var store = await Start(source);
        await servers.AwaitReplication();
        Func<Task>[] calls =
        [
            () => store.Load(default), () => store.IsUnchanged(1, default), () => store.ListSkipped(default),
            () => store.Reset(_row, default), async () => Assert.True(await Apply(store)),
            async () => Assert.NotNull(await store.Seize(7, "", default)),
        ];
        foreach (var call in calls)
        {
            await MoveAddressToStandby(source);
            await Assert.ThrowsAsync<StandbyException>(call);
        }

        // The application's own queries fill the pool.
        var contexts = Enumerable.Range(0, 5).Select(_ => new DbContext(new DbContextOptionsBuilder().UseNpgsql(source).Options)).ToList();
        foreach (var context in contexts)
        {
            await context.Database.BeginTransactionAsync();
            await context.Database.ExecuteSqlAsync($"select 1");
        }

        contexts.ForEach(static context => context.Dispose());
        await Polling.Until("they are old", () => CountSessionsAtStandby("backend_start < now() - interval '1 s'"), static n => n >= 5);
        servers.Address.Target = servers.PrimaryPort;

        foreach (var call in calls)
            await call();
        await Polling.Until("they have ended", () => CountSessionsAtStandby("true"), static count => count == 0);
    }

    [Theory]
    [PostgreSqlRoute(PostgreSqlRoute.Direct, StartsServers = true)]
    public async Task Status_names_a_standby_and_a_wait_ends_when_the_address_has_moved(PostgreSqlRoute route)
    {
        await using var source = NpgsqlDataSource.Create(await CreateDatabase());
        await using var nodes = new HistoryNodes(more: "history = \"\", shards = 1").Start(withJournal: false);
        _ = nodes.Smr.RunProjection(HistoryNodes.Region, _texts, source);
        var projection = nodes.Smr.Projection("texts");
        await nodes.Send("id", new Write("before"));
        await projection.WaitFor("id", nodes.Deadline);
        await servers.AwaitReplication();

        await MoveAddressToStandby(source);
        await nodes.Send("id", new Write($"{route}"));
        var wait = projection.WaitFor("id", nodes.Deadline);
        await Polling.Until("it names the standby", () => projection.Status.Problem?.Contains("is a standby") == true);
        servers.Address.Target = servers.PrimaryPort;
        await wait;

        await using var connection = await source.OpenConnectionAsync();
        Assert.Equal($"before {route}", await connection.ExecuteScalarAsync<string>("select texts from texts"));
    }

    [Theory]
    [PostgreSqlRoute(PostgreSqlRoute.Direct, StartsServers = true)]
    public async Task Read_gives_up_the_connections_of_a_primary_that_has_vanished(PostgreSqlRoute route)
    {
        await using var source = NpgsqlDataSource.Create($"{await CreateDatabase()};Command Timeout=0;Application Name={route}");
        var store = await Start(source);
        var pooled = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => source.OpenConnectionAsync().AsTask()));
        Array.ForEach(pooled, static connection => connection.Dispose());
        servers.Address.SilenceOpenConnections();

        await Assert.ThrowsAnyAsync<DbException>(() => store.Load(default).WaitAsync(Polling.DefaultTimeout));

        Assert.True(await store.IsUnchanged(_row.Token, default));
    }

    [Theory]
    [PostgreSqlRoute(PostgreSqlRoute.Direct, StartsServers = true)]
    public async Task Batch_beside_a_long_transaction_reads_at_most_five_times_the_pages(PostgreSqlRoute route)
    {
        await using var source = NpgsqlDataSource.Create($"{await CreateDatabase()};Application Name={route}");
        var store = await Start(source);
        var alone = await PagesOfBatch(store, after: 100);
        await using var report = await BeginLongTransaction(source);

        var beside = await PagesOfBatch(store, after: Soak.IsOn ? 24_000 : 300);

        output.WriteLine($"{alone} pages alone, and {beside} beside the transaction");
        Assert.InRange(beside, 1, 5 * alone);
    }

    [Theory]
    [PostgreSqlRoute(PostgreSqlRoute.Direct, StartsServers = true)]
    public async Task Every_write_beside_a_long_transaction_gets_the_last_positions_and_fences_the_runner(PostgreSqlRoute route)
    {
        await using var source = NpgsqlDataSource.Create($"{await CreateDatabase()};Application Name={route}");
        var (store, other) = (await Start(source), StoreOn(source));
        await using var connection = await source.OpenConnectionAsync();
        await using var report = await BeginLongTransaction(source);
        _hasLevel = false;
        for (var batch = 0; batch < 60; batch++)
            await Apply(store);
        Assert.Equal((1, _row.Token), await ReadAsVersion2());
        _hasLevel = true;

        await Interrupt(async before =>
        {
            Assert.False(await other.Apply(before.Token, before with { Token = 5 }, [], default));
            _texts.Faults.Enqueue(async _ => Assert.False(await other.Apply(_row.Token, _row with { Token = 5 }, [], default)));
            Assert.True(await Apply(store));
            Assert.True(await other.Apply(_row.Token, _row with { Token = 5 }, [], default));
        });
        await Interrupt(async _ => Assert.NotNull(await other.Seize(6, "n2 operation", default)));
        await Interrupt(_ => other.Reset(_row with { Version = 2, Token = 7 }, default));

        // An operation of version 2.0.0 knows only the projection's own row.
        await Interrupt(_ => connection.ExecuteAsync("update smr_projections set token = 8, runner = '' where name = 'texts'"));
        Assert.True(await store.Apply(_row.Token, _row with { Token = 9 }, [], default));
        Assert.Equal((2, 9), await ReadAsVersion2());
        Assert.Equal(2, await connection.ExecuteScalarAsync<int>("select count(*) from smr_projections"));

        Task<(int Version, long Token)> ReadAsVersion2() =>
            connection.QuerySingleAsync<(int, long)>("select version, token from smr_projections where name = 'texts'");

        async Task Interrupt(Func<ProjectionRow, Task> write)
        {
            for (var batch = 0; (await ReadAsVersion2()).Version == _row.Version; batch++)
                Assert.True(batch < 200 && await Apply(store));
            var before = _row;
            _texts.Faults.Enqueue(static _ => throw new FormatException());
            await Assert.ThrowsAsync<EventFailedException>(() => Apply(store));
            Assert.True(await Apply(store));
            Assert.Equal(_row.Token, (await other.Load(default)).Token);

            await write(before);

            Assert.False(await Apply(store));
            var loaded = await store.Load(default);
            Assert.Equal(_row.Marks, loaded.Marks);
            _row = loaded;
        }
    }

    private static async Task<NpgsqlConnection> BeginLongTransaction(NpgsqlDataSource source)
    {
        var connection = await source.OpenConnectionAsync();
        await connection.ExecuteAsync("select 1", transaction: await connection.BeginTransactionAsync(IsolationLevel.RepeatableRead));
        return connection;
    }

    private async Task<string> CreateDatabase()
    {
        var name = $"test_{Guid.NewGuid():N}";
        await servers.Execute($"create database {name}", server: 0);
        servers.Address.Target = servers.PrimaryPort;
        return $"Host=127.0.0.1;Port={servers.Address.Port};Username=postgres;Database={name};GSS Encryption Mode=Disable";
    }

    private async Task MoveAddressToStandby(NpgsqlDataSource source)
    {
        if (servers.Address.Target == servers.StandbyPort)
            return;
        servers.Address.Target = servers.StandbyPort;
        await servers.Execute("select pg_terminate_backend(pid) from pg_stat_activity where datname like 'test%'", server: 0);
        await Polling.Until("the pool has a session at the standby", IsAtStandby, static isAtStandby => isAtStandby);

        async Task<bool> IsAtStandby()
        {
            await using var command = source.CreateCommand("select pg_is_in_recovery()");
            var result = command.ExecuteScalarAsync();
            return await Record.ExceptionAsync(() => result) is null && await result is true;
        }
    }

    private async Task<int> CountSessionsAtStandby(string condition) => int.Parse(
        await servers.Execute($"select count(*) from pg_stat_activity where datname like 'test%' and {condition}", server: 1),
        provider: null);

    private SqlProjectionStore StoreOn(DbDataSource source)
    {
        var store = new SqlProjectionStore(source, _texts.Name, use => use(_texts));
        store.RunOn(new StoreHost(new ProjectionSettings(TimeSpan.FromSeconds(10), TimeSpan.FromMinutes(1)), () => _now, () => _hasLevel));
        return store;
    }

    private async Task<SqlProjectionStore> Start(DbDataSource source)
    {
        var store = StoreOn(source);
        await store.Load(default);
        await store.Reset(_row, default);
        return store;
    }

    /// <summary>Applies one of 40 batches a second.</summary>
    private async Task<bool> Apply(SqlProjectionStore store)
    {
        _now += TimeSpan.FromMilliseconds(25);
        var marks = Enumerable.Range(1, Shards).Select(shard => new ExportMark(shard, _now.Ticks, long.MaxValue - _now.Ticks));
        var next = _row with { Token = _now.Ticks * 7919 % 1_000_000_007, Marks = [.. marks] };
        var isStored = await store.Apply(_row.Token, next, [new AggregateEvent($"{_now}", 1, new Written("text"))], default);
        _row = isStored ? next : _row;
        return isStored;
    }

    /// <summary>Returns the mean of the last batches. The server resets the counter at most twice a second.</summary>
    private async Task<double> PagesOfBatch(SqlProjectionStore store, int after)
    {
        const string Sql = """
            select pg_stat_get_xact_blocks_fetched('smr_projections'::regclass)
              + pg_stat_get_xact_blocks_fetched('smr_projections_pkey'::regclass)
            """;
        var counts = new List<long>();
        for (var batch = 0; batch < after + 100; batch++)
        {
            if (batch >= after)
                _texts.Faults.Enqueue(async within => counts.Add(await within.Connection!.ExecuteScalarAsync<long>(Sql)));
            Assert.True(await Apply(store));
        }

        return counts.Zip(counts.Skip(1), static (earlier, later) => later - earlier).Where(static pages => pages > 0).Average();
    }
}
