using System.Data;
using System.Data.Common;
using System.Diagnostics.CodeAnalysis;
using Akka.Smr.Aggregates.Projections;
using Akka.Smr.Projections;
using Dapper;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Npgsql;
using Xunit;

namespace Akka.Smr.Aggregates.History.Tests.Projections;

/// <summary>Tests that a projection blames no event for an error of its database, and which databases it accepts.</summary>
public sealed class DatabaseErrorTests
{
    private const string Region = HistoryNodes.Region;
    private const string NoHistory = "history = \"\", shards = 1";

    // The lag never makes it degraded.
    private const string Settings = "akka.smr.projections { takeover-after = 1 s, max-lag = 1 d }";

    [Fact]
    public async Task Projection_on_a_wrapped_Sqlite_waits_for_a_missing_table_and_names_it()
    {
        await using var database = await TestDatabase.Sqlite();
        await AssertWaitsForTable(database, "no such table: texts");
    }

    [Theory]
    [PostgreSqlRoute(PostgreSqlRoute.Direct)]
    [PostgreSqlRoute(PostgreSqlRoute.PgBouncer)]
    public async Task Projection_on_a_wrapped_PostgreSql_waits_for_a_missing_table_and_names_it(PostgreSqlRoute route)
    {
        await using var database = await (route == PostgreSqlRoute.Direct ? TestDatabase.PostgreSql() : TestDatabase.BehindPgBouncer());
        await AssertWaitsForTable(database, "42P01");
    }

