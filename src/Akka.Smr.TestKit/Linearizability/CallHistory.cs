namespace Akka.Smr.TestKit.Linearizability;

/// <summary>
/// Records the calls that clients make to a state machine and their replies, and checks whether the history is linearizable: whether a
/// single sequential machine could have given the same replies. Clients must record events in the order in which they happen, as they
/// naturally do in a simulated world.
/// </summary>
/// <typeparam name="TState">The model's state: an immutable value with value equality, such as a record.</typeparam>
/// <typeparam name="TInput">The type of the requests.</typeparam>
/// <typeparam name="TOutput">The type of the replies, with value equality.</typeparam>
/// <param name="initial">The state before the first call.</param>
/// <param name="model">The simplest specification of the state machine: maps a state and an input to the next state and the reply.</param>
public sealed class CallHistory<TState, TInput, TOutput>(TState initial, Func<TState, TInput, (TState Next, TOutput Output)> model)
    where TState : notnull
{
    private readonly List<Recorded> _calls = [];
    private long _events;
    private bool _hasContradiction;

    /// <summary>The number of calls that were answered.</summary>
    public int Done => _calls.Count(static call => call.Outcome == Outcome.Done);

    /// <summary>
    /// Records the invocation of a call. Until a result is recorded, the outcome is unknown: the call may have taken effect since, or may
    /// still do so.
    /// </summary>
    /// <returns>The call, to pass to <see cref="Returned"/> or <see cref="Refused"/>.</returns>
    public Call<TState> Invoked(TInput input)
    {
        var call = new Recorded(model, input) { Id = _calls.Count + 1, InvokedAt = ++_events };
        _calls.Add(call);
        return call;
    }

    /// <summary>Records the reply to a call. A repetition changes nothing, and a second, different outcome is a violation.</summary>
    /// <exception cref="ArgumentException">The call does not belong to this history.</exception>
    public void Returned(Call<TState> call, TOutput output)
    {
        var own = Own(call);
        _hasContradiction |= own.Outcome == Outcome.Refused
            || (own.Outcome == Outcome.Done && !EqualityComparer<TOutput>.Default.Equals(own.Output, output));
        if (own.Outcome == Outcome.Unknown)
            (own.Output, own.ReturnedAt, own.Outcome) = (output, ++_events, Outcome.Done);
    }

    /// <summary>Records that a call was refused: it definitely has not taken effect and never will.</summary>
    /// <exception cref="ArgumentException">The call does not belong to this history.</exception>
    public void Refused(Call<TState> call)
    {
        _hasContradiction |= Own(call).Outcome == Outcome.Done;
        call.Outcome = Outcome.Refused;
    }

    /// <summary>Checks whether the calls recorded so far are linearizable.</summary>
    /// <param name="budget">The maximum number of steps in each pass of the search for an order.</param>
    public Verdict Check(long budget = 20_000_000) =>
        _hasContradiction ? Verdict.Violated : LinearizabilityChecker.Check(_calls, initial, budget);

    private Recorded Own(Call<TState> call) => call is Recorded own && _calls.ElementAtOrDefault((int)own.Id - 1) == own
        ? own
        : throw new ArgumentException("The call does not belong to this history.", nameof(call));

    private sealed class Recorded(Func<TState, TInput, (TState Next, TOutput Output)> model, TInput input) : Call<TState>
    {
        public TOutput? Output { get; set; }

        public override bool Allows(TState state, out TState next)
        {
            (next, var output) = model(state, input);
            return Outcome != Outcome.Done || EqualityComparer<TOutput>.Default.Equals(output, Output);
        }

        public override string ToString() =>
            $"[{InvokedAt}-{(Outcome == Outcome.Done ? ReturnedAt : "?")}] {input} -> "
            + $"{(Outcome == Outcome.Done ? Output?.ToString() : Outcome.ToString())}";
    }
}
