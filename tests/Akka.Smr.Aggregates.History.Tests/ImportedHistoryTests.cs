using Akka.Smr.Aggregates.Protocol;
using Xunit;

namespace Akka.Smr.Aggregates.History.Tests;

/// <summary>Checks that no event of a migration is missing from the history without notice.</summary>
public class ImportedHistoryTests
{
    [Fact]
    public async Task Event_after_an_imported_snapshot_has_the_number_of_missing_events()
    {
        await using var nodes = new HistoryNodes(1, "shards = 1").Start();
        await Import(nodes, new ImportEvents(3, []) { Snapshot = new Pages(3, "third"), IsComplete = true });
        Assert.Equal(3, await nodes.Retry(() => nodes.History.MissingAtEnd("ann", nodes.Deadline)));
        await nodes.Send("ann", new Write("fourth"));
        await nodes.Send("ann", new Write("fifth"));
        Assert.Equal(0, await nodes.Retry(() => nodes.History.MissingAtEnd("ann", nodes.Deadline)));

        Assert.Equal([(4L, 3L), (5, 0)], (await nodes.EventsOf("ann")).Select(static one => (one.SequenceNr, one.MissingBefore())));
    }

    [Fact]
    public async Task Import_into_an_ended_aggregate_accepts_a_duplicate_and_refuses_new_events()
    {
        await using var nodes = new HistoryNodes(1, "shards = 1").Start();
        var first = new ImportEvents(0, [new ImportedEvent(new Written("first"), 1)]) { IsComplete = true };
        await Import(nodes, first);
        await nodes.History.Erase("ann", nodes.Deadline);

        Assert.Equal(1, await Import(nodes, first));
        var refused = await Assert.ThrowsAsync<SmrCommandFailedException>(() => Import(nodes, first with { After = 1 }));
        Assert.Contains("completed at event 1", refused.Message, StringComparison.Ordinal);
    }

    private static Task<long> Import(HistoryNodes nodes, ImportEvents import) => nodes.Retry(() => nodes.Ask<long>("ann", import));
}
