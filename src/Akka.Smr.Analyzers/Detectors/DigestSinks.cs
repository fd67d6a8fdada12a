using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.Detectors;

/// <summary>
/// Knows the calls whose arguments go into the digest as bytes: events, replies of aggregates, timers and calls. What <c>Effects.Tell</c> is given
/// does not.
/// </summary>
internal static class DigestSinks
{
    /// <summary>Whether the digest has what this method is given, in the order of the calls.</summary>
    public static bool By(IMethodSymbol method) => (method.ContainingType?.Name, method.Name) is
        ("Aggregate", "Persist" or "Reply") or ("Decision", "Reply") or ("StateMachineBase", "Publish") or ("ReplicatedEffects" or "AggregateEffects", "Run")
        or ("ReplicatedTimers" or "AggregateTimers", "StartSingleTimer" or "StartPeriodicTimer" or "Cancel")
        && method.ContainingType.IsIn("Akka.Smr");

    /// <summary>Whether a lambda or a method's name makes an aggregate's reply, as in <c>Persist(e).Reply(s => s.Total)</c>.</summary>
    public static bool IsReply(IOperation function) =>
        function.Parent is IDelegateCreationOperation { Parent: IArgumentOperation { Parent: IInvocationOperation call } } && By(call.TargetMethod);
}
