using Akka.Smr.Aggregates.History.Archiving;
using Akka.Smr.Aggregates.Projections;
using Akka.Smr.Persistence.Protos;
using Akka.Smr.Projections;
using Xunit;

namespace Akka.Smr.Aggregates.History.Tests.Projections;

/// <summary>Runs projections of a region that gets its history after its first events.</summary>
public sealed class LateHistoryTests
{
    private const string Region = HistoryNodes.Region;
    private const string NoHistory = $"akka.smr.regions.{Region}.history = \"\"";

    [Fact]
    public async Task Waits_complete_on_old_and_new_nodes_during_a_rollout_that_adds_a_history()
    {
        await using var database = await TestDatabase.Sqlite();
        await using var nodes = new HistoryNodes(more: "shards = 1") { Overrides = NoHistory }.Start(withJournal: false);
        _ = nodes.Smr.RunProjection(Region, new Texts("raised"), database.Source);
        await nodes.Send("id", new Write("a"));
        await nodes.Smr.Projection("raised").WaitFor("id", nodes.Deadline);

        var updated = Smr.Get(nodes.StartProxy("akka.smr.groups.history.request-timeout = 1 s"));
        _ = updated.RunProjection(Region, new Texts("added"), database.Source);
        await updated.Projection("added").WaitFor("id", nodes.Deadline);

        // The journal runs now, but the node that would fill it has no history yet.
        nodes.Start(HistoryNodes.Journal);
        await nodes.Retry(() => updated.History(Region).Positions(nodes.Deadline));
        _ = updated.RunProjection(Region, new Texts("raised", version: 2), database.Source);
        await nodes.Send("id", new Write("b"));
        foreach (var smr in new[] { updated, nodes.Smr })
            await smr.Projection("raised").WaitFor("id", nodes.Deadline);
        Assert.Equal("a b", (await database.TextsIn("raised"))["id"]);

        await nodes.Stop("n1");
        nodes.Overrides = "";
        nodes.Start("n1");
        await nodes.Current();
        await nodes.TrimFeeds();
        _ = nodes.Smr.RunProjection(Region, new Texts("raised", version: 3), database.Source);
        await nodes.Smr.Projection("raised").WaitFor("id", nodes.Deadline);
        Assert.Equal("a b", (await database.TextsIn("raised"))["id"]);
    }

    [Theory]
    [InlineData("the archiver")]
    [InlineData("SkipLostEvents")]
    [InlineData("version 1.3.0")]
    public async Task History_that_began_after_trimming_is_refused_unless_the_projection_accepts_that(string begunBy)
    {
        await using var database = await TestDatabase.Sqlite();
        await using var nodes = new HistoryNodes(more: "shards = 1").Start();
        await nodes.Send("id", new Write("trimmed"));
        await nodes.TrimFeeds();
        await nodes.StopAll();
        nodes.Wipe(HistoryNodes.Journal);
        nodes.Overrides = NoHistory;
        await nodes.Start().Send("id", new Write("kept"));
        if (begunBy != "SkipLostEvents")
            await nodes.Smr.DetachHistory(Region, nodes.Deadline);

        // A proxy runs no archiver, so the history has not begun.
        var proxy = Smr.Get(nodes.StartProxy(""));
        await nodes.Retry(() => proxy.History(Region).Positions(nodes.Deadline));
        await AssertRefused(proxy, "early");
        if (begunBy == "SkipLostEvents")
            await proxy.History(Region).SkipLostEvents(nodes.Deadline);
        else if (begunBy == "version 1.3.0")
            await new RegionArchive(proxy, Region).Append(new ArchiveRow(), [new() { Feed = 1, Offset = 1 }], [], nodes.Deadline);
        await nodes.Stop("n1");
        nodes.Overrides = "";
        nodes.Start("n1");
        await nodes.Current();

        // With the rows of another source, the number of offsets shows nothing.
        if (begunBy != "version 1.3.0")
        {
            var foreign = new ArchivedEvent { Row = new() { PersistenceId = "other", Payload = new() } };
            await new RegionArchive(proxy, Region).Journal.Execute(new ArchiveRow().Append("other", [], [foreign]));
        }

        await AssertRefused(nodes.Smr, "texts");
        _ = proxy.RunProjection(Region, new Texts("texts") { AcceptsTrimmed = true }, database.Source);
        await proxy.Projection("texts").WaitFor("id", nodes.Deadline);
        Assert.Equal("kept", (await database.TextsIn("texts"))["id"]);

        async Task AssertRefused(Smr smr, string name)
        {
            var run = smr.RunProjection(Region, new Texts(name), database.Source, nodes.Deadline);
            var status = await Polling.Until(
                "it has decided",
                () => Task.FromResult(smr.Projection(name).Status),
                static status => status.State is ProjectionState.Running or ProjectionState.Stopped);
            Assert.Equal(ProjectionState.Stopped, status.State);
            var refused = await Assert.ThrowsAsync<ProjectionStoppedException>(() => run);
            Assert.Matches("deleted some before they reached the history.*AcceptsTrimmedFeed", refused.Message);
        }
    }
}
