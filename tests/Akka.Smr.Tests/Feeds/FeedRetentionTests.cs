using Akka.Smr.Protocol.Records;
using Akka.Smr.Replicas.Feeds;
using Xunit;

namespace Akka.Smr.Tests.Feeds;

/// <summary>Tests which events the leader trims. Each chunk has ten events, and one chunk is closed per hour.</summary>
public sealed class FeedRetentionTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly FeedOptions All = new() { MaxAge = TimeSpan.Zero };

    [Fact]
    public void Events_are_trimmed_by_size_count_and_age()
    {
        var (feed, now) = (Feed(), 10 * Hour);
        Assert.Equal((0, TimeSpan.MaxValue), Evaluate(feed, All, now));
        Assert.Equal((0, TimeSpan.MaxValue), Evaluate(feed, All with { MaxBytes = 0 }, now));
        Assert.Equal((30, TimeSpan.MaxValue), Evaluate(feed, All with { MaxBytes = 7 * OpenChunk.MaxBytes }, now));
        Assert.Equal((40, TimeSpan.MaxValue), Evaluate(feed, All with { MaxEvents = 60 }, now));
        Assert.Equal((50, Hour / 2), Evaluate(feed, All with { MaxAge = 4.5 * Hour }, now));
        Assert.Equal((100, TimeSpan.MaxValue), Evaluate(feed, All with { MaxAge = Hour }, 20 * Hour));
    }

    [Fact]
    public void Lagging_subscription_retains_events_up_to_the_byte_limit()
    {
        var feed = Feed(("slow", 25), ("quick", 90));
        Assert.Equal((20, TimeSpan.MaxValue), Evaluate(feed, All with { MaxAge = Hour }, 20 * Hour));
        Assert.Equal((30, TimeSpan.MaxValue), Evaluate(feed, All with { MaxAge = Hour, MaxBytes = 7 * OpenChunk.MaxBytes }, 20 * Hour));
        Assert.Equal((20, TimeSpan.MaxValue), Evaluate(feed, All with { TrimPassed = true }, 20 * Hour));
        Assert.Equal((0, TimeSpan.MaxValue), Evaluate(Feed(), All with { TrimPassed = true }, 20 * Hour));
    }

    private static (long, TimeSpan) Evaluate(FeedState feed, FeedOptions options, TimeSpan now) =>
        FeedRetention.Evaluate(feed, options, now.Ticks);

    private static FeedState Feed(params (string Name, long Passed)[] subscriptions) => FeedState.Empty with
    {
        Closed =
            [.. Enumerable.Range(0, 10).Select(i => new FeedChunk(i + 1, (i * 10) + 1, 10, (i + 1) * Hour.Ticks, OpenChunk.MaxBytes, 0))],
        ClosedBytes = 10 * OpenChunk.MaxBytes,
        Open = new OpenChunk(11, 101, 0, 0, default),
        Subscriptions = FeedState.Empty.Subscriptions.AddRange(subscriptions.Select(line => KeyValuePair.Create(line.Name, line.Passed))),
    };
}
