using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Calls;
using Akka.Smr.Projections;
using Dapper;
using Xunit;

namespace Akka.Smr.Aggregates.History.Tests.Projections;

/// <summary>Runs projections on a region's node and on a proxy.</summary>
public sealed class ProjectionTests
{
    private const string Region = HistoryNodes.Region;
    private const string NoHistory = "history = \"\"";
    private const string Settings = "akka.smr.projections { takeover-after = 1 s, max-lag = 1 s }";

    private readonly Dictionary<string, string> _expected = [];
    private int _writes;

    [Fact]
    [Hazard(116)]
    public async Task Sqlite_has_each_event_once_after_lost_commits_a_split_a_restore_and_a_takeover()
    {
        await using var database = await TestDatabase.Sqlite();
        await AssertExactlyOnce(database);
    }

    [PostgreSqlFact]
    [Hazard(116)]
    public async Task PostgreSql_has_each_event_once_after_lost_commits_a_split_a_restore_and_a_takeover()
    {
        await using var database = await TestDatabase.PostgreSql();
        await AssertExactlyOnce(database);
    }

    [Fact]
    public async Task Failing_event_holds_the_projection_until_a_higher_version_skips_it()
    {
        await using var database = await TestDatabase.Sqlite();
        await using var nodes = new HistoryNodes(more: NoHistory) { Overrides = Settings }.Start(withJournal: false);
        object[] commands = [new Write("a"), new Write("b"), new Write(Texts.Poison), new Scribble(null!), new Write("c")];
        foreach (var command in commands)
            await nodes.Send("id", command);
        _ = nodes.Smr.RunProjection(Region, new Texts("blocked"), database.Source);
        var old = nodes.Smr.Projection("blocked");

        var degraded = await Polling.Until(
            "it is degraded",
            () => Task.FromResult(old.Status),
            static status => status is { IsDegraded: true, Problem: { } text } && text.StartsWith("Event 3 of", StringComparison.Ordinal));
        Assert.DoesNotContain(Texts.Poison, degraded.Problem);
        await Polling.Until("the metric shows the lag", static () => ExportLagTests.LagOf("blocked") > 1);
        Assert.Equal("a b", (await database.TextsIn("blocked"))["id"]);

        var proxy = Smr.Get(nodes.StartProxy(Settings));
        _ = proxy.RunProjection(Region, new Texts("blocked", version: 2) { SkipsAll = true }, database.Source);
        await Polling.Until("it is reset", () => old.Status.State == ProjectionState.Superseded);
        await old.WaitFor("id", nodes.Deadline);

        Assert.Equal("a b c", (await database.TextsIn("blocked"))["id"]);
        Assert.Equal(
            [("id", 3L, typeof(Written).FullName!), ("id", 4L, "unreadable")],
            await database.Query<(string, long, string)>(
                "select aggregate_id, event_number, iif(error like '%Unreadable%', 'unreadable', event_type) from smr_skipped order by 2"));
        await Polling.Until("it is superseded", () => old.Status is { State: ProjectionState.Superseded, IsDegraded: false });
    }

    [Fact]
    public async Task Projection_that_commits_within_a_batch_stops_until_it_is_rebuilt()
    {
        await using var database = await TestDatabase.Sqlite();
        await using var nodes = new HistoryNodes(more: NoHistory) { Overrides = Settings }.Start(withJournal: false);
        await nodes.Send("id", new Write("a"));
        await nodes.Send("id", new Write("b"));

        var run = nodes.Smr.RunProjection(Region, new Texts("early") { CommitsEachEvent = true }, database.Source);

        var stop = await Assert.ThrowsAnyAsync<InvalidOperationException>(() => run.WaitAsync(nodes.Deadline));
        Assert.Contains("has committed the runner's transaction", stop.Message);
        Assert.True(nodes.Smr.Projection("early").Status.IsDegraded);
        _ = nodes.Smr.RunProjection(Region, new Texts("early", version: 2), database.Source);
        await nodes.Smr.Projection("early").WaitFor("id", nodes.Deadline);
        Assert.Equal("a b", (await database.TextsIn("early"))["id"]);
    }

