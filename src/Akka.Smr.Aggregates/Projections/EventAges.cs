using Akka.Smr.Aggregates.Events;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>
/// Finds the ages of one turn's events. A timestamp comes from another node's clock, so it may overstate an age. This node's monotonic
/// clock gives a limit: an event is not older than the last time at which its feed ended before it. One task uses this class at a time.
/// </summary>
/// <param name="startedAt">The start of the turn.</param>
/// <param name="lag">The lag before the turn.</param>
/// <param name="findEnd">Returns the last offset that a mark's feed has now; null after a failure.</param>
internal sealed class EventAges(TimeSpan startedAt, TimeSpan lag, Func<ExportMark, Task<long?>> findEnd)
{
    // A smaller age is not checked, so no request is sent while the clocks agree and the runner is current.
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(1);

    // A stream that is behind delivers its next batch sooner, and one that has just started its first.
    private static readonly TimeSpan MinWait = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan MinIdleTime = TimeSpan.FromSeconds(2);

    private readonly Dictionary<(string? Region, int Feed), FeedEnds> _feeds = [];
    private TimeSpan _busyAt = startedAt;
    private TimeSpan _idleAt = TimeSpan.MinValue;

    // The likely publication time of the next event. It counts only while a feed's end is new, and could not be passed yet.
    private TimeSpan _expected = startedAt - lag;

    /// <summary>Records a wait for the next batch, during which all feeds were available.</summary>
    public void OnWaited(TimeSpan from, TimeSpan to, bool hasEvents)
    {
        if (to - from >= MinWait)
            _expected = Later(_expected, from);
        if (!hasEvents && to - _busyAt >= MinIdleTime)
            _idleAt = from;
    }

    /// <summary>Returns the age of an event.</summary>
    /// <param name="at">The event's position.</param>
    /// <param name="byTimestamp">The difference between this node's time and the event's.</param>
    /// <param name="now">The time of the monotonic clock.</param>
    public TimeSpan Of(ExportMark at, TimeSpan byTimestamp, TimeSpan now)
    {
        _busyAt = now;
        var feed = _feeds.GetValueOrDefault((at.Region, at.Feed)) ?? (_feeds[(at.Region, at.Feed)] = new FeedEnds());
        var publishedAt = Later(Later(now - Later(byTimestamp, TimeSpan.Zero), _idleAt), feed.NotBefore(at.Sequence));
        if (now - publishedAt > Tolerance)
        {
            feed.Next ??= (findEnd(at), now);
            if (now - feed.Next.Value.AskedAt < Tolerance)
                publishedAt = Later(publishedAt, _expected);
        }

        _expected = publishedAt;
        return now - publishedAt;
    }

    private static TimeSpan Later(TimeSpan one, TimeSpan other) => one > other ? one : other;

    /// <summary>The last end of a feed that the reader has passed, and the one that it has not.</summary>
    private sealed class FeedEnds
    {
        private (long End, TimeSpan AskedAt) _passed = (long.MaxValue, TimeSpan.MinValue);

        public (Task<long?> End, TimeSpan AskedAt)? Next { get; set; }

        public TimeSpan NotBefore(long offset)
        {
            if (Next is { End.IsCompletedSuccessfully: true } next && next.End.Result is var end && !(end >= offset))
            {
                Next = null;
                if (end is not null)
                    _passed = (end.Value, next.AskedAt);
            }

            return offset > _passed.End ? _passed.AskedAt : TimeSpan.MinValue;
        }
    }
}
