using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.CallGraph;

/// <summary>A function that a state machine runs, and why.</summary>
/// <param name="symbol">The function.</param>
/// <param name="role">For what it is run.</param>
/// <param name="way">How the state machine comes to it.</param>
internal sealed class Step(ISymbol symbol, HandlerKinds role, CallPath way)
{
    public ISymbol Symbol => symbol;

    public HandlerKinds Role => role;

    public CallPath Way => way;

    /// <summary>Its code, if it is a lambda.</summary>
    public IAnonymousFunctionOperation? Lambda { get; init; }

    /// <summary>Whether it is what the state machine declares, so that what it returns is the answer.</summary>
    public bool IsHandler { get; init; }

    /// <summary>Whether what it returns is the next state of an aggregate, which may hold any collection.</summary>
    public bool ReturnsState { get; init; }
}
