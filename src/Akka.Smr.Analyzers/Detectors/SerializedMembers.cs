using Microsoft.CodeAnalysis;

namespace Akka.Smr.Analyzers.Detectors;

/// <summary>Determines which types the JSON of a value contains, as far as its static type shows.</summary>
internal static class SerializedMembers
{
    /// <summary>Bounds the search, because a generic type can contain ever larger instantiations of itself.</summary>
    private const int MaxTypes = 200;

    /// <summary>Returns the type itself and, recursively, the types of its parts.</summary>
    public static IEnumerable<ITypeSymbol> TypesIn(ITypeSymbol whole, Func<ITypeSymbol, IEnumerable<ITypeSymbol>>? partsOf = null)
    {
        var seen = new HashSet<ITypeSymbol>(SymbolEqualityComparer.Default) { whole };
        for (var pending = new Queue<ITypeSymbol>([whole]); pending.Count > 0;)
        {
            var type = pending.Dequeue();
            yield return type;
            foreach (var part in (partsOf ?? PartsOf)(type))
            {
                if (seen.Count < MaxTypes && seen.Add(part))
                    pending.Enqueue(part);
            }
        }
    }

    /// <summary>Returns the types of the members or elements that are serialized with a type.</summary>
    public static IEnumerable<ITypeSymbol> PartsOf(ITypeSymbol type) => type switch
    {
        IArrayTypeSymbol array => [array.ElementType],
        not INamedTypeSymbol or { TypeKind: TypeKind.Delegate or TypeKind.Enum } => [],

        // An actor ref is serialized as its path.
        _ when type.IsIn("Akka.Actor") => [],
        INamedTypeSymbol named when named.IsIn("System") => named.TypeArguments,
        { IsUnion: true } => type.UnionCaseTypes,
        _ => type.GetMembers().Select(TypeOf).OfType<ITypeSymbol>().Concat(type.BaseType is { } inherited ? PartsOf(inherited) : []),
    };

    /// <summary>Returns the type of a member that is serialized, and otherwise null.</summary>
    public static ITypeSymbol? TypeOf(ISymbol member) => member switch
    {
        { IsStatic: true } or { DeclaredAccessibility: not Accessibility.Public } => null,
        _ when member.GetAttributes().Any(attribute => attribute.AttributeClass.Is("Newtonsoft.Json.JsonIgnoreAttribute")) => null,
        IFieldSymbol field => field.Type,
        IPropertySymbol { IsIndexer: false } property when IsSerialized(property) => property.Type,
        _ => null,
    };

    /// <summary>A computed property cannot be deserialized, so it is not serialized.</summary>
    private static bool IsSerialized(IPropertySymbol property) =>
        property.SetMethod is not null
        || property.ContainingType.GetMembers().Any(
            member => member is IFieldSymbol field && SymbolEqualityComparer.Default.Equals(field.AssociatedSymbol, property))
        || property.ContainingType.InstanceConstructors.SelectMany(constructor => constructor.Parameters).Any(
            part => part.Name.Equals(property.Name, StringComparison.OrdinalIgnoreCase));
}