    [Fact]
    public async Task Refusal_that_another_node_has_stored_degrades_this_one_until_it_commits_an_event()
    {
        await using var database = await TestDatabase.Sqlite();
        await using var nodes = new HistoryNodes(more: NoHistory) { Overrides = Settings }.Start(withJournal: false);
        _ = nodes.Smr.RunProjection(Region, new Texts("texts"), database.Source);
        var projection = nodes.Smr.Projection("texts");
        await nodes.Send("id", new Write("a"));
        await projection.WaitFor("id", nodes.Deadline);

        // The node takes the token, and renews it while it waits for its first batch.
        var refusal = SqlErrors.DescribeRefusal(await FailureOf(database, "select * from missing"))!;
        await database.Execute($"update smr_projections set token = 1, runner = '', problem = '{refusal.Replace("'", "''")}'");
        var tokens = new HashSet<long> { 1 };
        await Polling.Until(
            "it has renewed the token", () => database.Query<long>("select token from smr_projections"),
            found => tokens.Add(found[0]) && tokens.Count > 3);
        Assert.Equal([refusal], await database.Query<string>("select problem from smr_projections"));
        await Polling.Until("it is degraded", () => projection.Status.IsDegraded);

        await nodes.Send("id", new Write("b"));
        await Polling.Until("it is healthy", () => projection.Status is { IsDegraded: false, Problem: null });
    }

    [PostgreSqlFact]
    public async Task PostgreSql_error_is_blamed_on_an_event_only_in_the_classes_of_data_constraints_and_triggers()
    {
        await using var database = await TestDatabase.PostgreSql();
        await database.Execute("""
            create table numbers (value integer primary key, note text unique);
            create view positive as select * from numbers where value > 0 with check option;
            create sequence short maxvalue 2
            """);
        string[] invalid =
        [
            "select 'x'::integer", "insert into numbers values (null)", "do $$ begin raise 'no'; end $$", "insert into positive values (0)",
            "insert into numbers values (1), (1) on conflict (value) do update set note = ''",
            "insert into numbers select 1, string_agg(md5(n::text), '') from generate_series(1, 200) n",
        ];

        foreach (var sql in invalid)
            Assert.False(SqlErrors.IsIndependentOfEvents(await FailureOf(database, sql)), sql);
        foreach (var sql in new[] { "select secret from numbers", "select secret()", "do $$ begin raise data_corrupted; end $$" })
            AssertRefusal(await FailureOf(database, sql), "SQLSTATE");
        AssertRefusal(await FailureOf(database, "set local role pg_monitor; select from pg_authid"), "42501");
        AssertRefusal(await FailureOf(database, "select nextval('short') from generate_series(1, 3)"), "2200H");
    }

    [Fact]
    [Trait("Category", "Quick")]
    public async Task Sqlite_error_is_blamed_on_an_event_only_for_data_constraints_and_triggers()
    {
        string[] invalid = ["values (null)", "values (13)", "values (json('{'))", "values (abs(-9223372036854775807 - 1))"];
        await using var database = await TestDatabase.Sqlite();
        await database.Execute("""
            create table numbers (value integer not null);
            create trigger unlucky before insert on numbers when new.value = 13 begin select raise(abort, 'no'); end
            """);

        foreach (var values in invalid)
            Assert.False(SqlErrors.IsIndependentOfEvents(await FailureOf(database, $"insert into numbers {values}")), values);
        AssertRefusal(await FailureOf(database, "select secret from numbers"), "SQLite error 1");
        AssertRefusal(await FailureOf(database, "pragma query_only = on; insert into numbers values (1)"), "SQLite error 8");
    }

    [Theory]
    [Trait("Category", "Quick")]
    [InlineData("23505", false, false)]
    [InlineData("42P01", true, true)]
    [InlineData("40P01", true, false)]
    public void Error_that_EF_Core_or_a_task_has_wrapped_counts_like_its_cause(string state, bool isIndependent, bool isRefusal)
    {
        var failure = new AggregateException(new DbUpdateException("Not saved.", new PostgresException("No.", "ERROR", "ERROR", state)));

        Assert.Equal(isIndependent, SqlErrors.IsIndependentOfEvents(failure));
        Assert.Equal(isRefusal, SqlErrors.DescribeRefusal(failure) is not null);
    }

    [Fact]
    public async Task Projection_on_another_database_is_refused_before_it_creates_a_table()
    {
        await using var database = await TestDatabase.Sqlite();
        await using var nodes = new HistoryNodes(more: NoHistory).Start(withJournal: false);

        // Like SQL Server and MySQL, this database lacks the functions of both supported ones.
        await using var other = new WrappedSource(() =>
        {
            var connection = (SqliteConnection)database.Source.CreateConnection();
            connection.CreateFunction<string>("sqlite_version", static () => throw new NotSupportedException());
            return connection;
        });
        var refusal = await Assert.ThrowsAnyAsync<InvalidOperationException>(
            () => nodes.Smr.RunProjection(Region, new Texts("texts"), other, nodes.Deadline));

        Assert.Contains("neither PostgreSQL nor SQLite", refusal.Message);
        Assert.True(nodes.Smr.Projection("texts").Status is { State: ProjectionState.Stopped, IsDegraded: true });
        Assert.Empty(await database.Query<string>("select name from sqlite_schema"));
    }

    private static async Task AssertWaitsForTable(TestDatabase database, string cause)
    {
        await using var wrapped = new WrappedSource(database.Source.CreateConnection);
        await using var nodes = new HistoryNodes(more: NoHistory) { Overrides = Settings }.Start(withJournal: false);
        _ = nodes.Smr.RunProjection(Region, new Texts("texts") { SkipsAll = true }, wrapped);
        var projection = nodes.Smr.Projection("texts");
        await nodes.Send("id", new Write("a"));
        await projection.WaitFor("id", nodes.Deadline);

        await database.Execute("alter table texts rename to renamed");
        foreach (var text in new[] { "b", Texts.Poison, "c" })
            await nodes.Send("id", new Write(text));
        var status = await Polling.Until("it is degraded", () => Task.FromResult(projection.Status), static status => status.IsDegraded);
        Assert.Contains(cause, status.Problem);
        Assert.Contains("texts", status.Problem);
        await database.Execute("alter table renamed rename to texts");

        await projection.WaitFor("id", nodes.Deadline);
        Assert.Equal("a b c", (await database.TextsIn("texts"))["id"]);
        Assert.Equal([3], await database.Query<long>("select event_number from smr_skipped"));
        await Polling.Until("it is healthy", () => projection.Status is { IsDegraded: false, Problem: null });
    }

    private static void AssertRefusal(Exception failure, string cause)
    {
        Assert.True(SqlErrors.IsIndependentOfEvents(failure), failure.Message);
        Assert.Contains(cause, SqlErrors.DescribeRefusal(failure));
        Assert.DoesNotContain("secret", SqlErrors.DescribeRefusal(failure));
    }

    private static async Task<DbException> FailureOf(TestDatabase database, string sql)
    {
        await using var connection = await database.Source.OpenConnectionAsync();
        await using var transaction = await connection.BeginTransactionAsync();
        return await Assert.ThrowsAnyAsync<DbException>(() => connection.ExecuteAsync(sql, transaction: transaction));
    }

    private sealed class WrappedSource(Func<DbConnection> create) : DbDataSource
    {
        public override string ConnectionString => "";

        protected override DbConnection CreateDbConnection() => new WrappedConnection(create());
    }

    /// <summary>Hides the type of a connection, as a profiler does.</summary>
    private sealed class WrappedConnection(DbConnection inner) : DbConnection
    {
        [AllowNull]
        public override string ConnectionString
        {
            get => inner.ConnectionString;
            set => inner.ConnectionString = value;
        }

        public override string Database => inner.Database;

        public override string DataSource => inner.DataSource;

        public override string ServerVersion => inner.ServerVersion;

        public override ConnectionState State => inner.State;

        public override void ChangeDatabase(string databaseName) => inner.ChangeDatabase(databaseName);

        public override void Close() => inner.Close();

        public override void Open() => inner.Open();

        protected override DbTransaction BeginDbTransaction(IsolationLevel isolationLevel) => inner.BeginTransaction(isolationLevel);

        protected override DbCommand CreateDbCommand() => inner.CreateCommand();

        protected override void Dispose(bool disposing)
        {
            inner.Dispose();
            base.Dispose(disposing);
        }
    }
}
