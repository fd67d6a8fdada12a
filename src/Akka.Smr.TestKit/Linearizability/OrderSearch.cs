namespace Akka.Smr.TestKit.Linearizability;

/// <summary>
/// Wing and Gong's search with Lowe's memoization. Looks for an order of the calls that is consistent with real time and explains every
/// reply. Calls with an unknown outcome never return, so they may be placed anywhere after their invocation or omitted. They are tried when
/// no answered call fits, latest first, because a call that took effect usually did so soon. The memo holds the set of linearized calls and
/// the resulting state. The set is represented by a 128-bit hash that each call toggles.
/// </summary>
/// <typeparam name="TState">The state that the calls operate on: an immutable value with value equality, such as a record.</typeparam>
internal sealed class OrderSearch<TState>
    where TState : notnull
{
    private readonly Event _head;
    private readonly Event _unknown;
    private readonly HashSet<(ulong First, ulong Second, TState State)> _tried = [];
    private readonly Stack<(Event Call, TState State, long Limit, int Run)> _taken = new();
    private readonly int _maxUnknownRun;
    private int _unanswered;

    // The number of consecutive calls with an unknown outcome at the end of the current order.
    private int _run;

    public OrderSearch(IEnumerable<Call<TState>> history, int maxUnknownRun)
    {
        _maxUnknownRun = maxUnknownRun;
        var (events, unknown) = (new List<Event>(), new List<Event>());
        foreach (var call in history)
        {
            // A read with an unknown outcome constrains nothing, and a refused call never took effect.
            if (call.Outcome == Outcome.Refused || call.InvokedAt == 0 || (call.Outcome == Outcome.Unknown && call.IsRead))
                continue;
            var invoked = new Event(call, call.InvokedAt);
            (call.Outcome == Outcome.Done ? events : unknown).Add(invoked);
            if (call.Outcome != Outcome.Done)
                continue;
            invoked.Return = new Event(call, call.ReturnedAt);
            events.Add(invoked.Return);
            _unanswered++;
        }

        events.Sort(static (left, right) => left.At.CompareTo(right.At));
        unknown.Sort(static (left, right) => right.At.CompareTo(left.At));
        _head = Link(events);
        _unknown = Link(unknown);
    }

    public Verdict Search(TState state, long budget)
    {
        var set = (First: 0UL, Second: 0UL);
        var current = _head.Next;

        // The earliest remaining reply. Only a call invoked before it can come next.
        var limit = long.MaxValue;
        while (_unanswered > 0)
        {
            if (budget-- == 0)
                return Verdict.OutOfBudget;

            if (current is { IsInvocation: true })
            {
                var with = Toggle(set, current.Call);
                if (current.At < limit && current.Call.Allows(state, out var next) && !CanSkip(current, state, next)
                    && _tried.Add((with.First, with.Second, next)))
                {
                    _taken.Push((current, state, limit, _run));
                    _run = current.Return is null ? _run + 1 : 0;
                    (state, set) = (next, with);
                    Lift(current);
                    (current, limit) = (_head.Next, long.MaxValue);
                    continue;
                }

                current = current.Next;
                continue;
            }

            if (current is not null)
            {
                limit = current.At;
                current = _unknown.Next;
                continue;
            }

            // A reply precedes every remaining call that could run, so the last choice was wrong. Backtrack.
            if (!_taken.TryPop(out var last))
                return Verdict.Violated;
            (state, limit, _run) = (last.State, last.Limit, last.Run);
            set = Toggle(set, last.Call.Call);
            Unlift(last.Call);
            current = last.Call.Next;
        }

        return Verdict.Linearizable;
    }

    /// <summary>
    /// True for a choice that need not be tried: a call with an unknown outcome that changes nothing, or whose effect is overwritten before
    /// it is observed. Also true if the run of such calls would exceed this search's limit.
    /// </summary>
    private bool CanSkip(Event invoked, TState state, TState next) =>
        (invoked.Return is null && (_run == _maxUnknownRun || EqualityComparer<TState>.Default.Equals(next, state)))
            || (invoked.Call.IsBlind && _run > 0);

    private static Event Link(List<Event> events)
    {
        var head = new Event(null!, 0);
        var last = head;
        foreach (var one in events)
        {
            last.Next = one;
            one.Previous = last;
            last = one;
        }

        return head;
    }

    private static (ulong First, ulong Second) Toggle((ulong First, ulong Second) set, Call<TState> call)
    {
        var first = Mix((ulong)call.Id + 1);
        return (set.First ^ first, set.Second ^ Mix(first + (ulong)call.Id));
    }

    /// <summary>Spreads every bit of a number over all bits of the result.</summary>
    private static ulong Mix(ulong value)
    {
        value = (value ^ (value >> 30)) * 0xBF58476D1CE4E5B9;
        value = (value ^ (value >> 27)) * 0x94D049BB133111EB;
        return value ^ (value >> 31);
    }

    private void Lift(Event invoked)
    {
        invoked.Unlink();
        if (invoked.Return is null)
            return;
        invoked.Return.Unlink();
        _unanswered--;
    }

    private void Unlift(Event invoked)
    {
        if (invoked.Return is not null)
        {
            invoked.Return.Relink();
            _unanswered++;
        }

        invoked.Relink();
    }

    private sealed class Event(Call<TState> call, long at)
    {
        public Call<TState> Call { get; } = call;

        public long At { get; } = at;

        /// <summary>The event of the reply. Set only on an invocation.</summary>
        public Event? Return { get; set; }

        public bool IsInvocation => At == Call.InvokedAt;

        public Event? Previous { get; set; }

        public Event? Next { get; set; }

        public void Unlink()
        {
            Previous!.Next = Next;
            if (Next is not null)
                Next.Previous = Previous;
        }

        public void Relink()
        {
            Previous!.Next = this;
            if (Next is not null)
                Next.Previous = this;
        }
    }
}
