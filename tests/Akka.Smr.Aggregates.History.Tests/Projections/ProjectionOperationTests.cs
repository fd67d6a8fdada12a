using Akka.Smr.Aggregates.Projections;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Projections;
using Xunit;

namespace Akka.Smr.Aggregates.History.Tests.Projections;

/// <summary>Operates a projection into SQL that runs on a region's node and on a proxy.</summary>
public sealed class ProjectionOperationTests
{
    private const string Region = HistoryNodes.Region;
    private const string NoHistory = "history = \"\"";
    private const string Settings = "akka.smr.projections { takeover-after = 1 s, max-lag = 1 s }";

    [Fact]
    public async Task Sqlite_projection_is_paused_skips_retries_and_is_rebuilt_after_a_stop()
    {
        await using var database = await TestDatabase.Sqlite();
        await Operate(database, """
            alter table texts rename to checked;
            create table texts (id text primary key, texts text); insert into texts select * from checked
            """);
    }

    [PostgreSqlFact]
    public async Task PostgreSql_projection_is_paused_skips_retries_and_is_rebuilt_after_a_stop()
    {
        await using var database = await TestDatabase.PostgreSql();
        await Operate(database, "alter table texts drop constraint texts_texts_check");
    }

    [PostgreSqlFact]
    public async Task Apply_that_ignores_its_cancellation_is_named_and_commits_nothing_when_it_returns()
    {
        await using var database = await TestDatabase.PostgreSql();
        await using var nodes = new HistoryNodes(more: NoHistory).Start(withJournal: false);
        var (texts, hang) = (new Texts("texts"), new TaskCompletionSource());
        texts.Faults.Enqueue(_ => hang.Task);
        await nodes.Send("id", new Write("a"));
        var settings = new ProjectionSettings(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(1)) { BatchTimeout = TimeSpan.FromSeconds(2) };
        var store = new SqlProjectionStore(database.Source, texts.Name, use => use(texts));
        var context = new ProjectionContext(nodes.Smr, ProjectionIdentity.Of(texts, Region), store, settings);
        var client = new ProjectionClient(context);
        using var stop = new CancellationTokenSource();
        var run = new ProjectionRunner(context).Run(stop.Token);

        var status = await Until(client, static status => status is { FailingEvent: not null, IsDegraded: true });
        Assert.Contains("has ignored its cancellation", status.Problem);
        Assert.Equal(texts.Seen.First().Key, status.FailingEvent);
        hang.SetResult();
        await client.WaitFor("id", nodes.Deadline);

        Assert.Equal("a", (await database.TextsIn("texts"))["id"]);
        Assert.Equal(2, texts.Seen.Count);
        await Until(client, static status => status is { FailingEvent: null, Problem: null });
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => run);
    }

    private static Task<ProjectionStatus> Until(ProjectionClient client, Func<ProjectionStatus, bool> holds) =>
        Polling.Until("the status is as expected", () => Task.FromResult(client.Status), status => holds(status));

    private static async Task Operate(TestDatabase database, string admitPoison)
    {
        await using var nodes = new HistoryNodes(more: NoHistory) { Overrides = Settings }.Start(withJournal: false);
        Smr[] both = [nodes.Smr, Smr.Get(nodes.StartProxy(Settings))];
        Array.ForEach(both, smr => _ = smr.RunProjection(Region, new Texts("texts"), database.Source));
        var (first, second) = (both[0].Projection("texts"), both[1].Projection("texts"));
        await nodes.Send("id", new Write("a"));
        await first.WaitFor("id", nodes.Deadline);

        await second.Pause(nodes.Deadline);
        foreach (var (id, text) in new[] { ("id", Texts.Poison), ("id", "b"), ("erased", Texts.Poison) })
            await nodes.Send(id, new Write(text));
        var paused = await Until(first, static status => status.IsPausedByOperator && status.Lag > TimeSpan.FromSeconds(1));
        Assert.Equal((ProjectionState.Paused, false, null), (paused.State, paused.IsDegraded, paused.FailingEvent));
        await first.Resume(nodes.Deadline);

        for (var skipped = 0; skipped < 2; skipped++)
        {
            var failing = await Until(second, status => status.Skipped == skipped && status.FailingEvent is not null);
            await second.Skip(failing.FailingEvent!, nodes.Deadline);
        }

        await nodes.Ask<bool>("erased", new EraseAggregate());
        await first.WaitUntilCurrent(nodes.Deadline);
        Assert.Equal(["id"], await database.Query<string>("select aggregate_id from smr_skipped"));
        Assert.Equal(0, await first.RetrySkipped(nodes.Deadline));
        await database.Execute(admitPoison);
        Assert.Equal(1, await first.RetrySkipped(nodes.Deadline));
        Assert.Equal(($"a b {Texts.Poison}", 0), ((await database.TextsIn("texts"))["id"], first.Status.Skipped));

        await database.Execute("update smr_projections set token = 0, positions = '1:99:1'");
        await Task.WhenAll(both.Select(static smr => Until(smr.Projection("texts"), static one => one.State == ProjectionState.Stopped)));
        await first.Rebuild(nodes.Deadline);
        await Until(second, static status => status.FailingEvent is not null);
        Assert.Equal("a", (await database.TextsIn("texts"))["id"]);
    }
}
