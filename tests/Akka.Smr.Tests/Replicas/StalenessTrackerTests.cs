using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Replicas.Requests;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>Tests the staleness bound: a state is no older than the last read index request whose result it includes.</summary>
[Hazard(73)]
public sealed class StalenessTrackerTests
{
    private readonly StalenessTracker _tracker = new();

    [Fact]
    public void Staleness_is_unknown_until_a_read_index_request_is_answered_and_applied()
    {
        _tracker.OnApplied(new LogIndex(4));
        Assert.False(IsWithin(age: 1000, now: 10));
        _tracker.OnRequested(1, At(10));
        Assert.False(IsWithin(age: 1000, now: 10));
        _tracker.OnConfirmed(1, new LogIndex(5));
        Assert.False(IsWithin(age: 1000, now: 10));
        _tracker.OnApplied(new LogIndex(5));
        Assert.True(IsWithin(age: 1000, now: 10));
    }

    [Fact]
    public void Age_is_measured_from_the_request_and_not_from_the_response()
    {
        _tracker.OnRequested(1, At(10));
        _tracker.OnConfirmed(1, new LogIndex(0));
        Assert.True(IsWithin(age: 5, now: 15));
        Assert.False(IsWithin(age: 5, now: 16));

        _tracker.OnRequested(2, At(20));
        _tracker.OnConfirmed(2, new LogIndex(7));
        _tracker.OnRequested(3, At(30));
        _tracker.OnConfirmed(3, new LogIndex(9));
        _tracker.OnApplied(new LogIndex(8));
        Assert.True(IsWithin(age: 20, now: 40));
        Assert.False(IsWithin(age: 19, now: 40));
    }

    [Fact]
    public void Failed_or_unknown_request_proves_nothing()
    {
        _tracker.OnRequested(1, At(10));
        _tracker.OnFailed(1);
        _tracker.OnConfirmed(1, new LogIndex(0));
        _tracker.OnConfirmed(2, new LogIndex(0));

        Assert.False(IsWithin(age: 1000, now: 10));
    }

    [Fact]
    public void Suspension_seen_by_only_one_clock_makes_the_state_stale()
    {
        _tracker.OnRequested(1, At(10));
        _tracker.OnConfirmed(1, new LogIndex(0));

        Assert.False(_tracker.IsWithin(TimeSpan.FromSeconds(5), new Instant(TimeSpan.FromSeconds(11), TimeSpan.FromHours(1).Ticks)));
        Assert.False(_tracker.IsWithin(TimeSpan.FromSeconds(5), new Instant(TimeSpan.FromHours(1), At(11).UtcTicks)));
        Assert.True(_tracker.IsWithin(TimeSpan.FromSeconds(5), new Instant(TimeSpan.FromSeconds(11), UtcTicks: 0)));
    }

    [Fact]
    public void Lagging_replica_keeps_a_bounded_number_of_responses()
    {
        for (var i = 1; i <= 1000; i++)
        {
            _tracker.OnRequested(i, At(i));
            _tracker.OnConfirmed(i, new LogIndex(i));
        }

        _tracker.OnApplied(new LogIndex(1000));
        Assert.True(IsWithin(age: 1000 - 64, now: 1000));
        Assert.False(IsWithin(age: 1000 - 65, now: 1000));
    }

    private static Instant At(int second) => new(TimeSpan.FromSeconds(second), TimeSpan.FromSeconds(second).Ticks);

    private bool IsWithin(int age, int now) => _tracker.IsWithin(TimeSpan.FromSeconds(age), At(now));
}
