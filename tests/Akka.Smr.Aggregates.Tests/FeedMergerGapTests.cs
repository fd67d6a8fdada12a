using Akka.Smr.Aggregates.Events;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Protocol.Records;
using Xunit;

namespace Akka.Smr.Aggregates.Tests;

/// <summary>Merges feeds of which one has lost its last events in a recovery, or has trimmed its first.</summary>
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

    [Theory]
    [InlineData(4, "", 0)]
    [InlineData(7, "", 3)]
    [InlineData(2, "", 2)]
    [InlineData(7, "returned", 3)]
    [InlineData(7, "unmoved", 0)]
    [InlineData(2, "ended", 0)]
    [InlineData(2, "forked", 0)]
    [InlineData(5, "skipped", 0)]
    [InlineData(7, "unwanted", 0)]
    public void Event_after_number_three_counts_only_the_events_that_a_trim_has_deleted(long next, string variant, long missing)
    {
        var merger = new FeedMerger(new Dictionary<int, long> { [2] = 9 }, read => variant != "unwanted" || read.Offset > 1)
        {
            Gaps = new TrimGapDetector([2], startTicks: 0),
        };
        merger.Add(new FeedPage().With(new RegionEvent(1, 1, new AggregateEvent("a", 3, "") { IsLast = variant == "ended" })));
        if (variant is "forked" or "skipped")
            merger.Add(new FeedPage().With(1, new FeedEntry(2, 0, null, null) { EndsGap = variant == "forked" }));
        var later = new AggregateEvent("a", next, "");

        var emitted = merger.Add(new FeedPage().With(variant switch
        {
            "unmoved" => new RegionEvent(1, 2, later),
            "returned" => new RegionEvent(1, 2, later with { Follows = [new ShardFeedOffset(2, 9)] }),
            _ => new RegionEvent(2, 10, later with { Follows = [new ShardFeedOffset(1, 1)] }),
        }));

        Assert.Equal(missing, Assert.Single(emitted).Happened.MissingBefore);
    }

    [Fact]
    public void Gap_is_found_while_the_stamps_are_in_the_future()
    {
        var now = DateTimeOffset.UnixEpoch;
        var stamp = now.AddDays(1).UtcTicks;
        var merger = new FeedMerger(new Dictionary<int, long> { [2] = 9 }, static _ => true)
        {
            Gaps = new TrimGapDetector([2], now.UtcTicks),
        };
        merger.Add(new FeedPage().With(1, new FeedEntry(1, stamp, new AggregateEvent("a", 3, "") { At = now }, null)));
        var later = new AggregateEvent("a", 7, "") { At = now, Follows = [new ShardFeedOffset(1, 1)] };

        var emitted = merger.Add(new FeedPage().With(2, new FeedEntry(10, stamp + 4, later, null)));

        Assert.Equal(3, Assert.Single(emitted).Happened.MissingBefore);
    }

    [Fact]
    public void Gap_before_a_filtered_event_is_marked_once_in_the_next_emitted_event()
    {
        var merger = new FeedMerger(new Dictionary<int, long> { [2] = 9 }, static read => read.Offset != 10)
        {
            Gaps = new TrimGapDetector([2], startTicks: 0),
        };
        merger.Add(new FeedPage().With(new RegionEvent(1, 1, new AggregateEvent("a", 3, ""))));

        var emitted = Enumerable.Range(10, 3).SelectMany(number => merger.Add(new FeedPage().With(
            new RegionEvent(2, number, new AggregateEvent("a", number, "") { Follows = [new ShardFeedOffset(1, 1)] })))).ToList();

        Assert.Equal([6, 0], emitted.Select(static read => read.Happened.MissingBefore));
    }
}
