using Akka.Actor;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Calls;
using Akka.Smr.Projections;
using Xunit;

namespace Akka.Smr.Aggregates.History.Tests.Projections;

/// <summary>Checks the order of a projection's events, its sources and its waits.</summary>
public sealed class OrderTests
{
    private const string Region = HistoryNodes.Region;
    private const string Other = "letters";
    private const string NoHistory = "history = \"\"";
    private const string Settings = "akka.smr.projections.takeover-after = 1 s";

    [Theory]
    [InlineData("off")]
    [InlineData("2.0.0")]
    public async Task Live_run_and_rebuild_get_the_events_of_two_regions_in_the_order_of_their_commands(string hold)
    {
        await using var database = await TestDatabase.Sqlite();
        await using var nodes = new HistoryNodes(more: $"{NoHistory}, group.raft.sleep-after = 1 s");
        nodes.Overrides = $$"""
            akka.smr-upgrade.hold-feature-level = "{{hold}}"
            akka.smr.regions.{{Other}} { members = [{{nodes.Member(1)}}], shards = 2, replicas = 1 }
            """;
        var smr = nodes.Start(withJournal: false).Smr;
        smr.StartAggregates(RegionSettings.Create(Other, nodes.FirstSystem.Settings.Config), Props.Create<Notebook>());
        var (live, rebuilt) = (new Texts("live"), new Texts("rebuilt"));
        _ = smr.RunProjection([Region, Other], live, database.Source);
        var sent = Enumerable.Range(0, 24).Select(static at => (Region: at % 3 == 0 ? Other : Region, Id: $"id{at % 8}")).ToList();
        foreach (var (region, id) in sent)
            await Polling.Until("it is done", () => smr.Aggregates(region).Execute(id, new Write("a")), static result => result.IsDone);

        _ = smr.RunProjection([Other, Region], rebuilt, database.Source);
        await smr.Projection("live").WaitFor(sent[^1].Region, sent[^1].Id, nodes.Deadline);
        await smr.Projection("rebuilt").WaitUntilCurrent(nodes.Deadline);

        Assert.Equal(sent, live.Seen.Select(static one => (one.Region, one.AggregateId)));
        Assert.Equal(live.Seen.Select(static one => one.Key).Distinct(), rebuilt.Seen.Select(static one => one.Key));
        var positions = await database.Query<string>("select positions from smr_projections");
        Assert.All(positions, position => Assert.Contains(live.Seen.Last().Key, position.Split(' ')));
        Assert.Throws<ArgumentException>(() => { _ = smr.Projection("live").WaitFor("unknown", "id0"); });
        foreach (var shard in new[] { $"{Region}.1", $"{Other}.2" }.Select(smr.Client))
            await Polling.Until("both retain events", () => shard.Query<Holdings>(new GetHoldings()), HasTwoCopies);
        await Polling.Until("the shard quiesces", () => smr.Client($"{Region}.2").Status(), static status => status.IsAsleep);

        static bool HasTwoCopies(SmrResult<Holdings> result) => result.Value?.Copies?.Count == 2;
    }

