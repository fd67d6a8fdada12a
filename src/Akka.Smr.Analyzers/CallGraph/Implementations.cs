using Akka.Smr.Analyzers.Detectors;
using Microsoft.CodeAnalysis;

namespace Akka.Smr.Analyzers.CallGraph;

/// <summary>Finds the types of a project, and resolves calls through interfaces and abstract classes.</summary>
internal sealed class Implementations(Code code)
{
    private readonly Dictionary<ISymbol, ISymbol?> _known = new(SymbolEqualityComparer.Default);
    private List<INamedTypeSymbol>? _types;
    private ILookup<ISymbol, INamedTypeSymbol>? _derivedTypes;

    /// <summary>All classes, records and structs of the project.</summary>
    public IReadOnlyList<INamedTypeSymbol> Types => _types ??= [.. TypesIn(code.Compilation.Assembly.GlobalNamespace)];

    /// <summary>
    /// The same types, indexed by each of their interfaces and base classes in the project, so that resolving a call need not scan all
    /// types.
    /// </summary>
    private ILookup<ISymbol, INamedTypeSymbol> DerivedTypes => _derivedTypes ??= Types
        .SelectMany(type => AncestorsOf(type).Select(ancestor => (Ancestor: ancestor, Type: type)))
        .ToLookup(pair => pair.Ancestor, pair => pair.Type, SymbolEqualityComparer.Default);

    /// <summary>
    /// Returns the method that a call runs: the method itself if it has a body, the only implementation of an abstract method, or null.
    /// </summary>
    public ISymbol? Of(IMethodSymbol method)
    {
        method = method.OriginalDefinition;
        if (!method.IsAbstract || method.DeclaringSyntaxReferences.IsEmpty)
            return method;
        if (!_known.TryGetValue(method, out var found))
            _known.Add(method, found = Find(method));
        return found;
    }

    /// <summary>Returns the project's types that derive from or implement a type of the project, and the cases of a union.</summary>
    public IEnumerable<ITypeSymbol> AlternativesOf(INamedTypeSymbol type) =>
        DerivedTypes[type.OriginalDefinition].Concat<ITypeSymbol>(type.UnionCaseTypes);

    private static IEnumerable<ISymbol> AncestorsOf(INamedTypeSymbol type)
    {
        var ancestors = type.AllInterfaces.ToList();
        for (var container = type.BaseType; container is not null; container = container.BaseType)
            ancestors.Add(container);
        return ancestors.Where(ancestor => ancestor.IsInSource()).Select(ancestor => ancestor.OriginalDefinition);
    }

    private static IMethodSymbol? In(INamedTypeSymbol type, IMethodSymbol method)
    {
        if (method.ContainingType.TypeKind != TypeKind.Interface)
            return type.GetMembers(method.Name).OfType<IMethodSymbol>().FirstOrDefault(
                own => SymbolEqualityComparer.Default.Equals(own.OverriddenMethod?.OriginalDefinition, method));

        // For a generic interface, the type implements a constructed version.
        var declared = type.AllInterfaces.FirstOrDefault(
            one => SymbolEqualityComparer.Default.Equals(one.OriginalDefinition, method.ContainingType))
            ?.GetMembers(method.Name).FirstOrDefault(member => SymbolEqualityComparer.Default.Equals(member.OriginalDefinition, method));
        return declared is null ? null : type.FindImplementationForInterfaceMember(declared) as IMethodSymbol;
    }

    private IMethodSymbol? Find(IMethodSymbol method)
    {
        IMethodSymbol? only = null;
        foreach (var type in DerivedTypes[method.ContainingType])
        {
            if (In(type, method) is not { IsAbstract: false } found || SymbolEqualityComparer.Default.Equals(found, only))
                continue;
            if (only is not null)
                return null;
            only = found;
        }

        return only?.OriginalDefinition;
    }

    private IEnumerable<INamedTypeSymbol> TypesIn(INamespaceOrTypeSymbol container)
    {
        foreach (var member in container.GetMembers())
        {
            code.Cancellation.ThrowIfCancellationRequested();
            if (member is INamedTypeSymbol { TypeKind: TypeKind.Class or TypeKind.Struct } type)
                yield return type;
            if (member is INamespaceOrTypeSymbol inner)
            {
                foreach (var nested in TypesIn(inner))
                    yield return nested;
            }
        }
    }
}
