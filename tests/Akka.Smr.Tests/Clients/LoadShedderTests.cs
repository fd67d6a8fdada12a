using Akka.Smr.Clients;
using Xunit;

namespace Akka.Smr.Tests.Clients;

/// <summary>Runs the shedder against a model of a proxy's queue, in steps of 10 ms.</summary>
[Hazard(22)]
public sealed class LoadShedderTests
{
    private static readonly GroupSettings Settings = new() { Name = "g", NodeName = "n", RequestTimeout = TimeSpan.FromSeconds(4) };

    private readonly Queue<TimeSpan> _queue = new();
    private readonly LoadShedder _shedder = new(Settings);
    private TimeSpan _now = TimeSpan.FromHours(1);

    [Theory]
    [InlineData(1, 2, 0.6)]
    [InlineData(10, 12, 0.6)]
    [InlineData(10, 100, 0.6)]
    [InlineData(200, 400, 0.1)]
    public void Lasting_excess_is_refused_and_the_rest_is_served_with_a_short_wait(int capacity, int offered, double seconds)
    {
        Run(30, capacity, () => offered);

        var (served, _, longestWait) = Run(5, capacity, () => offered);

        Assert.Equal(500 * capacity, served);
        Assert.InRange(longestWait.TotalSeconds, 0, seconds);
    }

    [Fact]
    public void Burst_that_ends_within_the_timeout_is_served_also_after_an_overload()
    {
        Assert.NotEqual(0, Run(10, 100, () => 200).Refused);
        Run(2, 100, () => 1);

        Assert.Equal(0, Run(2, 100, () => 280).Refused + Run(5, 100, () => 1).Refused);
    }

    [Fact]
    public void Many_callers_that_wait_for_slow_handlers_are_served() => Assert.Equal(0, Run(30, 1, () => 350 - _queue.Count).Refused);

    [Theory]
    [InlineData(3)]
    [InlineData(20)]
    public void Commands_wait_through_an_election(int seconds) =>
        Assert.Equal(0, Run(2, 100, () => 1).Refused + Run(seconds, 0, () => 50).Refused + Run(10, 100, () => 50).Refused);

    [Fact]
    public void Group_that_fails_during_an_overload_is_not_reported_as_overloaded_for_ever()
    {
        Run(10, 100, () => 200);
        Run(9, 0, () => 200);

        Assert.Equal(0, Run(1, 0, () => 200).Refused);
    }

    private (int Served, int Refused, TimeSpan LongestWait) Run(int seconds, int capacity, Func<int> offered)
    {
        var (served, refused, longest) = (0, 0, 0L);
        for (var step = 0; step < 100 * seconds; step++)
        {
            for (var count = offered(); count > 0; count--)
                refused += TryEnqueue() ? 0 : 1;
            _now += TimeSpan.FromMilliseconds(10);
            for (; Wait() >= Settings.RequestTimeout; _queue.Dequeue())
                _shedder.OnLimitReached(_now);
            var batch = Math.Min(capacity, _queue.Count);
            (served, longest) = (served + batch, Math.Max(longest, Wait().Ticks));
            for (var i = 0; i < batch; i++)
                _queue.Dequeue();
            if (batch > 0)
                _shedder.OnServed(_now, batch, Wait());
        }

        return (served, refused, new TimeSpan(longest));
    }

    private TimeSpan Wait() => _queue.TryPeek(out var arrival) ? _now - arrival : TimeSpan.Zero;

    private bool TryEnqueue()
    {
        var hasRoom = _shedder.HasRoom(_now, _queue.Count, inFlight: 0);
        if (hasRoom)
            _queue.Enqueue(_now);
        else
            _shedder.OnRefused(_now);
        return hasRoom;
    }
}
