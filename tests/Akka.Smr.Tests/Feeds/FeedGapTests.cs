using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Replicas.Feeds;
using Xunit;

namespace Akka.Smr.Tests.Feeds;

/// <summary>Tests the gap in sequence numbers with which a feed continues after a restore.</summary>
public sealed class FeedGapTests
{
    [Fact]
    public void Feed_that_is_restored_twice_keeps_its_events_and_continues_after_both_gaps()
    {
        var once = Published(FeedState.Empty, 5).ContinueAfterRestore(_ => true, utcMicroseconds: 0, out var closed);
        var twice = once.ContinueAfterRestore(_ => true, utcMicroseconds: 1L << 50, out var none);
        Assert.Equal((5, null), (closed!.Value.Chunk.Last, none));
        Assert.Equal((5, 0), (twice.LastPublished, twice.CountAfter(5)));

        var feed = FeedCodec.ReadState(FeedCodec.Write(Published(twice, 3)));

        Assert.Equal((1, 5, (1L << 50) + 1), (feed.First, feed.NextAfter(4), feed.NextAfter(5)));
        Assert.Equal((8, 3), (feed.CountAfter(0), feed.CountAfter(5)));
        Assert.Equal((null, 5), (feed.GapAt(5), feed.GapAt(6)?.After));
        Assert.Equal(0, FeedRetention.Evaluate(feed, new FeedOptions { MaxEvents = 7 }, 0).UpTo);
    }

    [Fact]
    public void Unavailable_chunk_is_trimmed_with_all_older_ones()
    {
        var feed = Published(FeedState.Empty, 7).ContinueAfterRestore(chunk => chunk.Number != 2, utcMicroseconds: 0, out _);

        Assert.Equal((5, false), (feed.First, feed.StartsAfterGap));
        Assert.Equal(feed.Closed.Sum(chunk => chunk.Length), feed.ClosedBytes);
    }

    [Fact]
    public void Feed_without_events_gets_a_gap_that_does_not_count_as_trimmed()
    {
        var feed = FeedState.Empty.ContinueAfterRestore(_ => true, utcMicroseconds: 0, out _);

        Assert.True(feed.StartsAfterGap && feed.GapAt(1) is not null && feed.LastPublished == 0);
    }

    // Two of these events fill a chunk.
    private static FeedState Published(FeedState feed, int events) =>
        Enumerable.Range(0, events).Aggregate(feed, (state, _) => state.Add(new byte[30_000], 0, 0, []));
}
