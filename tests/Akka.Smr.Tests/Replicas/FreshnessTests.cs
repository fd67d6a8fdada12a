using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Tests;
using Akka.Smr.Replicas.Requests;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>Tests the staleness bound: a state is no older than the last read index request whose result it includes.</summary>
[Hazard(73)]
public sealed class FreshnessTests
{
    private readonly StalenessTracker _freshness = new();

    [Fact]
    public void Nothing_is_known_until_a_question_of_its_own_is_answered_and_applied()
    {
        _freshness.Applied(new LogIndex(4));
        Assert.False(IsWithin(age: 1000, now: 10));
        _freshness.Asked(1, At(10));
        Assert.False(IsWithin(age: 1000, now: 10));
        _freshness.Answered(1, new LogIndex(5));
        Assert.False(IsWithin(age: 1000, now: 10));
        _freshness.Applied(new LogIndex(5));
        Assert.True(IsWithin(age: 1000, now: 10));
    }

    [Fact]
    public void The_age_counts_from_the_question_and_not_from_its_answer()
    {
        _freshness.Asked(1, At(10));
        _freshness.Answered(1, new LogIndex(0));
        Assert.True(IsWithin(age: 5, now: 15));
        Assert.False(IsWithin(age: 5, now: 16));

        _freshness.Asked(2, At(20));
        _freshness.Answered(2, new LogIndex(7));
        _freshness.Asked(3, At(30));
        _freshness.Answered(3, new LogIndex(9));
        _freshness.Applied(new LogIndex(8));
        Assert.True(IsWithin(age: 20, now: 40));
        Assert.False(IsWithin(age: 19, now: 40));
    }

    [Fact]
    public void A_question_that_failed_or_was_never_asked_says_nothing()
    {
        _freshness.Asked(1, At(10));
        _freshness.Failed(1);
        _freshness.Answered(1, new LogIndex(0));
        _freshness.Answered(2, new LogIndex(0));

        Assert.False(IsWithin(age: 1000, now: 10));
    }

    [Fact]
    public void A_sleep_that_only_one_of_the_clocks_has_seen_makes_the_state_old()
    {
        _freshness.Asked(1, At(10));
        _freshness.Answered(1, new LogIndex(0));

        Assert.False(_freshness.IsWithin(TimeSpan.FromSeconds(5), new Instant(TimeSpan.FromSeconds(11), TimeSpan.FromHours(1).Ticks)));
        Assert.False(_freshness.IsWithin(TimeSpan.FromSeconds(5), new Instant(TimeSpan.FromHours(1), At(11).UtcTicks)));
        Assert.True(_freshness.IsWithin(TimeSpan.FromSeconds(5), new Instant(TimeSpan.FromSeconds(11), UtcTicks: 0)));
    }

    [Fact]
    public void A_replica_that_falls_behind_remembers_no_more_than_some_answers()
    {
        for (var i = 1; i <= 1000; i++)
        {
            _freshness.Asked(i, At(i));
            _freshness.Answered(i, new LogIndex(i));
        }

        _freshness.Applied(new LogIndex(1000));
        Assert.True(IsWithin(age: 1000 - 64, now: 1000));
        Assert.False(IsWithin(age: 1000 - 65, now: 1000));
    }

    private static Instant At(int second) => new(TimeSpan.FromSeconds(second), TimeSpan.FromSeconds(second).Ticks);

    private bool IsWithin(int age, int now) => _freshness.IsWithin(TimeSpan.FromSeconds(age), At(now));
}
