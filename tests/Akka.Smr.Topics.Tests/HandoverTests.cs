using Akka.Streams.Dsl;
using Xunit;

namespace Akka.Smr.Topics.Tests;

/// <summary>A native consumer gives up its partitions while records are uncommitted.</summary>
public sealed class HandoverTests
{
    private const string Timeouts = "akka.smr.topics { session-timeout = 2 s, commit-timeout = 10 s }";

    [Theory]
    [InlineData(9, true)]
    [InlineData(12, false)]
    public void Rebalance_waits_for_a_slow_commit_up_to_the_timeout(int seconds, bool isInTime) => Run(more: Timeouts, script: topics =>
    {
        topics.Create();
        topics.Send("slow");
        var first = topics.Follow("n1", static client => client.Consume("t", "g")).Elements;
        topics.Until(() => first.Count == 1);
        var second = topics.Follow("n1", static client => client.Consume("t", "g")).Elements;
        topics.RunFor(seconds);
        topics.Send("next");

        Assert.Equal(isInTime, topics.Await(first[0].Commit()));
        topics.RunFor(0.5);
        Assert.Equal(isInTime ? "slow next" : "slow slow next", string.Join(' ', first.Concat(second).Select(one => Text(one.Record))));
    });

    [Fact]
    public void Batch_can_be_committed_long_after_its_stream_was_cancelled() => Run(more: Timeouts, script: static topics =>
    {
        topics.Create();
        topics.Send(Numbers(5));
        var (batch, completion) = topics.Follow("n1", static client => client.Consume("t", "g").Take(3));
        topics.Await(completion);
        topics.RunFor(5);

        Assert.True(topics.Await(batch[^1].Commit()));
        topics.RunFor(0.5);
        Assert.True(topics.Status.ConsumerGroups is [{ Members: 0, Lag: 2 }]);
    });

    [Fact]
    public void Failed_stream_leaves_its_group_at_once() => Run(more: Timeouts, script: static topics =>
    {
        topics.Create();
        topics.Send("a");
        var (_, completion) = topics.Follow(
            "n1", static client => client.Consume("t", "g").SelectAsync(1, static _ => Task.FromException<int>(new FormatException())));
        topics.Until(() => completion.IsFaulted);
        topics.RunFor(0.5);
        Assert.True(topics.Status.ConsumerGroups is [{ Members: 0, Lag: 1 }]);
    });
}
