using Akka.Smr.Storage.Feeds;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Recovery.RecoveryWorld;

namespace Akka.Smr.TestKit.Scenarios.Recovery;

/// <summary>No member has some of the published events. Each event fills a chunk.</summary>
public sealed class LostEventsTests
{
    private const int Padding = 40_000;

    [Fact]
    public void Events_that_all_survivors_lack_can_be_discarded_and_the_others_are_kept() => Run(1, 4, group =>
    {
        List<string> lines = [];
        group.World.Trace.Logged = (_, line) => lines.Add(line);
        WriteUnbundled(group, 20);
        LoseChunks(group, "n1", from: 2, upTo: 16);
        LoseChunks(group, "n2", from: 2, upTo: 14);
        group.Crash("n3", "n4");
        group.Start("n1", "n2");
        group.Recover("n1");

        // A read makes the members notice a hole between their chunks.
        var reads = Enumerable.Range(1, 15).Select(after => group["n1"].ReadEvents(after)).ToList();
        group.World.RunUntil(() => reads.TrueForAll(static read => read.IsCompleted), Long);
        Assert.IsType<SmrRejectedException>(reads[0].Exception?.InnerException);
        Assert.Equal(SmrOutcome.Rejected, group.Await(group["n2"].DiscardLostEvents()).Outcome);

        Assert.Equal(14, group.Until(() => group["n2"].DiscardLostEvents(), static result => result.IsDone).Value);

        Assert.Contains(lines, static line => line.Contains("DiscardLostEvents", StringComparison.Ordinal));
        Assert.All(["n1", "n2"], node => group.AwaitStatus(node, static status => status.MissingEvents == 0));
        Assert.Equal(15, Assert.Throws<SmrEventsGoneException>(() => group.Await(group["n1"].ReadEvents(1))).FirstLeft);
        Assert.Equal(15, ((Note)group.Await(group["n1"].ReadEvents(14))[0].Event).Number);
        Assert.True(group.Await(group["n1"].DiscardLostEvents()) is { IsDone: true, Value: 0 });
    }, "akka.loglevel = WARNING");

    [Fact]
    public void Events_are_not_discarded_while_a_member_is_down() => Run(2, 3, group =>
    {
        WriteUnbundled(group, 3);
        LoseChunks(group, "n1", from: 1, upTo: 2);
        LoseChunks(group, "n2", from: 1, upTo: 2);
        group.Crash("n3");
        group.Start("n1", "n2");
        group.Write("n1", 4, 1);

        Assert.Contains("n3 does not answer", group.Await(group["n1"].DiscardLostEvents()).Detail, StringComparison.Ordinal);

        group.Start("n3");
        group.AwaitStatus("n1", static status => status.MissingEvents == 0);
        Assert.Equal([1, 2, 3, 4], group.Events("n1", 4));
    });

    [Fact]
    public void Late_page_of_a_missing_chunk_does_not_stop_the_replica() => Run(3, 3, group =>
    {
        List<string> lines = [];
        group.World.Trace.Logged = (_, line) => lines.Add(line);
        group.Write("n1", 1, 8, Padding / 4);
        LoseChunks(group, "n1", from: 1, upTo: 1);
        var links = group.World.Network.All.Delay(Latency.Of(TimeSpan.FromMilliseconds(700)));
        group.Start("n1");
        group.World.RunFor(TimeSpan.FromSeconds(15));
        links.Delay(Latency.Of(TimeSpan.FromMilliseconds(1)));

        group.AwaitStatus("n1", static status => status is { IsCountingEvents: false, MissingEvents: 0 });
        Assert.Equal(Enumerable.Range(1, 8), group.Events("n1", 8));
        Assert.DoesNotContain(lines, static line => line.Contains("out of service", StringComparison.Ordinal));
    }, "akka.loglevel = WARNING, akka.smr.group.snapshot-chunk-bytes = 16 KiB");

    /// <summary>Writes so slowly that each chunk gets its own record.</summary>
    private static void WriteUnbundled(RecoveryWorld group, int count)
    {
        for (var number = 1; number <= count; number++)
        {
            group.Write("n1", number, 1, Padding);
            group.World.RunFor(TimeSpan.FromSeconds(1.5));
        }
    }

    private static void LoseChunks(RecoveryWorld group, string node, int from, int upTo)
    {
        group.World.RunFor(TimeSpan.FromSeconds(2));
        Assert.True(group.Await(group[node].TakeSnapshot()).IsDone);
        group.World.RunFor(TimeSpan.FromSeconds(1));
        group.Crash(node);
        var rows = group.World[node].Disk.Snapshots.Rows;
        var id = rows.Keys.Single(static key => key.EndsWith("-events", StringComparison.Ordinal));
        foreach (var (number, _) in rows.Of(id).ToList())
        {
            if (ChunkStore.ChunkOf(number) >= from && ChunkStore.ChunkOf(number) <= upTo)
                rows.Set(id, number, null);
        }
    }
}
