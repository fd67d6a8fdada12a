using Akka.Smr.Analyzers.Detectors;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.CallGraph;

/// <summary>
/// Knows the sets and dictionaries in the states of a project's aggregates, by their types. These lose their comparers whenever an aggregate rests, which
/// it does at other times on each replica.
/// </summary>
internal sealed class AggregateStates(IEnumerable<INamedTypeSymbol> types)
{
    private readonly HashSet<ITypeSymbol> _collections = new(
        types.Select(StateOf).OfType<ITypeSymbol>().SelectMany(SerializedMembers.TypesIn).Where(part => part.IsIn("System.Collections") && !Unordered.IsList(part)),
        SymbolEqualityComparer.Default);

    /// <summary>Whether it makes such a collection, or is the comparer that one is given.</summary>
    public bool Hold(IOperation value)
    {
        while (value.Parent is IConversionOperation && value.Type.Is("System.StringComparer"))
            value = value.Parent;
        var made = value.Parent is IArgumentOperation { Parent: { } call, Parameter.Type.Name: "IComparer" or "IEqualityComparer" } ? call : value;
        return made.Type is { } type && (_collections.Contains(type) || type.AllInterfaces.Any(_collections.Contains));
    }

    private static ITypeSymbol? StateOf(INamedTypeSymbol? type) =>
        type is null ? null : type.Is("Akka.Smr.Aggregates.Aggregate`1") ? type.TypeArguments[0] : StateOf(type.BaseType);
}
