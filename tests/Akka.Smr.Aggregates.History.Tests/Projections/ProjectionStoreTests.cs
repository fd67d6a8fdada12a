using System.Data.Common;
using Akka.Configuration;
using Akka.Smr.Aggregates.Events;
using Akka.Smr.Aggregates.Projections;
using Dapper;
using Microsoft.Data.Sqlite;
using Xunit;

namespace Akka.Smr.Aggregates.History.Tests.Projections;

/// <summary>Tests the transactions of a projection without an actor system.</summary>
[Trait("Category", "Quick")]
public sealed class ProjectionStoreTests
{
    private static readonly TimeSpan Target = TimeSpan.FromSeconds(1);
    private static readonly ProjectionRow First = new(1, "source", 1, []);
    private static readonly ProjectionRow Second = new(1, "source", 2, [new ExportMark(-1, 7, long.MaxValue), new ExportMark(3, 9, 0)]);

    private readonly Texts _texts = new("texts");

    [Fact]
    public async Task Sqlite_takes_a_write_only_with_the_token_and_a_reset_only_with_a_higher_version()
    {
        await using var database = await TestDatabase.Sqlite();
        await AssertFenced(database);
    }

    [PostgreSqlFact]
    public async Task PostgreSql_takes_a_write_only_with_the_token_and_a_reset_only_with_a_higher_version()
    {
        await using var database = await TestDatabase.PostgreSql();
        await AssertFenced(database);
    }

    [PostgreSqlFact]
    public async Task Nodes_that_start_at_once_all_get_the_tables_and_only_one_resets()
    {
        await using var database = await TestDatabase.PostgreSql();
        for (var round = 0; round < 4; round++)
        {
            await database.Execute("drop table if exists smr_projections, smr_skipped");
            var resets = 0;
            await Task.WhenAll(Enumerable.Range(0, 6).Select(node => Task.Run(async () =>
            {
                var projection = new Texts($"texts{node % 2}");
                var store = new SqlProjectionStore(database.Source, projection.Name, use =>
                {
                    Interlocked.Increment(ref resets);
                    return use(projection);
                });
                await store.Load(default);
                await store.Reset(First, default);
            })));

            Assert.Equal(2, resets);
        }
    }

    [PostgreSqlFact]
    public async Task Only_an_error_that_an_event_may_have_caused_is_blamed_on_the_batch()
    {
        await using var database = await TestDatabase.PostgreSql();
        var store = await Start(database);
        await database.Execute("create table once (value integer unique deferrable initially deferred)");

        Assert.IsType<EventFailedException>(await FailureOf(Run("select 1 / 0")));
        Assert.IsType<EventFailedException>(await FailureOf(Run("insert into once values (1), (1)")));
        Assert.IsAssignableFrom<DbException>(await FailureOf(Run("do $$ begin raise exception using errcode = '40001'; end $$")));
        Assert.IsAssignableFrom<DbException>(await FailureOf(Run("select pg_terminate_backend(pg_backend_pid())")));
        Assert.IsType<TransactionEndedException>(await FailureOf(within => Record.ExceptionAsync(() => Run("select 1 / 0")(within))));
        Assert.Empty(await database.TextsIn("texts"));
        Assert.Equal(First.Token, (await store.Load(default)).Token);

        static Func<DbTransaction, Task> Run(string sql) => within => within.Connection!.ExecuteAsync(sql, transaction: within);

        Task<Exception?> FailureOf(Func<DbTransaction, Task> fault)
        {
            _texts.Faults.Enqueue(fault);
            return Record.ExceptionAsync(() => store.Apply(First.Token, Second, [EventOf("a")], default));
        }
    }

    [PostgreSqlFact]
    public async Task Runner_keeps_its_token_if_another_node_tries_to_take_over_during_a_batch_that_fails()
    {
        await using var database = await TestDatabase.PostgreSql();
        var (store, isTaken) = (await Start(database), (bool?)null);
        _texts.Faults.Enqueue(async _ =>
        {
            isTaken = await store.Apply(First.Token, First with { Token = 3 }, [], default);
            throw new FormatException();
        });

        await Assert.ThrowsAsync<EventFailedException>(() => store.Apply(First.Token, Second, [EventOf("a"), EventOf("b")], default));

        Assert.False(isTaken);
        Assert.True(await store.Apply(First.Token, Second, [EventOf("a")], default));
    }

    [Fact]
    public async Task Apply_that_returns_at_its_cancellation_commits_nothing()
    {
        await using var database = await TestDatabase.Sqlite();
        var store = await Start(database);
        using var stop = new CancellationTokenSource();
        _texts.Faults.Enqueue(_ => stop.CancelAsync());

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => store.Apply(First.Token, Second, [EventOf("a")], stop.Token));

