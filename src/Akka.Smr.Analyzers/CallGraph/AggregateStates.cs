using Akka.Smr.Analyzers.Detectors;
using Microsoft.CodeAnalysis;

namespace Akka.Smr.Analyzers.CallGraph;

/// <summary>Finds the state types of aggregates.</summary>
internal static class AggregateStates
{
    /// <summary>Returns the state type of an aggregate class, and null for any other type.</summary>
    public static ITypeSymbol? StateOf(INamedTypeSymbol? type) =>
        type is null ? null : type.Is("Akka.Smr.Aggregates.Aggregate`1") ? type.TypeArguments[0] : StateOf(type.BaseType);
}
