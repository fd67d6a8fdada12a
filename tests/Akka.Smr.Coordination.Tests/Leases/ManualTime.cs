using Xunit;

namespace Akka.Smr.Coordination.Tests.Leases;

/// <summary>A clock that advances only on request. Due timers fire in order on the thread that advances it.</summary>
internal sealed class ManualTime : TimeProvider
{
    private readonly List<ManualTimer> _timers = [];
    private long _now;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    /// <summary>The time until the next timer is due, or null if there is no timer.</summary>
    public TimeSpan? Next
    {
        get
        {
            lock (_timers)
                return _timers.Count == 0 ? null : new TimeSpan(_timers.Min(timer => timer.At) - _now);
        }
    }

    public override long GetTimestamp() => Volatile.Read(ref _now);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new ManualTimer(this, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    public void Advance(TimeSpan time)
    {
        // Run continuations inline. On another thread they would race with the advancing clock.
        var context = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        var until = _now + time.Ticks;
        while (DequeueDue(until) is { } due)
            due.Callback();
        Volatile.Write(ref _now, until);
        SynchronizationContext.SetSynchronizationContext(context);
    }

    private ManualTimer? DequeueDue(long until)
    {
        lock (_timers)
        {
            var next = _timers.Where(timer => timer.At <= until).MinBy(timer => timer.At);
            if (next is not null)
            {
                _timers.Remove(next);
                Volatile.Write(ref _now, Math.Max(_now, next.At));
            }

            return next;
        }
    }

    private sealed class ManualTimer(ManualTime time, Action callback) : ITimer
    {
        public long At { get; private set; }

        public Action Callback => callback;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            Assert.Equal(Timeout.InfiniteTimeSpan, period);
            lock (time._timers)
            {
                time._timers.Remove(this);
                if (dueTime == Timeout.InfiniteTimeSpan)
                    return true;
                At = time._now + dueTime.Ticks;
                time._timers.Add(this);
            }

            return true;
        }

        public void Dispose() => Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
