using Akka.Smr.Analyzers.Rules;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.Detectors;

/// <summary>What the judges ask of types and operations.</summary>
internal static class Types
{
    /// <summary>Whether a type has this full name in metadata.</summary>
    public static bool Is(this ITypeSymbol? type, string fullName) =>
        type is INamedTypeSymbol named && fullName.EndsWith(named.MetadataName, StringComparison.Ordinal) && ApiTable.FullNameOf(named.OriginalDefinition) == fullName;

    /// <summary>Whether a type belongs to this namespace, or to one below.</summary>
    public static bool IsIn(this ITypeSymbol? type, string space) =>
        type?.ContainingNamespace?.ToDisplayString() is { } own && own.StartsWith(space, StringComparison.Ordinal) && (own.Length == space.Length || own[space.Length] == '.');

    /// <summary>The type itself, or what a nullable one holds.</summary>
    public static ITypeSymbol? WithoutNullable(this ITypeSymbol? type) =>
        type is INamedTypeSymbol { OriginalDefinition.SpecialType: SpecialType.System_Nullable_T } nullable ? nullable.TypeArguments[0] : type;

    /// <summary>The operation under implicit and explicit conversions.</summary>
    public static IOperation WithoutConversions(this IOperation operation)
    {
        while (operation is IConversionOperation conversion)
            operation = conversion.Operand;
        return operation;
    }

    /// <summary>Whether a method takes a parameter of this type.</summary>
    public static bool Takes(this IMethodSymbol method, string fullName) => method.Parameters.Any(parameter => parameter.Type.Is(fullName));

    /// <summary>Whether there is source to look into.</summary>
    public static bool IsInSource(this ISymbol symbol) => symbol.DeclaringSyntaxReferences.Length > 0;

    /// <summary>A member as one would call it: <c>Guid.NewGuid()</c>.</summary>
    public static string Spell(this ISymbol member) => member switch
    {
        IMethodSymbol { MethodKind: MethodKind.Constructor } constructor => $"new {constructor.ContainingType.Name}()",
        IMethodSymbol { MethodKind: MethodKind.PropertyGet or MethodKind.PropertySet, AssociatedSymbol: { } property } => property.Spell(),
        IMethodSymbol { MethodKind: MethodKind.LocalFunction } local => local.Name + "()",
        IMethodSymbol { IsExtensionMethod: true, ReducedFrom: null } extension => $"{extension.Parameters[0].Type.Name}.{extension.Name}()",
        IMethodSymbol method => $"{method.ContainingType?.Name}.{method.Name}()",
        _ => $"{member.ContainingType?.Name}.{member.Name}",
    };
}
