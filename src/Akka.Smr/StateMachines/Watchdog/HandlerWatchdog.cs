using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.StateMachines.Watchdog;

/// <summary>
/// Finds the handlers that do not return, for all state machines of an actor system. One timer samples the state machines that have
/// recently processed a message, and stops while all are idle. It is not an actor, because stuck handlers can occupy any dispatcher.
/// </summary>
internal sealed class HandlerWatchdog : IExtension
{
    /// <summary>The time between two samples.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private readonly ExtendedActorSystem _system;
    private readonly IScheduler _scheduler;
    private readonly CoordinatedShutdown _shutdown;
    private readonly ConcurrentQueue<WatchedMachine> _active = new();

    // The number of active records. The timer is pending or running while it is above zero.
    private int _count;
    private TimeSpan _scheduledAt;

    public HandlerWatchdog(ExtendedActorSystem system, IScheduler scheduler)
    {
        (_system, _scheduler) = (system, scheduler);
        _shutdown = CoordinatedShutdown.Get(system);
        Log = Logging.GetLogger(system, typeof(HandlerWatchdog));
    }

    public ILoggingAdapter Log { get; }

    public bool IsShuttingDown => _shutdown.ShutdownReason is not null || StuckActors.IsWaitingForChildren(_system.Guardian)
        || StuckActors.IsWaitingForChildren(_system.SystemGuardian);

    /// <summary>Starts to monitor a state machine's actor. Does nothing in a simulation, where handlers take no time.</summary>
    public static void Monitor(HandlerWatch watch, IActorContext actor, Type machineType, GroupSettings settings)
    {
        if (actor.System.Scheduler is ISimulatedScheduler)
            return;
        var watchdog = PerSystem.Get(actor.System, Create);
        watch.Watched = new WatchedMachine(watchdog, watch, actor.Self, actor.Parent, machineType, settings);
    }

    /// <summary>Samples a state machine from now on, until it is idle.</summary>
    public void Add(WatchedMachine machine)
    {
        var isFirst = Interlocked.Increment(ref _count) == 1;
        _active.Enqueue(machine);
        if (isFirst)
            Schedule();
    }

    private void Schedule()
    {
        _scheduledAt = _scheduler.MonotonicClock;
        _scheduler.Advanced.ScheduleOnce(Interval, CheckAll);
    }

    private void CheckAll()
    {
        // A timer that is very late means that the whole process was paused, and the handlers with it. That time does not count.
        var elapsed = TimeSpan.FromTicks(Math.Min((_scheduler.MonotonicClock - _scheduledAt).Ticks, 2 * Interval.Ticks));
        var idle = 0;
        for (var left = _active.Count; left > 0 && _active.TryDequeue(out var machine); left--)
        {
            if (Check(machine, elapsed))
                _active.Enqueue(machine);
            else
                idle++;
        }

        if (Interlocked.Add(ref _count, -idle) > 0)
            Schedule();
    }

    private bool Check(WatchedMachine machine, TimeSpan elapsed)
    {
        try
        {
            return machine.Check(elapsed);
        }
        catch (OutOfMemoryException failure)
        {
            // This is how the runtime reports that it cannot start a thread. The next check tries again.
            Log.Debug("The thread of a slow handler could not be replaced: {0}", failure.Message);
            return true;
        }
    }

    private static HandlerWatchdog Create(ExtendedActorSystem system) => new(system, DedicatedThreadScheduler.Of(system));
}
