using Akka.Smr.Aggregates.Projections;
using Akka.Smr.Projections;
using Npgsql;
using Xunit;

namespace Akka.Smr.Aggregates.History.Tests.Projections;

/// <summary>Tests the limit on a projection's consecutive skips for one error of its database.</summary>
public sealed class SkipLimitTests
{
    private const string Settings = "akka.smr.projections { takeover-after = 1 s, max-lag = 1 d }";
    private const string Recreate = "drop table texts; create table texts (id text primary key, texts text";

    [Fact]
    public async Task Sqlite_projection_waits_at_the_limit_until_an_operator_lets_it_go_on()
    {
        await using var database = await TestDatabase.Sqlite();
        await AssertLimited(database, "NOT NULL constraint failed: texts.added");
    }

    [PostgreSqlFact]
    public async Task PostgreSql_projection_waits_at_the_limit_until_an_operator_lets_it_go_on()
    {
        await using var database = await TestDatabase.PostgreSql();
        await AssertLimited(database, "SQLSTATE 23502, texts, added");
    }

    [Fact]
    [Trait("Category", "Quick")]
    public void Streak_is_of_one_error_and_ends_only_with_an_applied_event_of_its_type()
    {
        var failing = EventOf(new Written("a"));
        var streaks = SkipStreaks.None;
        for (var count = 0; count < SkipStreaks.Limit; count++)
        {
            Assert.False(streaks.IsAtLimit(failing, "error"));
            streaks = streaks.AfterSkip(failing, "error").AfterApplying([EventOf("ignored"), default]);
        }

        var stored = RowText.ProblemOf(ProjectionRow.Unused with { Skips = streaks });
        Assert.True(RowText.WithProblem(ProjectionRow.Unused, stored).Skips.IsAtLimit(failing, "error"));
        Assert.False(streaks.IsAtLimit(failing, "other"));
        Assert.Equal(SkipStreaks.None, streaks.AfterApplying([failing]));

        static ProjectedEvent EventOf(object content) => new(new AggregateEvent("id", 1, content), default, []);
    }

    [Theory]
    [Trait("Category", "Quick")]
    [InlineData("22021", null)]
    [InlineData("22001", "SQLSTATE 22001")]
    public void Error_that_only_a_customers_input_can_cause_is_not_counted(string state, string? expected) =>
        Assert.Equal(expected, SqlErrors.Identify(new AggregateException(new PostgresException("secret", "ERROR", "ERROR", state))));

    private static async Task AssertLimited(TestDatabase database, string cause)
    {
        const int Events = SkipStreaks.Limit + 3;
        await using var nodes = new HistoryNodes(more: "history = \"\", shards = 1") { Overrides = Settings }.Start(withJournal: false);
        _ = nodes.Smr.RunProjection(HistoryNodes.Region, new Texts("texts") { SkipsAll = true }, database.Source);
        var projection = nodes.Smr.Projection("texts");
        await projection.WaitUntilCurrent(nodes.Deadline);

        // SQLite wants a value for each column that is not generated.
        await database.Execute($"{Recreate}, added text not null generated always as (nullif(id, id)) stored)");
        await Task.WhenAll(Enumerable.Range(0, Events).Select(number => nodes.Send($"id{number}", new Write("secret"))));

        var stuck = await Assert.ThrowsAnyAsync<InvalidOperationException>(() => projection.WaitUntilCurrent(nodes.Deadline));
        var status = await Polling.Until("it fails", () => Task.FromResult(projection.Status), static one => one.FailingEvent is not null);
        Assert.Equal((SkipStreaks.Limit, true), (status.Skipped, status.IsDegraded));
        Assert.Contains(cause, status.Problem);
        Assert.Contains($"smr projection skip texts {status.FailingEvent}", stuck.Message);
        Assert.DoesNotContain("secret", stuck.Message);

        await projection.Skip(status.FailingEvent!, nodes.Deadline);
        await projection.WaitUntilCurrent(nodes.Deadline);
        await database.Execute($"{Recreate})");
        Assert.Equal(Events, await projection.RetrySkipped(nodes.Deadline));
    }
}
