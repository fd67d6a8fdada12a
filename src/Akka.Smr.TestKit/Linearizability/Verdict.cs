namespace Akka.Smr.TestKit.Linearizability;

/// <summary>The result of a linearizability check.</summary>
public enum Verdict : byte
{
    /// <summary>There is an order that explains every reply.</summary>
    Linearizable,

    /// <summary>No order explains every reply.</summary>
    Violated,

    /// <summary>The search ran out of steps. This proves nothing and counts as a failure.</summary>
    OutOfBudget,
}
