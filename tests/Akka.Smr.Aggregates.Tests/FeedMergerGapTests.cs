using Akka.Smr.Aggregates.Events;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Protocol.Records;
using Xunit;

namespace Akka.Smr.Aggregates.Tests;

/// <summary>Merges feeds of which one has lost its last events in a recovery.</summary>
public sealed class FeedMergerGapTests
{
    [Fact]
    public void Event_that_follows_a_lost_event_is_emitted_when_the_other_feed_reaches_its_gap()
    {
        var merger = new FeedMerger(new Dictionary<int, long> { [1] = 5 }, static _ => true);
        var moved = new AggregateEvent("a", 1, "moved") { Follows = [new ShardFeedOffset(1, 7)] };
        Assert.Empty(merger.Add(new FeedPage().With(2, new FeedEntry(1, 0, moved, null))));

        var read = Assert.Single(merger.Add(new FeedPage().With(1, new FeedEntry(1L << 33, 0, null, null) { EndsGap = true })));

        Assert.Equal((2, 5), (read.Shard, read.Places[1]));
    }
}
