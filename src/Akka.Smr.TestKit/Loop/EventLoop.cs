using System.Diagnostics;
using System.Globalization;
using Akka.Dispatch;

namespace Akka.Smr.TestKit.Loop;

/// <summary>
/// The single event loop of a simulated world. Each actor with messages is ready, with a priority derived from the seed for this turn, and
/// the lowest value runs next. Future events wait in a queue ordered by time. Time advances only when no actor is ready. The choice of the
/// next actor depends only on the set of ready actors, because Akka.NET enumerates dictionaries whose order differs between processes.
/// </summary>
internal sealed class EventLoop(ulong seed, bool keepsText)
{
    private readonly int _thread = Environment.CurrentManagedThreadId;
    private readonly PriorityQueue<Turn, SchedulingPriority> _ready = new();
    private PriorityQueue<LoopEvent, DueTime> _scheduled = new();
    private long _sequence;
    private long _stepsThisInstant;
    private volatile SimulationException? _wrongThreadError;

    public ulong Seed => seed;

    public SimulationTrace Trace { get; } = new(keepsText);

    /// <summary>The number of times that each kind of fault has taken effect.</summary>
    public SortedDictionary<string, long> Faults { get; } = new(StringComparer.Ordinal);

    /// <summary>Ticks since the world started.</summary>
    public long Now { get; private set; }

    public long Steps { get; private set; }

    /// <summary>The maximum number of steps at one instant. More steps are treated as a livelock.</summary>
    public long MaxStepsPerInstant { get; set; } = 5_000_000;

    /// <summary>Schedules a turn of an actor, or of any other work that a dispatcher runs, at the current instant.</summary>
    public void Ready(Turn turn)
    {
        VerifyThread();
        _ready.Enqueue(turn, new SchedulingPriority(turn.Priority, _sequence++));
    }

    /// <summary>Schedules <paramref name="loopEvent"/> at <paramref name="time"/>, or now if that time has passed.</summary>
    public void At(long time, LoopEvent loopEvent)
    {
        VerifyThread();
        _scheduled.Enqueue(loopEvent, new DueTime(Math.Max(time, Now), _sequence++));
    }

    /// <summary>Changes the times of queued events, and drops those whose process is dead.</summary>
    public void Reschedule(Func<LoopEvent, DueTime, long> newTime)
    {
        var kept = new PriorityQueue<LoopEvent, DueTime>(_scheduled.Count);
        foreach (var (loopEvent, due) in _scheduled.UnorderedItems)
        {
            if (loopEvent.Owner is not { State: NodeState.Down })
                kept.Enqueue(loopEvent, due with { Time = Math.Max(newTime(loopEvent, due), Now) });
        }

        _scheduled = kept;
    }

    /// <summary>
    /// Executes one step if one is due by <paramref name="limit"/>. Otherwise advances time to the limit and returns false.
    /// </summary>
    public bool Step(long limit)
    {
        if (_wrongThreadError is not null)
            throw _wrongThreadError;
        Trace.EndStep();
        if (_ready.TryDequeue(out var turn, out _))
        {
            if (CanRunOrPark(turn.Owner, turn))
            {
                CountStep();
                turn.Work.Run();
            }

            return true;
        }

        if (!_scheduled.TryPeek(out var loopEvent, out var due) || due.Time > limit)
        {
            MoveTo(limit);
            return false;
        }

        _scheduled.Dequeue();
        MoveTo(due.Time);
        if (loopEvent.Owner is null || CanRunOrPark(loopEvent.Owner, loopEvent))
        {
            CountStep();
            Record(loopEvent.Kind, loopEvent.Owner, loopEvent.Detail, loopEvent.Name);
            loopEvent.Execute();
        }

        return true;
    }

    public void Record(TraceKind kind, Incarnation? owner, ulong detail, string what, Type? message = null) =>
        Record(kind, owner?.Node, detail, what, message);

    public void Record(TraceKind kind, SimulatedNode? node, ulong detail, string what, Type? message = null) =>
        Trace.Add(new TraceEvent(Now, kind, node?.Index ?? 0, node?.Name ?? "world", detail, what, message));

    /// <summary>Counts a fault that has taken effect, as opposed to one that was only injected.</summary>
    public void CountFault(string fault) => Faults[fault] = Faults.GetValueOrDefault(fault) + 1;

    /// <summary>
    /// Throws if called from another thread, because work on the thread pool makes a run depend on more than its seed. The caller may
    /// swallow the exception, so the loop's next step throws it too.
    /// </summary>
    public void VerifyThread()
    {
        if (Environment.CurrentManagedThreadId == _thread)
            return;
        var stack = new StackTrace(fNeedFileInfo: true);
        _wrongThreadError = new SimulationException(string.Create(
            CultureInfo.InvariantCulture,
            $"seed {seed}, step {Steps}: the simulated world was accessed from a thread other than the one that created "
            + $"it. {ForeignAccess.Explain(stack)} The access came from:\n{stack}"));
        throw _wrongThreadError;
    }

    /// <summary>
    /// True if the process is running. Work for a paused process is parked until it resumes, and work for a dead one is dropped.
    /// </summary>
    private static bool CanRunOrPark(Incarnation owner, object what)
    {
        if (owner.State == NodeState.Paused)
            owner.Parked.Add(what);
        return owner.State == NodeState.Running;
    }

    private void CountStep()
    {
        Steps++;
        if (++_stepsThisInstant > MaxStepsPerInstant)
            throw new SimulationException(
                $"More than {MaxStepsPerInstant} steps ran without virtual time advancing, which indicates a livelock.");
    }

    private void MoveTo(long time)
    {
        if (time > Now)
            (Now, _stepsThisInstant) = (time, 0);
    }
}

/// <summary>A turn of an actor: one run of its mailbox.</summary>
internal readonly record struct Turn(Incarnation Owner, IRunnable Work, ulong Priority);

/// <summary>The priority of a ready turn. The sequence number only breaks ties.</summary>
internal readonly record struct SchedulingPriority(ulong Drawn, long Sequence) : IComparable<SchedulingPriority>
{
    public int CompareTo(SchedulingPriority other) =>
        Drawn != other.Drawn ? Drawn.CompareTo(other.Drawn) : Sequence.CompareTo(other.Sequence);
}

/// <summary>The due time of an event. The sequence number keeps events with equal times in scheduling order.</summary>
internal readonly record struct DueTime(long Time, long Sequence) : IComparable<DueTime>
{
    public int CompareTo(DueTime other) => Time != other.Time ? Time.CompareTo(other.Time) : Sequence.CompareTo(other.Sequence);
}
