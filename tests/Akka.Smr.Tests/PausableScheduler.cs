using System.Diagnostics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;

namespace Akka.Smr.Tests;

/// <summary>A real-time scheduler with a monotonic clock that a test can pause, so that no timeout expires between its steps.</summary>
internal sealed class PausableScheduler(Config config, ILoggingAdapter log) : SchedulerBase(config, log), IDisposable
{
    /// <summary>The setting that selects this scheduler.</summary>
    public const string Selection = "akka.scheduler.implementation = \"Akka.Smr.Tests.PausableScheduler, Akka.Smr.Tests\"";

    // A timer notices within this time that the clock was advanced.
    private const double MaxWaitMilliseconds = 50;

    private readonly Lock _gate = new();
    private TimeSpan _offset;
    private TimeSpan? _pausedAt;
    private volatile bool _isStopped;

    public override TimeSpan MonotonicClock
    {
        get
        {
            lock (_gate)
                return _pausedAt ?? (RealTime + _offset);
        }
    }

    public override TimeSpan HighResMonotonicClock => MonotonicClock;

    protected override DateTimeOffset TimeNow => DateTimeOffset.UtcNow;

    private static TimeSpan RealTime => Stopwatch.GetElapsedTime(0);

    public void Pause() => Advance(TimeSpan.Zero);

    /// <summary>Moves the clock forward and leaves it paused. The timers that become due fire later, in any order.</summary>
    public void Advance(TimeSpan time)
    {
        lock (_gate)
            _pausedAt = MonotonicClock + time;
    }

    public void Resume()
    {
        lock (_gate)
        {
            if (_pausedAt is { } pausedAt)
                _offset = pausedAt - RealTime;
            _pausedAt = null;
        }
    }

    public void Dispose() => _isStopped = true;

    protected override void InternalScheduleTellOnce(
        TimeSpan delay, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable) =>
        _ = RunTimer(delay, TimeSpan.Zero, () => receiver.Tell(message, sender), cancelable);

    protected override void InternalScheduleTellRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable) =>
        _ = RunTimer(initialDelay, interval, () => receiver.Tell(message, sender), cancelable);

    protected override void InternalScheduleOnce(TimeSpan delay, Action action, ICancelable cancelable) =>
        _ = RunTimer(delay, TimeSpan.Zero, action, cancelable);

    protected override void InternalScheduleOnce(TimeSpan delay, IRunnable action, ICancelable cancelable) =>
        _ = RunTimer(delay, TimeSpan.Zero, action.Run, cancelable);

    protected override void InternalScheduleRepeatedly(TimeSpan initialDelay, TimeSpan interval, Action action, ICancelable cancelable) =>
        _ = RunTimer(initialDelay, interval, action, cancelable);

    protected override void InternalScheduleRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, IRunnable action, ICancelable cancelable) =>
        _ = RunTimer(initialDelay, interval, action.Run, cancelable);

    private async Task RunTimer(TimeSpan delay, TimeSpan interval, Action action, ICancelable? cancelable)
    {
        var due = MonotonicClock + delay;
        while (true)
        {
            var milliseconds = (int)Math.Clamp((due - MonotonicClock).TotalMilliseconds, 1, MaxWaitMilliseconds);
            await Task.Delay(milliseconds).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            if (_isStopped || cancelable is { IsCancellationRequested: true })
                return;
            if (MonotonicClock < due)
                continue;
            action();
            if (interval == TimeSpan.Zero)
                return;
            due = MonotonicClock + interval;
        }
    }
}
