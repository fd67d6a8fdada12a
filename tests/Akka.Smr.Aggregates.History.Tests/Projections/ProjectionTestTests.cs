using System.Data.Common;
using Akka.Smr.Aggregates.Testing;
using Akka.Smr.Projections;
using Dapper;
using Microsoft.Data.Sqlite;
using Xunit;

namespace Akka.Smr.Aggregates.History.Tests.Projections;

/// <summary>Checks that <see cref="ProjectionTest"/> passes correct projections, and names the mistakes of others.</summary>
[Trait("Category", "Quick")]
public sealed class ProjectionTestTests
{
    public enum Mistake
    {
        None,
        ReadsOnceForEachBatch,
        OverwritesWithTheBatch,
        InsertsTwiceInOneBatch,
        RowForEachBatch,
        RemembersInField,
        ForgetsTotals,
        ForgetsUncheckedTable,
        NeedsErasedEvents,
        Commits,
    }

    public static TheoryData<Mistake, string, string> Mistakes { get; } = new()
    {
        { Mistake.ReadsOnceForEachBatch, "run in one batch. The projection or the check", "Assert.Equal" },
        { Mistake.OverwritesWithTheBatch, "run in batches of 1. Apply probably depends", "Assert.Equal" },
        { Mistake.InsertsTwiceInOneBatch, "run in one batch. Apply probably depends", "its halves succeed" },
        { Mistake.RowForEachBatch, "run in batches of 1. Apply probably depends", "the table seen has 8 rows, but it had 4" },
        { Mistake.RemembersInField, "after a rolled-back attempt. The projection probably keeps state", "Assert.Equal" },
        { Mistake.ForgetsTotals, "after a second Reset. Reset probably forgets", "the table totals has 2 rows, but it had 0" },
        { Mistake.ForgetsUncheckedTable, "after a second Reset. Reset probably forgets", "the table seen has 3 rows, but it had 0" },
        { Mistake.NeedsErasedEvents, "run without the events of erased aggregates", "event 2 of \"cat\", of type AggregateErased" },
        { Mistake.Commits, "run in one batch", "must not commit" },
    };

    [Theory]
    [MemberData(nameof(Mistakes))]
    public async Task Mistake_fails_the_test_with_the_run_and_the_likely_cause(Mistake mistake, string run, string cause)
    {
        await using var database = InMemory();
        await AssertFails(() => Verify(new Totals(mistake), database), run, cause);
    }

    [Fact]
    public async Task Correct_projection_passes_twice_on_one_database_and_leaves_no_position_for_a_runner()
    {
        await using var database = await TestDatabase.Sqlite();
        await Task.WhenAll(Task.Run(() => Verify(new Totals(), database.Source)), Task.Run(() => Verify(new Totals(), database.Source)));

        Assert.Equal(["test of totals"], await database.Query<string>("select name from smr_projections"));
        Assert.Equal([7, 2], await database.Query<long>("select cents from totals order by id"));
    }

    [PostgreSqlFact]
    [Trait("Category", "Slow")]
    public async Task On_postgresql_a_correct_projection_passes_and_mistakes_and_real_data_are_found()
    {
        await using var database = await TestDatabase.PostgreSql();
        await AssertRealDataIsKept(database);
        await Verify(new Totals(), database.Source);
        await AssertFails(() => Verify(new Totals(Mistake.RemembersInField), database.Source), "rolled-back", "Assert.Equal");
        await AssertFails(() => Verify(new Totals(Mistake.InsertsTwiceInOneBatch), database.Source), "depends", "its halves succeed");
        await database.Execute("delete from seen");
        await AssertFails(() => Verify(new Totals(Mistake.ForgetsUncheckedTable), database.Source), "second Reset", "the table seen");
    }

    [Fact]
    public async Task Database_with_a_position_or_with_rows_of_others_is_refused_and_keeps_its_rows()
    {
        await using var database = await TestDatabase.Sqlite();
        await AssertRealDataIsKept(database);
    }

    [Fact]
    public async Task Ignored_table_may_survive_a_reset()
    {
        await using var database = InMemory();
        await Story(ProjectionTest.Of(new Totals(Mistake.ForgetsUncheckedTable), database)).IgnoreTables("seen").Verify(CheckTotals);
    }

