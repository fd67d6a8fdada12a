namespace Akka.Smr.TestKit.Linearizability;

/// <summary>
/// One call as its client observed it. <see cref="CallHistory{TState, TInput, TOutput}"/> creates calls for any state machine. To check
/// millions of calls, derive a specialized class.
/// </summary>
/// <typeparam name="TState">The state that the call operates on.</typeparam>
public abstract class Call<TState>
{
    /// <summary>The call's id, unique within a history.</summary>
    public required long Id { get; init; }

    /// <summary>
    /// The position of the invocation in the total order of the history's events, starting at one. Zero if not yet invoked.
    /// </summary>
    public long InvokedAt { get; set; }

    /// <summary>The position of the reply in the same order.</summary>
    public long ReturnedAt { get; set; }

    /// <summary>The outcome of the call.</summary>
    public Outcome Outcome { get; set; }

    /// <summary>True if the call never changes the state. Such a call is ignored if its outcome is unknown.</summary>
    public virtual bool IsRead => false;

    /// <summary>True if neither the reply nor the resulting state depends on the previous state. This only speeds up the search.</summary>
    public virtual bool IsBlind => false;

    /// <summary>Returns true if the call can have executed on this state, given what its client observed.</summary>
    /// <param name="state">The state before the call.</param>
    /// <param name="next">The state after the call.</param>
    public abstract bool Allows(TState state, out TState next);
}
