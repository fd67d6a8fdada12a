using Akka.Smr.Analyzers.Rules;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.Detectors;

/// <summary>Extension methods on symbols and operations for the detectors.</summary>
internal static class Types
{
    /// <summary>Returns true if a type has this full metadata name.</summary>
    public static bool Is(this ITypeSymbol? type, string fullName) =>
        type is INamedTypeSymbol named && fullName.EndsWith(named.MetadataName, StringComparison.Ordinal)
            && ApiTable.FullNameOf(named.OriginalDefinition) == fullName;

    /// <summary>Returns true if a type is in this namespace or in a nested one.</summary>
    public static bool IsIn(this ITypeSymbol? type, string space) =>
        type?.ContainingNamespace?.ToDisplayString() is { } own && own.StartsWith(space, StringComparison.Ordinal)
            && (own.Length == space.Length || own[space.Length] == '.');

    /// <summary>Returns a type and its base classes, without <see cref="object"/>.</summary>
    public static IEnumerable<INamedTypeSymbol> WithBaseTypes(this INamedTypeSymbol type)
    {
        for (var level = type; level is { SpecialType: not SpecialType.System_Object }; level = level.BaseType)
            yield return level;
    }

    /// <summary>Returns the underlying type of a nullable value type, and otherwise the type itself.</summary>
    public static ITypeSymbol? WithoutNullable(this ITypeSymbol? type) =>
        type is INamedTypeSymbol { OriginalDefinition.SpecialType: SpecialType.System_Nullable_T } nullable
            ? nullable.TypeArguments[0]
            : type;

    /// <summary>Strips implicit and explicit conversions from an operation.</summary>
    public static IOperation WithoutConversions(this IOperation operation)
    {
        while (operation is IConversionOperation conversion)
            operation = conversion.Operand;
        return operation;
    }

    /// <summary>Returns true if a method has a parameter of this type.</summary>
    public static bool HasParameter(this IMethodSymbol method, string fullName) =>
        method.Parameters.Any(parameter => parameter.Type.Is(fullName));

    /// <summary>Returns true if the symbol is declared in source code.</summary>
    public static bool IsInSource(this ISymbol symbol) => symbol.DeclaringSyntaxReferences.Length > 0;

    /// <summary>Formats a member as it appears in a call, for example <c>Guid.NewGuid()</c>.</summary>
    public static string DisplayName(this ISymbol member) => member switch
    {
        IMethodSymbol { MethodKind: MethodKind.Constructor } constructor => $"new {constructor.ContainingType.Name}()",
        IMethodSymbol { MethodKind: MethodKind.PropertyGet or MethodKind.PropertySet, AssociatedSymbol: { } property } =>
            property.DisplayName(),
        IMethodSymbol { MethodKind: MethodKind.LocalFunction } local => local.Name + "()",
        IMethodSymbol { IsExtensionMethod: true, ReducedFrom: null } extension => $"{extension.Parameters[0].Type.Name}.{extension.Name}()",
        IMethodSymbol method => $"{method.ContainingType?.Name}.{method.Name}()",
        _ => $"{member.ContainingType?.Name}.{member.Name}",
    };
}
