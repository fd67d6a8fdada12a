using Microsoft.CodeAnalysis;

namespace Akka.Smr.Analyzers.Detectors;

/// <summary>Knows what goes into the JSON of a value, as far as its type says.</summary>
internal static class SerializedMembers
{
    /// <summary>A generic type may hold ever larger ones of its kind.</summary>
    private const int MostTypes = 200;

    /// <summary>The type itself, those of its parts, and those of theirs.</summary>
    public static IEnumerable<ITypeSymbol> TypesIn(ITypeSymbol whole)
    {
        var seen = new HashSet<ITypeSymbol>(SymbolEqualityComparer.Default) { whole };
        for (var rest = new Queue<ITypeSymbol>([whole]); rest.Count > 0;)
        {
            var type = rest.Dequeue();
            yield return type;
            foreach (var part in PartsOf(type))
            {
                if (seen.Count < MostTypes && seen.Add(part))
                    rest.Enqueue(part);
            }
        }
    }

    /// <summary>The types of what is written with it: of its members, or of its elements.</summary>
    public static IEnumerable<ITypeSymbol> PartsOf(ITypeSymbol type) => type switch
    {
        IArrayTypeSymbol array => [array.ElementType],
        not INamedTypeSymbol or { TypeKind: TypeKind.Delegate or TypeKind.Enum } => [],

        // A ref goes as its path.
        _ when type.IsIn("Akka.Actor") => [],
        INamedTypeSymbol named when named.IsIn("System") => named.TypeArguments,
        _ => type.GetMembers().Select(TypeOf).OfType<ITypeSymbol>().Concat(type.BaseType is { } inherited ? PartsOf(inherited) : []),
    };

    private static ITypeSymbol? TypeOf(ISymbol member) => member switch
    {
        { IsStatic: true } or { DeclaredAccessibility: not Accessibility.Public } => null,
        _ when member.GetAttributes().Any(attribute => attribute.AttributeClass.Is("Newtonsoft.Json.JsonIgnoreAttribute")) => null,
        IFieldSymbol field => field.Type,
        IPropertySymbol { IsIndexer: false } property when IsKept(property) => property.Type,
        _ => null,
    };

    /// <summary>What is only computed can't be read back, and is left out.</summary>
    private static bool IsKept(IPropertySymbol property) =>
        property.SetMethod is not null
        || property.ContainingType.GetMembers().Any(member => member is IFieldSymbol field && SymbolEqualityComparer.Default.Equals(field.AssociatedSymbol, property))
        || property.ContainingType.InstanceConstructors.SelectMany(made => made.Parameters).Any(part => part.Name.Equals(property.Name, StringComparison.OrdinalIgnoreCase));
}
