using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;

#pragma warning disable RS0030 // Timers need one thread and a lock, so that all other code can use messages alone.

namespace Akka.Smr.Runtime.Timers;

/// <summary>
/// Runs the timers of replicas and proxies on a dedicated thread. Akka.NET's default scheduler depends on the .NET thread pool: while the
/// application blocks the pool, no timer fires and a leader would lose leadership. Akka's <c>TestScheduler</c> is replaced too: its
/// timers stand still while its monotonic clock runs, so no leader would be elected. Any other scheduler, as in a simulation, is used.
/// </summary>
internal sealed class DedicatedThreadScheduler : SchedulerBase, IDateTimeOffsetNowTimeProvider
{
    private const int MinAddsPerSweep = 1024;

    private readonly PriorityQueue<ScheduledAction, TimeSpan> _timers = new();
    private readonly IScheduler _clock;
    private TimeSpan _wakesAt = TimeSpan.MaxValue;
    private int _addsUntilSweep = MinAddsPerSweep;
    private bool _isStopped;

    private DedicatedThreadScheduler(ActorSystem system)
        : base(Config.Empty, Logging.GetLogger(system, typeof(DedicatedThreadScheduler)))
    {
        _clock = system.Scheduler;
        new Thread(Run) { IsBackground = true, Name = $"{system.Name}-smr-timers" }.Start();
        system.RegisterOnTermination(Stop);
    }

    /// <inheritdoc />
    public override TimeSpan MonotonicClock => _clock.MonotonicClock;

    /// <inheritdoc />
    public override TimeSpan HighResMonotonicClock => _clock.HighResMonotonicClock;

    /// <inheritdoc />
    protected override DateTimeOffset TimeNow => _clock.Now;

    /// <summary>Returns the actor system's scheduler for time-critical timers.</summary>
    public static IScheduler Of(ActorSystem system) => PerSystem.Get(system, Create).Scheduler;

    /// <inheritdoc />
    protected override void InternalScheduleTellOnce(
        TimeSpan delay, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable) =>
        Add(delay, TimeSpan.Zero, () => receiver.Tell(message, sender), cancelable);

    /// <inheritdoc />
    protected override void InternalScheduleTellRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable) =>
        Add(initialDelay, interval, () => receiver.Tell(message, sender), cancelable);

    /// <inheritdoc />
    protected override void InternalScheduleOnce(TimeSpan delay, Action action, ICancelable cancelable) =>
        Add(delay, TimeSpan.Zero, action, cancelable);

    /// <inheritdoc />
    protected override void InternalScheduleOnce(TimeSpan delay, IRunnable action, ICancelable cancelable) =>
        Add(delay, TimeSpan.Zero, action.Run, cancelable);

    /// <inheritdoc />
    protected override void InternalScheduleRepeatedly(TimeSpan initialDelay, TimeSpan interval, Action action, ICancelable cancelable) =>
        Add(initialDelay, interval, action, cancelable);

    /// <inheritdoc />
    protected override void InternalScheduleRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, IRunnable action, ICancelable cancelable) =>
        Add(initialDelay, interval, action.Run, cancelable);

    private void Add(TimeSpan delay, TimeSpan interval, Action action, ICancelable? cancelable)
    {
        var due = HighResMonotonicClock + delay;
        lock (_timers)
        {
            if (--_addsUntilSweep == 0)
                RemoveCanceled();
            _timers.Enqueue(new ScheduledAction(action, interval, cancelable), due);
            if (due < _wakesAt)
                Monitor.Pulse(_timers);
        }
    }

    /// <summary>
    /// Releases canceled timers and their messages. One with a long delay would not reach the head of the queue until it is due. The
    /// interval grows with the queue, so the average cost for each timer is constant.
    /// </summary>
    private void RemoveCanceled()
    {
        var live = _timers.UnorderedItems.Where(static timer => timer.Element.Cancelable is not { IsCancellationRequested: true }).ToList();
        _timers.Clear();
        _timers.EnqueueRange(live);
        _addsUntilSweep = Math.Max(MinAddsPerSweep, live.Count);
    }

    private void Run()
    {
        while (Next() is { } timer)
        {
            try
            {
                timer.Action();
            }
            catch (Exception e)
            {
                Log.Error(e, "A timer of Akka.Smr failed.");
            }
        }
    }

    /// <summary>Waits for the next due timer. Returns null once the actor system has terminated.</summary>
    private ScheduledAction? Next()
    {
        lock (_timers)
        {
            while (!_isStopped)
            {
                var isThere = _timers.TryPeek(out var timer, out var due);
                var wait = due - HighResMonotonicClock;
                if (!isThere)
                {
                    Sleep(TimeSpan.MaxValue, Timeout.InfiniteTimeSpan);
                }
                else if (timer!.Cancelable is { IsCancellationRequested: true })
                {
                    _timers.Dequeue();
                }
                else if (wait > TimeSpan.Zero)
                {
                    // Waits are truncated to whole milliseconds. Round up, or the loop would spin during the last millisecond.
                    Sleep(due, TimeSpan.FromMilliseconds(Math.Min(Math.Ceiling(wait.TotalMilliseconds), int.MaxValue)));
                }
                else
                {
                    _timers.Dequeue();
                    if (timer.Interval > TimeSpan.Zero)
                        _timers.Enqueue(timer, HighResMonotonicClock + timer.Interval);
                    return timer;
                }
            }

            return null;
        }
    }

    private void Sleep(TimeSpan until, TimeSpan time)
    {
        _wakesAt = until;
        Monitor.Wait(_timers, time);
        _wakesAt = TimeSpan.MinValue;
    }

    private void Stop()
    {
        lock (_timers)
        {
            _isStopped = true;
            _timers.Clear();
            Monitor.Pulse(_timers);
        }
    }

    private sealed record ScheduledAction(Action Action, TimeSpan Interval, ICancelable? Cancelable);

    private sealed class Holder(IScheduler scheduler) : IExtension
    {
        public IScheduler Scheduler => scheduler;
    }

    private static Holder Create(ExtendedActorSystem system)
    {
        var isTestScheduler = system.Scheduler.GetType().FullName == "Akka.TestKit.TestScheduler";
        if (isTestScheduler)
        {
            system.Log.Info(
                "Akka.Smr runs in real time under TestScheduler, so Advance fires no replicated timer. To test such timers in "
                + "virtual time, use SimulatedCluster or AggregateTest.");
        }

        return new(isTestScheduler || system.Scheduler is HashedWheelTimerScheduler
            ? new DedicatedThreadScheduler(system)
            : system.Scheduler);
    }
}
