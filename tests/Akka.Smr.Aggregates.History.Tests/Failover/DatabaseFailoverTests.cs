using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Akka.Smr.Projections;
using Dapper;
using Npgsql;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.Aggregates.History.Tests.Failover;

/// <summary>A real primary ends under load, and a standby that lacks its last two seconds is promoted. The output has the times.</summary>
[Trait("Category", "Slow")]
[SuppressMessage("Design", "CA1001", Justification = "xUnit calls DisposeAsync.")]
public sealed class DatabaseFailoverTests(ITestOutputHelper output) : IAsyncLifetime
{
    private const string Role = "Host=127.0.0.1;Username=shop;Database=shop;GSS Encryption Mode=Disable";

    private static readonly TimeSpan Lag = TimeSpan.FromSeconds(2);

    private readonly PrimaryAndStandby _servers = new() { Standbys = 2 };
    private FailoverNodes _nodes = null!;
    private FailoverLoad _load = null!;
    private string _connection = "";

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        if (_nodes is not null)
            await _nodes.DisposeAsync();
        await _servers.DisposeAsync();
    }

    [Theory]
    [PostgreSqlRoute(PostgreSqlRoute.Direct, StartsServers = true)]
    public async Task Group_region_and_projection_lose_nothing(PostgreSqlRoute route)
    {
        await Start(route);
        await FailOver();
        await AssertExact();
    }

    [Theory]
    [Trait("Category", "Long")]
    [PostgreSqlRoute(PostgreSqlRoute.Direct, StartsServers = true)]
    public async Task Holder_that_ends_with_the_primary_is_replaced_and_repaired(PostgreSqlRoute route)
    {
        await Start(route);
        await FailOver(atTheEnd: () => _nodes.Kill(2));
        await _nodes.AwaitMember(_nodes.Start());
        await AssertExact();
    }

    [Theory]
    [Trait("Category", "Long")]
    [PostgreSqlRoute(PostgreSqlRoute.Direct, StartsServers = true)]
    public async Task Failover_that_erases_the_handover_of_a_rollout_loses_nothing(PostgreSqlRoute route)
    {
        await Start(route);
        var successor = _nodes.Start();
        await Polling.Until(
            "the new node is a spare", () => _nodes[0].Status(FailoverNodes.Group), static status => status.Following!.Spares.Count > 0);
        var leaving = _nodes.Leave(2);
        await FailOver(before: () => Polling.Until("the new node holds a slot", () => _nodes.HasReplica(successor, FailoverNodes.Group)));
        await leaving;
        await _nodes.AwaitMember(successor);
        await AssertExact();
    }

    [Theory]
    [Trait("Category", "Long")]
    [PostgreSqlRoute(PostgreSqlRoute.Direct, StartsServers = true)]
    public async Task Two_failovers_in_a_row_lose_nothing(PostgreSqlRoute route)
    {
        await Start(route);
        await FailOver();
        await _servers.AwaitReplication();
        await FailOver();
        await AssertExact();
    }

    [Theory]
    [Trait("Category", "Long")]
    [PostgreSqlRoute(PostgreSqlRoute.Direct, StartsServers = true)]
    public async Task Standby_that_has_missed_a_promotion_repeats_its_timeline_and_loses_nothing(PostgreSqlRoute route)
    {
        _servers.IsCascade = false;
        await Start(route);

        // The second standby lacks all writes between the promotions, and the three nodes share one process's 64 MiB to repeat them.
        // So this does not wait for the projection, which lags ever further behind the load.
        await Promote();
        await _load.AwaitService();
        await Promote();
        await _load.AwaitService();
        Assert.Equal("00000002", await _servers.Execute("SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8)"));
        await AssertExact();
    }

    [Theory]
    [Trait("Category", "Long")]
    [PostgreSqlRoute(PostgreSqlRoute.Direct, StartsServers = true)]
    public async Task Connection_string_with_several_hosts_finds_the_new_primary(PostgreSqlRoute route)
    {
        await Start(route, $"Host=127.0.0.1:{_servers.PrimaryPort},127.0.0.1:{_servers.StandbyPort};Target Session Attributes=primary");
        await FailOver();
        await AssertExact();
    }

    private async Task Start(PostgreSqlRoute route, string? hosts = null)
    {
        Assert.Equal(PostgreSqlRoute.Direct, route);
        await _servers.InitializeAsync();
        await _servers.Execute("CREATE ROLE shop LOGIN");
        await _servers.Execute("CREATE DATABASE shop OWNER shop");
        _connection = $"{Role};{hosts ?? $"Port={_servers.Address.Port}"}";
        _nodes = new FailoverNodes(_connection);
        await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => _nodes.Start()).ToList().Select(_nodes.AwaitMember));
        _load = new FailoverLoad(_nodes[0], _nodes[1]);
        await _load.AwaitService();
        await _servers.AwaitReplication();
    }

    private async Task FailOver(Func<Task>? before = null, Action? atTheEnd = null)
    {
        var usual = await AwaitProjection();
        await Promote(before, atTheEnd);
        var times = await Task.WhenAll(_load.AwaitService(), AwaitProjectionsCommit(), AwaitProjection());
        output.WriteLine(
            $"All callers were served after {times[0].TotalSeconds:f1} s. The projection committed after {times[1].TotalSeconds:f1} s, "
            + $"and had all earlier events after {times[2].TotalSeconds:f1} s. Its lag before the failover was {usual.TotalSeconds:f1} s.");
    }

    private async Task Promote(Func<Task>? before = null, Action? atTheEnd = null)
    {
        _servers.StopReplication(_servers.Failovers + 1);
        var stopped = Stopwatch.GetTimestamp();
        await (before?.Invoke() ?? Task.CompletedTask);
        await _load.AwaitService();
        await Polling.Until("the standby lags", () => Stopwatch.GetElapsedTime(stopped) >= Lag);
        atTheEnd?.Invoke();
        await _servers.FailOver();
    }

    private async Task<TimeSpan> AwaitProjection()
    {
        var started = Stopwatch.GetTimestamp();
        await _nodes[0].Projection(FailoverNodes.Projection).WaitFor("from1").WaitAsync(Polling.DefaultTimeout);
        return Stopwatch.GetElapsedTime(started);
    }

    private async Task<TimeSpan> AwaitProjectionsCommit()
    {
        var started = Stopwatch.GetTimestamp();
        await using var source = NpgsqlDataSource.Create(_connection);
        await using var query = source.CreateCommand("select sum(length(texts)) from texts");
        var first = await query.ExecuteScalarAsync();
        await Polling.Until("the projection commits", () => query.ExecuteScalarAsync(), length => !Equals(length, first));
        return Stopwatch.GetElapsedTime(started);
    }

    private async Task AssertExact()
    {
        await _load.Stop();
        await _load.AssertExact(_nodes[0]);
        await _nodes[0].Projection(FailoverNodes.Projection).WaitUntilCurrent().WaitAsync(Polling.DefaultTimeout);
        await using var source = NpgsqlDataSource.Create(_connection);
        await using var connection = await source.OpenConnectionAsync();
        Assert.Equal(_load.Texts, (await connection.QueryAsync<(string, string)>("select id, texts from texts")).ToDictionary());
        Assert.Matches("^(The holders have repeated |$)", (await _nodes[0].Status(FailoverNodes.Group)).Following!.Failover ?? "");

        // New nodes have only what the database has.
        await _nodes.StopAll();
        var fresh = Enumerable.Range(0, 3).Select(_ => _nodes.Start()).ToList();
        await Task.WhenAll(fresh.Select(_nodes.AwaitMember));
        await _load.AssertExact(_nodes[fresh[0]]);
    }
}
