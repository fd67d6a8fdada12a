using System.Globalization;
using Akka.Dispatch;

namespace Akka.Smr.TestKit.Loop;

/// <summary>
/// The one loop of a world. Actors that have messages are ready, each with a lot that the seed has drawn for this turn of it, and the
/// lowest lot is next; what is to happen later waits in a queue ordered by time. Time moves on only when nobody is ready. Who is next
/// hangs on who is ready and on nothing else: Akka.NET walks through dictionaries whose order differs from process to process.
/// </summary>
internal sealed class EventLoop(ulong seed, bool keepsText)
{
    private readonly int _thread = Environment.CurrentManagedThreadId;
    private readonly PriorityQueue<Turn, SchedulingPriority> _ready = new();
    private PriorityQueue<LoopEvent, Moment> _later = new();
    private long _sequence;
    private long _stepsThisInstant;
    private volatile SimulationException? _strayed;

    public ulong Seed => seed;

    public SimulationTrace Trace { get; } = new(keepsText);

    /// <summary>What has befallen the nodes, and how often.</summary>
    public SortedDictionary<string, long> Faults { get; } = new(StringComparer.Ordinal);

    /// <summary>Ticks since the world began.</summary>
    public long Now { get; private set; }

    public long Steps { get; private set; }

    /// <summary>More steps than this at one instant are taken for actors that keep each other busy for ever.</summary>
    public long MaxStepsPerInstant { get; set; } = 5_000_000;

    /// <summary>Lets an actor, or whatever else a dispatcher runs, have its turn at this instant.</summary>
    public void Ready(Turn turn)
    {
        VerifyThread();
        _ready.Enqueue(turn, new SchedulingPriority(turn.Lot, _sequence++));
    }

    /// <summary>Lets <paramref name="happening"/> happen at <paramref name="time"/>, or now if that has passed.</summary>
    public void At(long time, LoopEvent happening)
    {
        VerifyThread();
        _later.Enqueue(happening, new Moment(Math.Max(time, Now), _sequence++));
    }

    /// <summary>Moves events in the queue, and drops those whose process is dead.</summary>
    public void Reschedule(Func<LoopEvent, Moment, long> newTime)
    {
        var kept = new PriorityQueue<LoopEvent, Moment>(_later.Count);
        foreach (var (happening, moment) in _later.UnorderedItems)
        {
            if (happening.Owner is not { State: NodeState.Down })
                kept.Enqueue(happening, moment with { Time = Math.Max(newTime(happening, moment), Now) });
        }

        _later = kept;
    }

    /// <summary>Takes one step, if there is one to take up to <paramref name="limit"/>; else time stands at the limit.</summary>
    public bool Step(long limit)
    {
        if (_strayed is not null)
            throw _strayed;
        Trace.EndStep();
        if (_ready.TryDequeue(out var turn, out _))
        {
            if (IsAwake(turn.Owner, turn))
            {
                Count();
                turn.Work.Run();
            }

            return true;
        }

        if (!_later.TryPeek(out var happening, out var moment) || moment.Time > limit)
        {
            MoveTo(limit);
            return false;
        }

        _later.Dequeue();
        MoveTo(moment.Time);
        if (happening.Owner is null || IsAwake(happening.Owner, happening))
        {
            Count();
            Record(happening.Kind, happening.Owner, happening.Detail, happening.Name);
            happening.Execute();
        }

        return true;
    }

    public void Record(TraceKind kind, Incarnation? owner, ulong detail, string what, Type? message = null) =>
        Record(kind, owner?.Node, detail, what, message);

    public void Record(TraceKind kind, SimulatedNode? node, ulong detail, string what, Type? message = null) =>
        Trace.Add(new TraceEvent(Now, kind, node?.Index ?? 0, node?.Name ?? "world", detail, what, message));

    /// <summary>A fault has met something: it was not only dealt.</summary>
    public void Befell(string fault) => Faults[fault] = Faults.GetValueOrDefault(fault) + 1;

    /// <summary>
    /// What strays to the thread pool makes a run depend on more than its seed. Whoever strayed there may swallow the exception, so the
    /// loop's next step throws it too.
    /// </summary>
    public void VerifyThread()
    {
        if (Environment.CurrentManagedThreadId == _thread)
            return;
        _strayed = new SimulationException(string.Create(
            CultureInfo.InvariantCulture,
            $"seed {seed}, step {Steps}: the world was touched from another thread than the one that made it:\n{Environment.StackTrace}"));
        throw _strayed;
    }

    /// <summary>A paused process does what comes for it when it goes on; a dead one never.</summary>
    private static bool IsAwake(Incarnation owner, object what)
    {
        if (owner.State == NodeState.Paused)
            owner.Parked.Add(what);
        return owner.State == NodeState.Running;
    }

    private void Count()
    {
        Steps++;
        if (++_stepsThisInstant > MaxStepsPerInstant)
            throw new SimulationException($"{MaxStepsPerInstant} steps without time moving on: something keeps itself busy for ever.");
    }

    private void MoveTo(long time)
    {
        if (time > Now)
            (Now, _stepsThisInstant) = (time, 0);
    }
}

/// <summary>A turn of an actor: the messages that its dispatcher lets it take at once.</summary>
internal readonly record struct Turn(Incarnation Owner, IRunnable Work, ulong Lot);

/// <summary>The lots of those who are ready; the sequence only tells equal ones apart.</summary>
internal readonly record struct SchedulingPriority(ulong Drawn, long Sequence) : IComparable<SchedulingPriority>
{
    public int CompareTo(SchedulingPriority other) => Drawn != other.Drawn ? Drawn.CompareTo(other.Drawn) : Sequence.CompareTo(other.Sequence);
}

/// <summary>When something is due; the sequence keeps equal times in the order in which they were set.</summary>
internal readonly record struct Moment(long Time, long Sequence) : IComparable<Moment>
{
    public int CompareTo(Moment other) => Time != other.Time ? Time.CompareTo(other.Time) : Sequence.CompareTo(other.Sequence);
}