    [Fact]
    public async Task Events_get_their_region_number_key_time_and_metadata_and_former_ones_are_converted()
    {
        await using var database = InMemory();
        var (batches, day) = (new List<IReadOnlyList<AggregateEvent>>(), new DateTimeOffset(2030, 1, 31, 0, 0, 0, TimeSpan.Zero));

        await ProjectionTest.Of(() => new Recorder(batches), database)
            .From("guests").Given("1", new Paid(1), new AggregateErased(), new PaidEuros(2))
            .From("stays").At(day).WithMetadata(("user", "ann")).Given("1", new Paid(3))
            .Given(new AggregateEvent("1", 7, new Paid(4)) { Region = "guests", Tags = ["late"] })
            .Verify(static _ => { });

        var events = batches[0];
        Assert.Equal(["guests 1", "guests 2", "guests 1", "stays 1", "guests 7"], events.Select(static e => $"{e.Region} {e.Sequence}"));
        Assert.Equal((true, AggregateErased.Tag), (events[1].IsLast, events[1].Tags.Single()));
        Assert.Equal(new Paid(200), events[2].Event);
        Assert.Equal((day, "ann", 0), (events[3].At, events[3].Metadata["user"], events[2].Metadata.Count));
        Assert.Equal(5, events.DistinctBy(static e => e.Key).Count());
        Assert.Equal([5, 5, 4, 1, 1, 1, 1, 1, 2, 2, 1, 3, 2, .. Enumerable.Repeat(1, 10)], batches.Select(static batch => batch.Count));
    }

    [Fact]
    public async Task Failing_event_is_named_unless_the_projection_skips_it()
    {
        await using var database = InMemory();

        await AssertFails(() => Run(skips: false), "run in one batch", "event 3 of \"ann\", of type Paid: A refund");
        await Run(skips: true);

        Task Run(bool skips) =>
            Story(ProjectionTest.Of(new Totals { SkipsAll = skips }, database)).Given("ann", new Paid(-1)).Verify(CheckTotals);
    }

    [Fact]
    public async Task Projection_of_an_actor_gets_published_events_and_refuses_those_of_aggregates()
    {
        await using var database = InMemory();

        await ProjectionTest.Of(new Lines(), database).GivenPublished("a", "b")
            .Verify(static tables => Assert.Equal(["1a", "2b"], tables.Query<string>("select line from lines order by 1")));
        await AssertFails(() => ProjectionTest.Of(new Lines(), database).Given("ann", "a").Verify(static _ => { }), "GivenPublished");
    }

    [Fact]
    public async Task Sqlite_in_the_memory_of_one_connection_is_refused_with_the_remedy()
    {
        await using var database = SqliteFactory.Instance.CreateDataSource("Data Source=:memory:");
        await AssertFails(() => Verify(new Totals(), database), "Mode=Memory;Cache=Shared");
    }

    private static DbDataSource InMemory() =>
        SqliteFactory.Instance.CreateDataSource($"Data Source={Guid.NewGuid()};Mode=Memory;Cache=Shared");

    private static ProjectionTest Story(ProjectionTest test) =>
        test.Given("ann", new Paid(3), new Paid(4)).Given("bob", new Paid(2)).Given("cat", new Paid(9), new AggregateErased());

    private static Task Verify(Totals projection, DbDataSource database) =>
        Story(ProjectionTest.Of(projection, database)).Verify(CheckTotals);

    private static async Task CheckTotals(DbConnection tables) =>
        Assert.Equal([("ann", 7), ("bob", 2)], await tables.QueryAsync<(string, long)>("select id, cents from totals order by id"));

    private static async Task AssertFails(Func<Task> test, params string[] texts)
    {
        var message = (await Assert.ThrowsAnyAsync<InvalidOperationException>(test)).Message;
        Assert.All(texts, text => Assert.True(message.Contains(text, StringComparison.Ordinal), message));
    }

