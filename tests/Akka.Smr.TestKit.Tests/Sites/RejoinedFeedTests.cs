using Akka.Smr.Protocol.Messages;
using Akka.Smr.Storage.Feeds;
using Akka.Smr.TestKit.Tests.Recovery;
using Xunit;
using static Akka.Smr.TestKit.Tests.Sites.SiteWorld;

namespace Akka.Smr.TestKit.Tests.Sites;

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

        long LastChunkOn(string node)
        {
            var rows = sites.World[node].Disk.Snapshots.Rows;
            var id = rows.Keys.Single(static key => key.EndsWith("-events", StringComparison.Ordinal));
            return ChunkStore.ChunkOf(rows.Of(id).Max(static row => row.Key));
        }
    });

    private static void LoseEventsAndRejoin(SiteWorld sites)
    {
        sites.Write("e1", 1, 5, ThirdOfChunk);
        sites.AwaitNotes(West, [1, 2, 3, 4, 5]);
        sites.Link.Partition();
        sites.Write("e1", 6, 12, ThirdOfChunk);
        sites.Await(sites.Site("w1").Promote(Confirmed));
        sites.Write("w1", 100, 1);
        sites.Link.Heal();
        sites.AwaitRole(East, SiteRole.Halted);
        sites.AwaitStatus("e1", static status => status.Nodes.All(static node => node.Role is not null));
        sites.Await(sites.Site("e1").Rejoin(discardLostCommands: true));
        sites.AwaitNotes(East, [1, 2, 3, 4, 5, 100]);
    }
}
