using Akka.Smr.Aggregates.Projections;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Projections;
using Akka.Smr.Retries;
using Xunit;

namespace Akka.Smr.Aggregates.History.Tests.Projections;

/// <summary>A projection never silently lacks the events that a migration has replaced by a snapshot.</summary>
public sealed class ImportGapTests
{
    private const string Region = HistoryNodes.Region;

    [Theory]
    [InlineData("shards = 1")]
    [InlineData("shards = 1, state = disk, history = \"\"")]
    public async Task Projection_stops_after_an_imported_snapshot_unless_it_accepts_that(string settings)
    {
        await using var database = await TestDatabase.Sqlite();
        await using var nodes = new HistoryNodes(1, settings).Start();
        await Import(nodes, "whole", new ImportEvents(0, [new ImportedEvent(new Written("first"), 1)]));
        var running = nodes.Smr.RunProjection(Region, new Texts("texts"), database.Source, nodes.Deadline);
        await nodes.Smr.Projection("texts").WaitUntilCurrent(nodes.Deadline);

        await Import(nodes, "ann", new ImportEvents(3, []) { Snapshot = new Pages(3, "third") });
        await nodes.Send("ann", new Write("fourth"));
        await AssertStops(running);

        // The shard's record outlasts its log, so a rebuild stops before it empties the table.
        await nodes.Retry(async () => (await nodes.Smr.Client($"{Region}.1").TakeSnapshot()).ValueOrThrow());
        await nodes.Stop("n1");
        nodes.Start("n1");
        await AssertStops(nodes.Smr.RunProjection(Region, new Texts("texts", version: 2), database.Source, nodes.Deadline));
        Assert.Equal(["first"], (await database.TextsIn("texts")).Values);

        await using var other = await TestDatabase.Sqlite();
        _ = nodes.Smr.RunProjection(Region, new Texts("partial") { AcceptsTrimmed = true }, other.Source, nodes.Deadline);
        await nodes.Smr.Projection("partial").WaitUntilCurrent(nodes.Deadline);
        Assert.Equal("fourth", (await other.TextsIn("partial"))["ann"]);
    }

    [Fact]
    public async Task Projection_that_continues_stops_for_a_gap_that_no_event_follows()
    {
        await using var database = await TestDatabase.Sqlite();
        await using var nodes = new HistoryNodes(1, "shards = 1, history = \"\"");
        nodes.Overrides = "akka.smr.projections.takeover-after = 1 s";
        nodes.Start();
        await nodes.Send("bob", new Write("first"));
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(nodes.Deadline);
        var first = nodes.Smr.RunProjection(Region, new Texts("texts"), database.Source, stop.Token);
        await nodes.Smr.Projection("texts").WaitUntilCurrent(nodes.Deadline);
        await stop.CancelAsync();
        await first.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

        await Import(nodes, "ann", new ImportEvents(3, []) { Snapshot = new Pages(3, "third") });

        await AssertStops(nodes.Smr.RunProjection(Region, new Texts("texts"), database.Source, nodes.Deadline));
    }

    private static async Task AssertStops(Task projection) => Assert.Matches(
        "a migration has imported snapshots.*AcceptsTrimmedFeed",
        (await Assert.ThrowsAsync<ProjectionStoppedException>(() => projection)).Message);

    private static Task<long> Import(HistoryNodes nodes, string id, ImportEvents import) =>
        nodes.Retry(() => nodes.Ask<long>(id, import with { IsComplete = true }));
}
