using Akka.Smr.Analyzers.Detectors;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.CallGraph;

/// <summary>
/// Identifies, by type, the sets and dictionaries in the states of a project's aggregates. These collections lose their comparers whenever
/// an aggregate is passivated, which happens at different times on each replica.
/// </summary>
internal sealed class AggregateStates(IEnumerable<INamedTypeSymbol> types)
{
    private readonly HashSet<ITypeSymbol> _collections = new(
        types.Select(StateOf).OfType<ITypeSymbol>().SelectMany(SerializedMembers.TypesIn).Where(
            part => part.IsIn("System.Collections") && !Unordered.IsList(part)),
        SymbolEqualityComparer.Default);

    /// <summary>Returns true if the operation creates such a collection, or is the comparer passed to one.</summary>
    public bool IsStateCollection(IOperation value)
    {
        while (value.Parent is IConversionOperation && value.Type.Is("System.StringComparer"))
            value = value.Parent;
        var created = value.Parent is IArgumentOperation { Parent: { } call, Parameter.Type.Name: "IComparer" or "IEqualityComparer" }
            ? call
            : value;
        return created.Type is { } type && (_collections.Contains(type) || type.AllInterfaces.Any(_collections.Contains));
    }

    /// <summary>Returns the state type of an aggregate class, and null for any other type.</summary>
    public static ITypeSymbol? StateOf(INamedTypeSymbol? type) =>
        type is null ? null : type.Is("Akka.Smr.Aggregates.Aggregate`1") ? type.TypeArguments[0] : StateOf(type.BaseType);
}