    private static async Task AssertRealDataIsKept(TestDatabase database)
    {
        await database.Execute("create table totals (id text primary key, cents bigint not null); insert into totals values ('real', 1)");
        await AssertFails(() => Verify(new Totals(), database.Source), "refuses this database", "rows of the table totals");
        await AssertFails(() => Verify(new Totals(), database.Source), "refuses this database", "rows of the table totals");
        await database.Execute("update smr_projections set name = 'invoices'");
        await AssertFails(() => Verify(new Totals(), database.Source), "refuses this database", "the projection \"invoices\"");

        Assert.Equal(["real"], await database.Query<string>("select id from totals"));
        await database.Execute("delete from smr_projections; delete from totals");
    }

    private sealed record Paid(long Cents);

    private sealed record PaidEuros(long Euros) : IFormerEvent
    {
        public object Today() => new Paid(100 * Euros);
    }

    private sealed class Totals(Mistake mistake = Mistake.None) : SqlProjection("totals", version: 1)
    {
        private readonly HashSet<string> _applied = [];

        public bool SkipsAll { get; init; }

        public override bool Skips(AggregateEvent failed, Exception exception) => SkipsAll;

        public override Task Reset(DbTransaction transaction, CancellationToken cancellationToken)
        {
            _applied.Clear();
            var sql = "create table if not exists totals (id text primary key, cents bigint not null);"
                + "create table if not exists seen (id text primary key);"
                + (mistake == Mistake.ForgetsTotals ? "" : "delete from totals;")
                + (mistake == Mistake.ForgetsUncheckedTable ? "" : "delete from seen;");
            return transaction.Connection!.ExecuteAsync(sql, null, transaction);
        }

        public override async Task Apply(
            IReadOnlyList<AggregateEvent> events, DbTransaction transaction, CancellationToken cancellationToken)
        {
            var stored = (await transaction.Connection!.QueryAsync<(string, long)>("select * from totals", null, transaction)).ToDictionary();
            var totals = mistake == Mistake.OverwritesWithTheBatch ? [] : new Dictionary<string, long>(stored);
            foreach (var e in events.Where(e => mistake != Mistake.RemembersInField || _applied.Add(e.Key)))
            {
                var id = e.AggregateId;
                if (e.Event is not Paid paid)
                {
                    if (await Execute("delete from totals where id = @id", new { id }) == 0 && mistake == Mistake.NeedsErasedEvents)
                        throw new KeyNotFoundException();
                    continue;
                }

                var before = (mistake == Mistake.ReadsOnceForEachBatch ? stored : totals).GetValueOrDefault(id);
                var cents = totals[id] = paid.Cents >= 0 ? before + paid.Cents : throw new NotSupportedException("A refund");
                var isNew = mistake == Mistake.InsertsTwiceInOneBatch && !stored.ContainsKey(id);
                var onConflict = isNew ? "" : "on conflict (id) do update set cents = @cents";
                await Execute($"insert into totals values (@id, @cents) {onConflict}", new { id, cents });
                await Execute("insert into seen values (@id) on conflict do nothing", new { id });
            }

            if (mistake == Mistake.RowForEachBatch)
                await Execute("insert into seen values (@Key)", new { events[0].Key });
            if (mistake == Mistake.Commits)
                await transaction.CommitAsync(cancellationToken);

            Task<int> Execute(string sql, object values) => transaction.Connection!.ExecuteAsync(sql, values, transaction);
        }
    }

    private sealed class Recorder(List<IReadOnlyList<AggregateEvent>> batches) : SqlProjection("recorder", version: 1)
    {
        public override Task Reset(DbTransaction transaction, CancellationToken cancellationToken) => Task.CompletedTask;

        public override Task Apply(IReadOnlyList<AggregateEvent> events, DbTransaction transaction, CancellationToken cancellationToken)
        {
            batches.Add(events);
            return Task.CompletedTask;
        }
    }

    private sealed class Lines() : ActorSqlProjection("lines", version: 1)
    {
        public override Task Reset(DbTransaction transaction, CancellationToken cancellationToken) =>
            transaction.Connection!.ExecuteAsync("drop table if exists lines; create table lines (line text)", null, transaction);

        public override Task Apply(IReadOnlyList<PublishedEvent> events, DbTransaction transaction, CancellationToken cancellationToken) =>
            transaction.Connection!.ExecuteAsync(
                "insert into lines values (@Line)", events.Select(static e => new { Line = $"{e.Sequence}{e.Event}" }), transaction);
    }
}
