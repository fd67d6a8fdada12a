using Akka.Actor;

namespace Akka.Smr.Coordination.Leases;

/// <summary>Gives leases the virtual time of a simulated node. Its timers fire only once, which suffices for delays and timeouts.</summary>
internal sealed class SchedulerTimeProvider(IScheduler scheduler) : TimeProvider
{
    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => scheduler.MonotonicClock.Ticks;

    public override DateTimeOffset GetUtcNow() => scheduler.Now;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(period, TimeSpan.Zero);
        return new SingleTimer(scheduler.Advanced.ScheduleOnceCancelable(dueTime, () => callback(state)));
    }

    private sealed class SingleTimer(ICancelable scheduled) : ITimer
    {
        public bool Change(TimeSpan dueTime, TimeSpan period) => false;

        public void Dispose() => scheduled.Cancel();

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
