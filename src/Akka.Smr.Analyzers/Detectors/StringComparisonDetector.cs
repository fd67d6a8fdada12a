using Akka.Smr.Analyzers.Rules;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.Detectors;

/// <summary>Detects string comparisons and sorts without an explicit comparer, for which .NET uses the node's culture.</summary>
internal static class StringComparisonDetector
{
    private const string Comparison = "System.StringComparison";
    private const string Ordinal = "System.StringComparer.Ordinal";

    private static readonly string[] LinqSorts =
        ["OrderBy", "OrderByDescending", "ThenBy", "ThenByDescending", "Order", "OrderDescending", "Min", "Max", "MinBy", "MaxBy"];

    private static readonly string[] SortedTypes =
    [
        "System.Collections.Generic.SortedDictionary`2", "System.Collections.Generic.SortedSet`1",
        "System.Collections.Generic.SortedList`2",
        "System.Collections.Immutable.ImmutableSortedDictionary`2", "System.Collections.Immutable.ImmutableSortedSet`1",
    ];

    public static Finding? Of(IOperation operation) => operation switch
    {
        IInvocationOperation call => OfCall(call, call.TargetMethod),
        IObjectCreationOperation { Constructor: { } constructor } creation
            when IsSortedByString(creation.Type) && !TakesComparer(constructor) => Add(creation, Ordinal),
        ICollectionExpressionOperation list when IsSortedByString(list.Type) =>
            new Finding(Catalogue.Comparison, list, list.Elements.IsEmpty ? new Fix(FixKind.Replace, $"new({Ordinal})") : null),
        IFieldReferenceOperation { Field: { Name: "Empty", IsStatic: true } field } empty
            when IsSortedByString(field.ContainingType) && !IsGivenComparer(empty) =>
            new Finding(
                Catalogue.Comparison, empty, new Fix(
                    FixKind.Replace, $"{empty.Syntax}.{(field.ContainingType.Arity == 1 ? "WithComparer" : "WithComparers")}({Ordinal})")),
        _ => null,
    };

    private static Finding? OfCall(IInvocationOperation call, IMethodSymbol method)
    {
        var containingType = method.ContainingType;
        if (containingType.SpecialType == SpecialType.System_String)
            return OfStringMethod(call, method);
        if (TakesComparer(method))
            return null;
        var isSort = containingType.Is("System.Linq.Enumerable") && LinqSorts.Contains(method.Name)
            && ContainsString(method.TypeArguments.LastOrDefault());

        // Only these methods have no overload that takes both a selector and a comparer.
        if (isSort && method.Name is ("Min" or "Max") && method.TypeArguments.Length > 1)
            return new Finding(Catalogue.Comparison, call);
        isSort |= method.Name == "Sort"
            && (containingType.Is("System.Collections.Generic.List`1") || containingType.SpecialType == SpecialType.System_Array)
            && method.Parameters.All(parameter => parameter.Type.TypeKind != TypeKind.Delegate)
            && ContainsString(method.TypeArguments.FirstOrDefault() ?? containingType.TypeArguments.FirstOrDefault());
        isSort |= containingType.IsIn("System.Collections.Immutable") && containingType.IsStatic && IsSortedByString(method.ReturnType);
        return isSort ? Add(call, Ordinal) : null;
    }

    private static Finding? OfStringMethod(IInvocationOperation call, IMethodSymbol method)
    {
        var isFirstString = method.Parameters.FirstOrDefault()?.Type.SpecialType == SpecialType.System_String;
        if (!isFirstString || method.HasParameter(Comparison) || method.HasParameter("System.Globalization.CultureInfo"))
            return null;
        return method.Name switch
        {
            "StartsWith" or "EndsWith" or "IndexOf" or "LastIndexOf" => Add(call, Comparison + ".Ordinal"),
            "Compare" => method.Parameters.Length == 2 ? Add(call, Comparison + ".Ordinal") : new Finding(Catalogue.Comparison, call),
            "CompareTo" =>
                new Finding(
                    Catalogue.Comparison,
                    call,
                    new Fix(FixKind.Replace, $"string.CompareOrdinal({call.Instance?.Syntax}, {call.Arguments[0].Syntax})")),
            _ => null,
        };
    }

    private static Finding Add(IOperation call, string argument) => new(Catalogue.Comparison, call, new Fix(FixKind.Argument, argument));

    private static bool TakesComparer(IMethodSymbol method) =>
        method.Parameters.Any(
            parameter => parameter.Type.Is("System.Collections.Generic.IComparer`1") || parameter.Type.Is("System.Collections.IComparer"));

    private static bool IsGivenComparer(IOperation empty) =>
        empty.Parent is IInvocationOperation { TargetMethod.Name: "WithComparer" or "WithComparers" };

    private static bool IsSortedByString(ITypeSymbol? type) =>
        type is INamedTypeSymbol { TypeArguments: { Length: > 0 } keys } && ContainsString(keys[0]) && SortedTypes.Any(type.Is);

    /// <summary>Returns true for a string, or a tuple that contains a string.</summary>
    private static bool ContainsString(ITypeSymbol? type) =>
        type?.SpecialType == SpecialType.System_String
            || (type is INamedTypeSymbol { IsTupleType: true } tuple && tuple.TypeArguments.Any(ContainsString));
}
