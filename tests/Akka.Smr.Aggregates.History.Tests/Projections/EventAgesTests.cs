using Akka.Smr.Aggregates.Events;
using Akka.Smr.Aggregates.Projections;
using Xunit;

namespace Akka.Smr.Aggregates.History.Tests.Projections;

/// <summary>All times are in seconds. The turn starts at zero, without a lag.</summary>
public sealed class EventAgesTests
{
    private const int Skew = 600;

    private readonly Dictionary<int, long?> _ends = [];
    private readonly EventAges _ages;
    private int _requests;

    public EventAgesTests() => _ages = new EventAges(TimeSpan.Zero, TimeSpan.Zero, FindEnd);

    [Fact]
    public void Current_reader_with_a_good_clock_sends_no_request()
    {
        Assert.Equal(0.5, AgeOf(feed: 1, offset: 1, byTimestamp: 0.5, now: 10));
        Assert.Equal(0, _requests);
    }

    [Fact]
    public void Current_reader_with_a_fast_clock_sees_young_events_and_asks_once_a_second()
    {
        for (var offset = 1; offset <= 1000; offset++)
        {
            _ends[1] = offset;
            Assert.InRange(AgeOf(feed: 1, offset, Skew, now: offset / 100.0), 0, 1.1);
        }

        Assert.InRange(_requests, 1, 11);
    }

    [Fact]
    public void Rare_events_of_many_feeds_are_young_for_a_reader_that_waits_for_each()
    {
        for (var step = 0; step < 200; step++)
        {
            var (feed, offset) = (step % 50, step + 1);
            _ends[feed] = offset;
            _ages.OnWaited(TimeSpan.FromSeconds(2 * step), TimeSpan.FromSeconds((2 * step) + 2), hasEvents: true);
            Assert.InRange(AgeOf(feed, offset, Skew, now: (2 * step) + 2), 0, 2);
        }
    }

    [Fact]
    public void Slow_burst_after_idle_time_is_not_older_than_that_time()
    {
        _ends[1] = 3;
        _ages.OnWaited(TimeSpan.FromSeconds(97), TimeSpan.FromSeconds(100), hasEvents: false);

        Assert.Equal([3, 8, 13], Enumerable.Range(1, 3).Select(offset => AgeOf(feed: 1, offset, Skew, now: 95 + (5 * offset))));
    }

    [Fact]
    public void Backlog_shows_its_age_after_a_second_also_beside_a_current_feed()
    {
        _ends[1] = 1000;
        AgeOf(feed: 1, offset: 1, byTimestamp: 3600, now: 0);
        AgeOf(feed: 2, offset: 1, byTimestamp: 0, now: 1);

        Assert.Equal(3600, AgeOf(feed: 1, offset: 2, byTimestamp: 3600, now: 1));
        Assert.Equal(1, _requests);
    }

    [Fact]
    public void Age_grows_while_the_end_of_the_feed_is_unavailable()
    {
        AgeOf(feed: 1, offset: 1, byTimestamp: 3600, now: 0);

        Assert.Equal(90, AgeOf(feed: 1, offset: 2, byTimestamp: 3600, now: 90));
    }

    private double AgeOf(int feed, long offset, double byTimestamp, double now) =>
        _ages.Of(new ExportMark(feed, offset, 0), TimeSpan.FromSeconds(byTimestamp), TimeSpan.FromSeconds(now)).TotalSeconds;

    private Task<long?> FindEnd(ExportMark mark)
    {
        _requests++;
        return Task.FromResult(_ends.GetValueOrDefault(mark.Feed));
    }
}
