using Akka.Smr.Protocol.Records;
using Akka.Smr.Replicas.Feeds;
using Akka.Smr.Replicas.Requests;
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
    public void Lagging_subscription_retains_events_up_to_a_byte_limit_that_was_set()
    {
        var feed = Feed(("slow", 25), ("quick", 90));
        Assert.Equal((20, TimeSpan.MaxValue), Evaluate(feed, All with { MaxAge = Hour }, 20 * Hour));
        Assert.Equal((30, TimeSpan.MaxValue), Evaluate(feed, All with { MaxAge = Hour, MaxBytes = 7 * OpenChunk.MaxBytes }, 20 * Hour));
        Assert.Equal((20, TimeSpan.MaxValue), Evaluate(feed, All with { TrimPassed = true }, 20 * Hour));
        Assert.Equal((0, TimeSpan.MaxValue), Evaluate(Feed(), All with { TrimPassed = true }, 20 * Hour));
    }

    [Theory]
    [InlineData(0, 0, true)]
    [InlineData(25, 20, true)]
    [InlineData(60, 60, false)]
    [InlineData(100, 60, false)]
    public void Default_byte_limit_spares_unread_events_and_warns_of_their_subscription(long passed, long trimmed, bool warns)
    {
        const int Quarter = (int)(FeedOptions.DefaultMaxBytes / 4);
        var feed = Feed(("mailer", passed), ("quick", 100));
        feed = feed with { Closed = feed.Closed.ConvertAll(static chunk => chunk with { Length = Quarter }), ClosedBytes = 10L * Quarter };
        var hard = All with { MaxBytes = FeedOptions.DefaultMaxBytes };

        Assert.Equal((trimmed, TimeSpan.MaxValue), Evaluate(feed, All, Hour));
        Assert.Equal(warns, FeedRetention.Warning(feed, All)?.Contains("\"mailer\"", StringComparison.Ordinal) == true);
        Assert.Equal((60, TimeSpan.MaxValue), Evaluate(feed, hard, Hour));
        Assert.Null(FeedRetention.Warning(feed, hard));
    }

    [Fact]
    public void Full_disk_rejects_new_events_and_admits_the_commands_that_release_old_ones()
    {
        var capacity = new CapacityRefusals(new GroupSettings { Name = "printer" }) { FullDisk = "The disk is full." };

        Assert.Equal(ReasonCode.FullDisk, capacity.For(new CommandCandidate(default, "print"))?.Code);
        Assert.All(
            [FeedAction.Commit, FeedAction.Unsubscribe, FeedAction.Trim],
            action => Assert.Null(capacity.For(new CommandCandidate(default, new FeedCommand(action, "mailer", 1)))));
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
