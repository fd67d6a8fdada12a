using Akka.Smr.Analyzers.Detectors;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.States;

/// <summary>Classifies fields and properties, and the operations that write to them.</summary>
internal static class Members
{
    public static bool IsSame(this ISymbol? one, ISymbol? other) =>
        SymbolEqualityComparer.Default.Equals(one?.OriginalDefinition, other?.OriginalDefinition);

    /// <summary>Returns true if the symbol has an attribute with one of these names, which omit the suffix.</summary>
    public static bool HasAttribute(this ISymbol symbol, params string[] names) =>
        symbol.GetAttributes().Any(attribute => names.Any(name => attribute.AttributeClass?.Name == name + "Attribute"));

    /// <summary>Returns true if the member is declared not to survive serialization.</summary>
    public static bool IsCache(this ISymbol member) =>
        member.HasAttribute("Transient", "JsonIgnore", "NonSerialized", "IgnoreDataMember")
        || (member is IPropertySymbol property && BackingFieldOf(property) is { } field && field.IsCache());

    public static IFieldSymbol? BackingFieldOf(IPropertySymbol property) =>
        property.ContainingType.GetMembers().OfType<IFieldSymbol>().FirstOrDefault(field => field.AssociatedSymbol.IsSame(property));

    /// <summary>
    /// Returns the target of an assignment or increment, or null. Lazy initialization does not count, because it only fills a cache.
    /// </summary>
    public static IOperation? AssignedBy(IOperation operation) => operation switch
    {
        ISimpleAssignmentOperation assignment when !IsAfterNullCheck(assignment) => assignment.Target,
        ICompoundAssignmentOperation compound => compound.Target,
        IIncrementOrDecrementOperation step => step.Target,
        _ => null,
    };

    /// <summary>Returns the collection that a call or an assignment to an element changes, or null.</summary>
    public static IOperation? CollectionChangedBy(IOperation operation) => operation switch
    {
        IInvocationOperation call when StaticStateDetector.Mutates(call.TargetMethod) => call.Instance,
        _ => AssignedBy(operation) switch
        {
            IPropertyReferenceOperation { Property.IsIndexer: true } element => element.Instance,
            IArrayElementReferenceOperation element => element.ArrayReference,
            _ => null,
        },
    };

    /// <summary>Returns true for the assignment in <c>if (x is null) x = ...</c>.</summary>
    private static bool IsAfterNullCheck(ISimpleAssignmentOperation assignment)
    {
        var statement = assignment.Parent?.Parent is IBlockOperation block ? block : assignment.Parent;
        return assignment.Target is IMemberReferenceOperation target
            && statement?.Parent is IConditionalOperation { Condition: var condition } choice && choice.WhenTrue == statement
            && condition is IBinaryOperation { OperatorKind: BinaryOperatorKind.Equals }
                or IIsPatternOperation { Pattern: IConstantPatternOperation }
            && condition.Descendants().Any(part => part is IMemberReferenceOperation read && read.Member.IsSame(target.Member))
            && condition.Descendants().Any(part => part.ConstantValue is { HasValue: true, Value: null })
            && target.Member.DeclaredAccessibility != Accessibility.Public;
    }
}
