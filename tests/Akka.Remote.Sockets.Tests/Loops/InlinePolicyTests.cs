using Akka.Remote.Sockets.Loops;

namespace Akka.Remote.Sockets.Tests.Loops;

/// <summary>Tests the policy in virtual time.</summary>
public sealed class InlinePolicyTests
{
    private static readonly TimeSpan Fast = TimeSpan.FromMicroseconds(50);

    private readonly InlinePolicy _policy = new(static _ => { });
    private long _now = 1;

    [Fact]
    public void Fast_tasks_with_a_rare_slow_one_stay_on_the_loop()
    {
        for (var task = 1; task <= 10_000; task++)
            Assert.True(TryRun(task % 100 == 0 ? TimeSpan.FromMilliseconds(5) : Fast));
    }

    [Fact]
    public void One_very_slow_task_offloads_the_next_ones_until_the_pause_ends()
    {
        Assert.True(TryRun(TimeSpan.FromMilliseconds(50)));

        Assert.False(_policy.Allows(_now + Timestamps.Of(InlinePolicy.Pause) - 1));
        _now += Timestamps.Of(InlinePolicy.Pause);
        Assert.True(TryRun(Fast));
        Assert.True(TryRun(Fast));
    }

    [Fact]
    public void Steadily_slow_tasks_take_a_small_share_of_the_loop()
    {
        var onLoop = Enumerable.Range(0, 10_000).Count(_ => TryRun(TimeSpan.FromMilliseconds(3)));

        Assert.InRange(onLoop, 50, 200);
    }

    [Fact]
    public void Tasks_are_offloaded_while_a_stalled_one_is_running()
    {
        _policy.OnStalled();
        Assert.False(TryRun(TimeSpan.FromHours(1)));
        Assert.False(TryRun(Fast));

        _policy.OnStallEnded();
        Assert.True(TryRun(Fast));
    }

    private bool TryRun(TimeSpan duration)
    {
        var (start, isAllowed) = (_now, _policy.Allows(_now));
        _now += Timestamps.Of(duration);
        if (isAllowed)
            _policy.Record(start, _now);
        return isAllowed;
    }
}