    [Fact]
    public async Task Subscription_returns_to_the_stored_position_and_ends_with_the_retirement()
    {
        const string Subscription = "copy to projection texts";
        await using var database = await TestDatabase.Sqlite();
        await using var nodes = new HistoryNodes(more: $"{NoHistory}, shards = 1") { Overrides = Settings }.Start(withJournal: false);
        foreach (var text in new[] { "a", Texts.Poison, "b" })
            await nodes.Send("id", new Write(text));
        var shard = nodes.Smr.Client($"{Region}.1");
        Assert.Equal(3, (await shard.CommitEvents(Subscription, 3)).Value);
        using var stop = new CancellationTokenSource();
        var run = nodes.Smr.RunProjection(Region, new Texts("texts"), database.Source, stop.Token);

        await Polling.Until("it is before the failing event", () => shard.Subscribe(Subscription), static position => position.Value == 1);
        Assert.Equal(["projection texts"], (await shard.Query<Holdings>(new GetHoldings())).Value!.Copies);

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => run);
        await nodes.Smr.RetireProjection(Region, "texts", nodes.Deadline);
        Assert.Null((await shard.Query<Holdings>(new GetHoldings())).Value!.Copies);
    }

    [Fact]
    public async Task History_supplies_the_events_that_were_trimmed_from_the_feeds()
    {
        await using var database = await TestDatabase.Sqlite();
        await using var nodes = new HistoryNodes { Overrides = Settings }.Start();
        await nodes.Send("kept", new Write("old", Tag: "own"));
        await nodes.Send("erased", new Write("secret"));
        await nodes.History.Erase("erased", nodes.Deadline);
        await nodes.TrimFeeds();
        var texts = new Texts("texts");
        _ = nodes.Smr.RunProjection(Region, texts, database.Source);

        await AssertWaitsForTransaction(nodes, nodes.Smr, database);

        var rows = await database.TextsIn("texts");
        Assert.Equal(("old", nameof(AggregateErased)), (rows["kept"], rows["erased"]));
        Assert.Equal(["own"], texts.Seen.First().Tags);
        Assert.All(
            texts.Seen.Where(static one => one.Event is Written { Text: "moved" }),
            static moved => Assert.True(moved is { TransactionId: "transfer", Stamp: > 0, Sequence: 2, Tags: [] }, $"{moved}"));

        var proxy = Smr.Get(nodes.StartProxy($"akka.smr.regions.{Region}.{NoHistory}"));
        var refused = await Assert.ThrowsAsync<Aggregates.Projections.ProjectionStoppedException>(
            () => proxy.RunProjection(Region, new Texts("texts", version: 2), database.Source, nodes.Deadline));
        Assert.Contains(nameof(SqlProjection.AcceptsTrimmedFeed), refused.Message);
        Assert.Equal(rows, await database.TextsIn("texts"));

        _ = proxy.RunProjection(Region, new Texts("texts", version: 2) { AcceptsTrimmed = true, MaxEvents = 1 }, database.Source);
        await proxy.Projection("texts").WaitUntilCurrent(nodes.Deadline);
        Assert.Equal(["first moved", "first moved"], (await database.TextsIn("texts")).Values);
        await AssertSameEventsFromBothSources(nodes, proxy, database);
    }

    private static async Task AssertSameEventsFromBothSources(HistoryNodes nodes, Smr withoutHistory, TestDatabase database)
    {
        var options = new AggregateCallOptions { Metadata = { ["user"] = "ann" } };
        foreach (var command in new object[] { new Write("a"), new Close(), new Write("b") })
            Assert.True((await nodes.Smr.Aggregates(Region).Execute("reused", command, options)).IsDone);
        foreach (var (smr, texts) in new[] { (nodes.Smr, new Texts("history")), (withoutHistory, new("feeds") { AcceptsTrimmed = true }) })
        {
            _ = smr.RunProjection(Region, texts, database.Source);
            await smr.Projection(texts.Name).WaitFor("reused", nodes.Deadline);
            var seen = texts.Seen.Where(static one => one.AggregateId == "reused");
            Assert.Equal(
                [(1, false, "ann"), (2, true, "ann"), (1, false, "ann")],
                seen.Select(static one => (one.Sequence, one.IsLast, one.Metadata.GetValueOrDefault("user"))).ToArray());
        }
    }

    private static async Task AssertWaitsForTransaction(HistoryNodes nodes, Smr smr, TestDatabase database)
    {
        await smr.Projection("texts").WaitFor("any", nodes.Deadline);
        await AcknowledgedTransaction.Commit(nodes);
        foreach (var id in new[] { AcknowledgedTransaction.Locked, AcknowledgedTransaction.Home })
        {
            await smr.Projection("texts").WaitFor(id, nodes.Deadline);
            Assert.Equal("first moved", (await database.TextsIn("texts"))[id]);
        }
    }

    private async Task AssertExactlyOnce(TestDatabase database)
    {
        await using var nodes = new HistoryNodes(more: NoHistory) { Overrides = Settings }.Start(withJournal: false);
        Smr[] both = [nodes.Smr, Smr.Get(nodes.StartProxy(Settings))];
        CancellationTokenSource[] stops = [new(), new()];
        var texts = new Texts("texts") { SkipsAll = true };
        var runs = both.Select((smr, node) => smr.RunProjection(Region, texts, database.Source, stops[node].Token)).ToList();
        Array.ForEach(both, smr => _ = smr.RunProjection(Region, new Texts("others"), database.Source));
        await AssertWaitsForTransaction(nodes, both[1], database);
        _expected[AcknowledgedTransaction.Locked] = _expected[AcknowledgedTransaction.Home] = "first moved";
        await database.Execute("create table saved_row as select * from smr_projections; create table saved as select * from texts");

        // The connection drops before one commit, and after another whose reply is lost.
        texts.Faults.Enqueue(static within => within.Connection!.CloseAsync());
        texts.Faults.Enqueue(static async within =>
        {
            var connection = within.Connection!;
            await connection.ExecuteAsync("update smr_projections set is_stopped = 0 where name = 'texts'", transaction: within);
            await within.CommitAsync();
            await connection.CloseAsync();
            throw new IOException("The connection has dropped.");
        });
        await WriteAndCheck(nodes, both[0], database);
        await Task.WhenAll(nodes.Reshape(static region => region.Split(1)), WriteAndCheck(nodes, both[1], database));

        await database.Execute("""
            begin;
            delete from smr_projections where name = 'texts';
            insert into smr_projections select * from saved_row where name = 'texts';
            delete from texts;
            insert into texts select * from saved;
            commit;
            """);
        await WriteAndCheck(nodes, both[0], database);

        var active = await Polling.Until(
            "a node runs it",
            () => Task.FromResult(Array.FindIndex(both, static smr => smr.Projection("texts").Status.State == ProjectionState.Running)),
            static node => node >= 0);
        await stops[active].CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => runs[active]);
        await WriteAndCheck(nodes, both[1 - active], database);

        await both[0].Projection("others").WaitUntilCurrent(nodes.Deadline);
        Assert.Equal(_expected, await database.TextsIn("others"));
        Assert.Empty(texts.Faults);
        Assert.Empty(await database.Query<string>("select error from smr_skipped"));
    }

    private async Task WriteAndCheck(HistoryNodes nodes, Smr smr, TestDatabase database)
    {
        foreach (var (id, text) in Enumerable.Range(0, 12).Select(number => ($"id{number % 6}", $"{++_writes}")))
        {
            await nodes.Send(id, new Write(text));
            _expected[id] = $"{_expected.GetValueOrDefault(id)} {text}".Trim();
        }

        await Task.WhenAll(_expected.Keys.Select(id => smr.Projection("texts").WaitFor(id, nodes.Deadline)));
        Assert.Equal(_expected, await database.TextsIn("texts"));
    }
}