    [Fact]
    public async Task Shard_without_a_leader_holds_back_an_ordered_projection_and_is_named_but_no_other()
    {
        await using var database = await TestDatabase.Sqlite();
        await using var nodes = new HistoryNodes(count: 3, more: $"{NoHistory}, replicas = 1") { Overrides = Settings };
        nodes.Start(withJournal: false);
        var ids = Enumerable.Range(0, 8).Select(static number => $"id{number}").ToList();
        foreach (var id in ids)
            await nodes.Send(id, new Write("a"));
        var plan = (await nodes.Smr.Region(Region).Plan()).Value!;
        var lost = plan.Shards.First(shard => !shard.Members.SequenceEqual(plan.Find(0)!.Members));
        var served = ids.First(id => plan.Slices[Slices.Of(id)] != lost.Number);
        var smr = Smr.Get(nodes.StartProxy(Settings));
        foreach (var texts in new[] { new Texts("ordered"), new Texts("unordered") { WaitsForAllShards = false } })
        {
            _ = smr.RunProjection(Region, texts, database.Source);
            await smr.Projection(texts.Name).WaitUntilCurrent(nodes.Deadline);
        }

        await nodes.Stop(lost.Members[0]);
        await nodes.Send(served, new Write("b"));

        await smr.Projection("unordered").WaitFor(served, nodes.Deadline);
        var problem = $"{Region}.{lost.Number}. All events wait";
        var ordered = smr.Projection("ordered");
        await Polling.Until(
            "it is named",
            () => Task.FromResult(ordered.Status),
            status => status.Problem?.Contains(problem, StringComparison.Ordinal) == true,
            TimeSpan.FromSeconds(40));
        Assert.Equal("a", (await database.TextsIn("ordered"))[served]);
        nodes.Start(lost.Members[0]);
        await ordered.WaitFor(served, nodes.Deadline);
        Assert.Equal("a b", (await database.TextsIn("ordered"))[served]);
    }

    [Fact]
    public async Task Wait_fails_if_the_stored_position_is_that_of_an_earlier_region()
    {
        await using var database = await TestDatabase.Sqlite();
        await using var nodes = new HistoryNodes(more: $"{NoHistory}, shards = 1").Start(withJournal: false);
        _ = nodes.Smr.RunProjection(Region, new Texts("texts"), database.Source);
        await nodes.Send("id", new Write("old"));
        await nodes.Smr.Projection("texts").WaitFor("id", nodes.Deadline);
        await nodes.StopAll();
        nodes.Wipe("n1");

        // Another runner seems to have the row, so this node does not read the feed.
        await database.Execute("update smr_projections set runner = 'other', token = 1");
        nodes.Overrides = "akka.smr.projections.takeover-after = 1 h";
        await nodes.Start(withJournal: false).Send("id", new Write("new"));
        _ = nodes.Smr.RunProjection(Region, new Texts("texts"), database.Source);

        var projection = nodes.Smr.Projection("texts");
        foreach (var wait in new[] { projection.WaitFor("id", nodes.Deadline), projection.WaitUntilCurrent(nodes.Deadline) })
            Assert.Contains("was created again", (await Assert.ThrowsAnyAsync<InvalidOperationException>(() => wait)).Message);
    }

    [Fact]
    public async Task Projection_of_trimmed_events_switches_from_the_history_to_the_feeds_and_gets_events_before_their_erasure()
    {
        await using var database = await TestDatabase.Sqlite();
        await using var nodes = new HistoryNodes { Overrides = Settings }.Start();
        var sent = Enumerable.Range(0, 12).Select(static number => $"id{number}").ToList();
        foreach (var id in sent)
            await nodes.Send(id, new Write("trimmed"));
        await nodes.TrimFeeds();
        var texts = new Texts("texts");
        using var stop = new CancellationTokenSource();
        var run = nodes.Smr.RunProjection(Region, texts, database.Source, stop.Token);
        await nodes.Smr.Projection("texts").WaitUntilCurrent(nodes.Deadline);
        await Polling.Until(
            "it reads the feeds",
            () => database.Query<string>("select source from smr_projections"),
            static sources => sources is [$"the feeds of the region {Region}"]);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => run);

        await nodes.Send("id0", new Write("paid"));
        await nodes.History.Erase("id0", nodes.Deadline);
        await nodes.Current();
        var purge = nodes.History.Purge(nodes.Deadline);
        _ = nodes.Smr.RunProjection(Region, texts, database.Source);
        await nodes.Smr.Projection("texts").WaitUntilCurrent(nodes.Deadline);
        Assert.Empty((await purge).Remaining);

        Assert.Equal([.. sent, "id0", "id0"], texts.Seen.Select(static one => one.AggregateId));
        Assert.Equal($"trimmed paid {nameof(AggregateErased)}", (await database.TextsIn("texts"))["id0"]);
    }
}
