using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.TestKit.Loop;

/// <summary>The scheduler of a simulated system. Its timers run in the loop and follow the node's own clocks.</summary>
internal sealed class SimulatedScheduler(Config config, ILoggingAdapter log)
    : SchedulerBase(config, log), IDateTimeOffsetNowTimeProvider, ISimulatedScheduler
{
    public Incarnation Process { get; } = Incarnation.Starting;

    public DateTimeOffset Now => TimeNow;

    public override TimeSpan MonotonicClock => Process.Node.Clock.Monotonic;

    public override TimeSpan HighResMonotonicClock => Process.Node.Clock.Monotonic;

    protected override DateTimeOffset TimeNow => Process.Node.Clock.UtcNow;

    /// <summary>Returns the simulated process that runs an actor system.</summary>
    public static Incarnation ProcessOf(ActorSystem system) => system.Scheduler is SimulatedScheduler scheduler
        ? scheduler.Process
        : throw new InvalidOperationException($"{system.Name} is not an actor system of a simulated world.");

    protected override void InternalScheduleTellOnce(
        TimeSpan delay, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable) =>
        Once(delay, () => receiver.Tell(message, sender), cancelable);

    protected override void InternalScheduleTellRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable) =>
        Repeatedly(initialDelay, interval, () => receiver.Tell(message, sender), cancelable);

    protected override void InternalScheduleOnce(TimeSpan delay, Action action, ICancelable cancelable) =>
        Once(delay, LoopTaskScheduler.KeepInLoop(action), cancelable);

    protected override void InternalScheduleOnce(TimeSpan delay, IRunnable action, ICancelable cancelable) =>
        Once(delay, action.Run, cancelable);

    protected override void InternalScheduleRepeatedly(TimeSpan initialDelay, TimeSpan interval, Action action, ICancelable cancelable) =>
        Repeatedly(initialDelay, interval, action, cancelable);

    protected override void InternalScheduleRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, IRunnable action, ICancelable cancelable) =>
        Repeatedly(initialDelay, interval, action.Run, cancelable);

    private void Once(TimeSpan delay, Action action, ICancelable? cancelable)
    {
        if (cancelable is { IsCancellationRequested: true })
            return;
        var clock = Process.Node.Clock;
        var deadline = clock.MonotonicTicks + Math.Max(0, delay.Ticks);
        Process.Loop.At(clock.WorldTime(deadline), new SimulatedTimer(Process, deadline, action, cancelable));
    }

    private void Repeatedly(TimeSpan delay, TimeSpan interval, Action action, ICancelable? cancelable) => Once(
        delay,
        () =>
        {
            action();
            Repeatedly(interval, interval, action, cancelable);
        },
        cancelable);
}

/// <summary>A timer of a node, due according to the node's own monotonic clock.</summary>
internal sealed class SimulatedTimer(Incarnation owner, long deadline, Action action, ICancelable? cancelable)
    : LoopEvent(TraceKind.Timer, owner)
{
    public long Deadline => deadline;

    public override ulong Detail => (ulong)deadline;

    public override string Name => "timer";

    public override void Execute()
    {
        if (cancelable is not { IsCancellationRequested: true })
            action();
    }
}
