using Akka.Smr.Analyzers.Rules;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.Detectors;

/// <summary>Detects calls to <c>GetHashCode</c>, except on types whose hash code depends only on their bits.</summary>
internal static class HashCodeDetector
{
    private static readonly string[] StableTypes =
        ["System.Guid", "System.TimeSpan", "System.DateTimeOffset", "System.DateOnly", "System.TimeOnly"];

    public static Finding? Of(IOperation operation) =>
        operation is IInvocationOperation { TargetMethod: { Name: "GetHashCode", Parameters.Length: 0, IsStatic: false }, Instance: { } instance } && !HasStableHashCode(instance.Type)
            ? new Finding(Catalogue.HashCode, operation)
            : null;

    private static bool HasStableHashCode(ITypeSymbol? type) => type.WithoutNullable() switch
    {
        null or { TypeKind: TypeKind.Enum or TypeKind.Error } => true,
        { SpecialType: >= SpecialType.System_Boolean and <= SpecialType.System_Double or SpecialType.System_DateTime } => true,
        var other => StableTypes.Any(other.Is),
    };
}
