using Microsoft.CodeAnalysis;

namespace Akka.Smr.Analyzers.Detectors;

/// <summary>
/// Identifies the calls whose serialized arguments enter the digest: events, aggregate replies, timers and effects. The arguments of
/// <c>Effects.Tell</c> do not.
/// </summary>
internal static class DigestSinks
{
    /// <summary>Returns true if the arguments of this method enter the digest, in the order of the calls.</summary>
    public static bool Contains(IMethodSymbol method) => (method.ContainingType?.Name, method.Name) is
        ("Aggregate", "Persist" or "Reply") or ("Decision", "Reply") or ("StateMachineBase",
            "Publish") or ("ReplicatedEffects" or "AggregateEffects", "Run" or "RunInOrder" or "Execute")
        or ("ReplicatedTimers" or "AggregateTimers", "StartSingleTimer" or "StartPeriodicTimer" or "Cancel")
        && method.ContainingType.IsIn("Akka.Smr");
}