        Assert.Equal(First.Token, (await store.Load(default)).Token);
    }

    [PostgreSqlFact]
    public async Task Transaction_limits_its_idle_time_unless_the_server_does()
    {
        await using var database = await TestDatabase.PostgreSql();
        var (store, limit) = (await Start(database), (string?)null);
        _texts.Faults.Enqueue(async within =>
            limit = await within.Connection!.ExecuteScalarAsync<string>("show idle_in_transaction_session_timeout"));

        await store.Apply(First.Token, Second, [EventOf("a")], default);

        Assert.Equal("1min", limit);
    }

    [Theory]
    [InlineData(5, true)]
    [InlineData(13, true)]
    [InlineData(19, false)]
    public void Busy_or_full_sqlite_is_not_the_fault_of_an_event(int code, bool isIndependent) => Assert.Equal(
        isIndependent, SqlErrors.IsIndependentOfEvents(new InvalidOperationException("Wrapped.", new SqliteException("Failed.", code))));

    [Fact]
    public void Batch_limit_halves_after_a_timeout_and_recovers_under_load()
    {
        var limit = new BatchLimit(Target);
        limit.OnFailed(600);
        limit.OnCommitted(3, Target);
        Assert.Equal(300, limit.Events);

        limit.OnFailed(1);
        for (var batch = 0; batch < 100; batch++)
            limit.OnCommitted(limit.Events, 2 * Target);
        Assert.Equal(BatchLimit.UsualEvents, limit.Events);
    }

    [Fact]
    public void Batch_limit_doubles_while_full_batches_are_quick_and_shrinks_to_what_fits_the_time()
    {
        var limit = new BatchLimit(Target);
        limit.OnCommitted(400, TimeSpan.Zero);
        Assert.Equal([2000, 4000, 8000, 16_000, 32_000, 32_000], Enumerable.Range(0, 6).Select(_ => CommitFullBatch(limit)));

        limit.OnCommitted(12_000, 4 * Target);
        Assert.Equal(3000, limit.Events);
        limit.OnCommitted(3000, 60 * Target);
        Assert.Equal(BatchLimit.UsualEvents, limit.Events);
    }

    [Fact]
    public void Batch_limit_stays_below_a_size_that_has_failed_unless_an_event_was_the_cause()
    {
        var limit = new BatchLimit(Target);

        limit.OnTooLarge(6000);
        Assert.Equal([2000, 3000, 3000], Enumerable.Range(0, 3).Select(_ => CommitFullBatch(limit)));
        limit.OnEventFailed();

        Assert.Equal([2000, 4000, 8000], Enumerable.Range(0, 3).Select(_ => CommitFullBatch(limit)));
    }

    [Fact]
    public void Settings_are_read_and_checked()
    {
        Assert.Equal(new(TimeSpan.FromSeconds(10), TimeSpan.FromMinutes(1)), Read(""));
        Assert.Equal(new(TimeSpan.FromSeconds(3), TimeSpan.FromHours(1)), Read("takeover-after = 3 s, max-lag = 1 h"));
        Assert.Contains("takeover-after", Assert.Throws<ConfigurationException>(() => Read("takeover-after = 1 ms")).Message);
        Assert.Contains("max-lag", Assert.Throws<ConfigurationException>(() => Read("maxlag = 5 s")).Message);

        static ProjectionSettings Read(string keys) =>
            ProjectionSettings.Read(ConfigurationFactory.ParseString($"akka.smr.projections {{ {keys} }}"));
    }

    private static AggregateEvent EventOf(string text) => new("id", 1, new Written(text));

    private static int CommitFullBatch(BatchLimit limit)
    {
        limit.OnCommitted(limit.Events, TimeSpan.Zero);
        return limit.Events;
    }

    private async Task<SqlProjectionStore> Start(TestDatabase database)
    {
        var store = new SqlProjectionStore(database.Source, _texts.Name, use => use(_texts));
        Assert.Equal(0, (await store.Load(default)).Version);
        await store.Reset(First, default);
        return store;
    }

    private async Task AssertFenced(TestDatabase database)
    {
        var store = await Start(database);
        var next = Second with { Runner = "n1 1", Lag = TimeSpan.FromSeconds(2), Problem = "late", IsStopped = true };

        Assert.True(await store.Apply(First.Token, next, [EventOf("once")], default));
        Assert.False(await store.Apply(First.Token, next, [EventOf("twice")], default));
        await store.Reset(First, default);

        var loaded = await store.Load(default);
        Assert.Equal(next.Marks, loaded.Marks);
        Assert.Equal(next, loaded with { Marks = next.Marks });
        Assert.Equal("once", (await database.TextsIn("texts"))["id"]);

        await store.Reset(First with { Version = 2 }, default);
        Assert.Empty(await database.TextsIn("texts"));
    }
}
