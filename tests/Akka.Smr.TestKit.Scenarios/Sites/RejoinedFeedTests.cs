using Akka.Smr.Protocol.Messages;
using Akka.Smr.TestKit.Scenarios.Recovery;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Sites.SiteWorld;

namespace Akka.Smr.TestKit.Scenarios.Sites;

/// <summary>An old primary rejoins with stored chunks of events that the promotion has lost.</summary>
public sealed class RejoinedFeedTests
{
    private const int ThirdOfChunk = 20_000;

    [Fact]
    public void Events_of_the_new_history_survive_the_next_promotion() => Run(1, sites =>
    {
        LoseEventsAndRejoin(sites);
        sites.Until(() => sites["e1"].Status(), static status => status is { IsCountingEvents: false, MissingEvents: 0 });

        sites.Crash(West);
        sites.Await(sites.Site("e1").Promote(Confirmed));
        sites.Write("e1", 101, 1);

        List<PublishedEvent> events = [];
        while (events.Count < 7)
            events.AddRange(sites.Await(sites["e1"].ReadEvents(events.LastOrDefault()?.Sequence ?? 0)));
        Assert.Equal([1, 2, 3, 4, 5, 100, 101], events.Select(static published => ((Note)published.Event).Number));
    });

    [Fact]
    public void Purge_deletes_the_lost_chunks_beyond_the_end_of_the_feed() => Run(2, sites =>
    {
        LoseEventsAndRejoin(sites);
        var member = new GroupMember("e1", SimulatedGroup.AddressOf("e1"), "standby");
        Assert.True(LastChunkOn("e1") > LastChunkOn("w1"));

        sites.Until(() => sites["e1"].PurgeFilesOn(member, 1, default), static result => result.Value is FilesPurged { Obstacle: "" });

        Assert.Equal(LastChunkOn("w1"), LastChunkOn("e1"));

        long LastChunkOn(string node) => ChunksOn(sites, node).Max();
    });

    [Fact]
    public void Chunks_that_the_lost_history_has_trimmed_are_fetched_again() => Run(4, sites =>
    {
        sites.Write("e1", 1, 7, 2 * ThirdOfChunk);
        sites.AwaitNotes(West, Enumerable.Range(1, 7));
        sites.Link.Partition();
        sites.Write("e1", 8, 5, 2 * ThirdOfChunk);
        sites.Await(sites.Site("w1").Promote(Confirmed));
        Assert.Equal(5, ChunksOn(sites, "e1").Min());
        sites.World["e1"].Disk.ReadLatency = Latency.Of(TimeSpan.FromMilliseconds(150));
        Rejoin(sites);

        var founded = sites.Await(sites["w1"].Status()).SnapshotIndex;
        sites.Until(() => sites["e1"].Status(), status => status.AppliedIndex >= founded);
        sites.Await(sites["e1"].ReadEvents(1));
        sites.Until(() => sites["e1"].Status(), static status => status is { IsCountingEvents: false, MissingEvents: 0 });

        Assert.Empty(ChunksOn(sites, "w1").Except(ChunksOn(sites, "e1")));
    }, "akka.smr.group.feed.max-events = 8");

    [Fact]
    public void Chunk_of_the_new_history_leaves_no_copy_of_the_lost_one() => Run(3, sites =>
    {
        LoseEventsAndRejoin(sites);

        sites.Write("w1", 101, 4, ThirdOfChunk);
        sites.AwaitNotes(East, [1, 2, 3, 4, 5, 100, 101, 102, 103, 104]);
        sites.World.RunFor(TimeSpan.FromSeconds(2));

        Assert.Distinct(ChunksOn(sites, "e1"));
    });

    private static List<long> ChunksOn(SiteWorld sites, string node) => StoredChunks.On(sites.World[node]);

    private static void LoseEventsAndRejoin(SiteWorld sites)
    {
        sites.Write("e1", 1, 5, ThirdOfChunk);
        sites.AwaitNotes(West, [1, 2, 3, 4, 5]);
        sites.Link.Partition();
        sites.Write("e1", 6, 12, ThirdOfChunk);
        sites.Await(sites.Site("w1").Promote(Confirmed));
        sites.Write("w1", 100, 1);
        Rejoin(sites);
        sites.AwaitNotes(East, [1, 2, 3, 4, 5, 100]);
    }

    private static void Rejoin(SiteWorld sites)
    {
        sites.Link.Heal();
        sites.AwaitRole(East, SiteRole.Halted);
        sites.AwaitStatus("e1", static status => status.Nodes.All(static node => node.Role is not null));
        sites.Await(sites.Site("e1").Rejoin(discardLostCommands: true));
    }
}
