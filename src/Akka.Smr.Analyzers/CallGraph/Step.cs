using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.CallGraph;

/// <summary>A function that a state machine runs, together with the context in which it runs.</summary>
/// <param name="symbol">The function.</param>
/// <param name="kind">The kind of handler that reaches the function.</param>
/// <param name="path">The call path from the handler to the function.</param>
internal sealed class Step(ISymbol symbol, HandlerKinds kind, CallPath path)
{
    public ISymbol Symbol => symbol;

    public HandlerKinds Kind => kind;

    public CallPath Path => path;

    /// <summary>The function's code, if it is a lambda.</summary>
    public IAnonymousFunctionOperation? Lambda { get; init; }

    /// <summary>True if the function is the declared handler itself, so that its return value is the reply.</summary>
    public bool IsHandler { get; init; }

    /// <summary>True if the function returns the next state of an aggregate, which may contain any collection.</summary>
    public bool ReturnsState { get; init; }

    /// <summary>The purpose of the state that a declared handler receives.</summary>
    public StateAccess StateAccess { get; init; }

    /// <summary>True for a handler whose return value replicas compare: an actor's reply, or an aggregate's state.</summary>
    public bool ReturnsResult { get; init; }
}
