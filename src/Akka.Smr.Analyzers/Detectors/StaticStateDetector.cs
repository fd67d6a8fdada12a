using Akka.Smr.Analyzers.Rules;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.Detectors;

/// <summary>
/// Detects mutable static fields and properties, and modifications of static collections. Static tables that are only read are allowed.
/// </summary>
internal static class StaticStateDetector
{
    /// <summary>Excludes <c>GetOrAdd</c>: it implements a cache, whose values can be recomputed.</summary>
    private static readonly HashSet<string> MutatingMethods = new(StringComparer.Ordinal)
    {
        "Add", "AddFirst", "AddLast", "AddOrUpdate", "AddRange", "Clear", "Dequeue", "Enqueue", "ExceptWith", "Insert", "InsertRange",
        "IntersectWith", "Pop", "Push",
        "Remove", "RemoveAll", "RemoveAt", "RemoveFirst", "RemoveLast", "RemoveRange", "RemoveWhere", "Reverse", "Sort",
        "SymmetricExceptWith", "TryAdd", "TryDequeue",
        "TryPop", "TryRemove", "TryTake", "TryUpdate", "UnionWith",
    };

    public static Finding? Of(IOperation operation) => operation switch
    {
        IFieldReferenceOperation { Field: { IsStatic: true, IsReadOnly: false, IsConst: false } field } when field.IsInSource() =>
            new Finding(Catalogue.StaticState, operation),
        IPropertyReferenceOperation { Property: { IsStatic: true, SetMethod: not null } property }
            when property.IsInSource() && HasBackingField(property) => new Finding(Catalogue.StaticState, operation),
        IInvocationOperation { Instance: { } instance } call when MutatingMethods.Contains(call.TargetMethod.Name)
            && IsStaticCollection(instance) => new Finding(Catalogue.StaticState, instance) { SkipsFlowCheck = true },
        IPropertyReferenceOperation { Property.IsIndexer: true, Instance: { } instance, Parent: IAssignmentOperation assignment }
            when assignment.Target == operation && IsStaticCollection(instance) =>
            new Finding(Catalogue.StaticState, instance) { SkipsFlowCheck = true },
        _ => null,
    };

    /// <summary>Returns true if the method changes the collection on which it is called.</summary>
    public static bool Mutates(IMethodSymbol method) => MutatingMethods.Contains(method.Name) && IsMutable(method.ContainingType);

    private static bool HasBackingField(IPropertySymbol property) =>
        property.ContainingType.GetMembers().Any(
            member => member is IFieldSymbol field && SymbolEqualityComparer.Default.Equals(field.AssociatedSymbol, property));

    private static bool IsStaticCollection(IOperation instance) => instance switch
    {
        IFieldReferenceOperation { Field: { IsStatic: true, IsReadOnly: true } field } => field.IsInSource() && IsMutable(instance.Type),
        IPropertyReferenceOperation { Property: { IsStatic: true, SetMethod: null } property } =>
            property.IsInSource() && IsMutable(instance.Type),
        _ => false,
    };

    private static bool IsMutable(ITypeSymbol? type) =>
        type.IsIn("System.Collections") && !type.IsIn("System.Collections.Immutable") && !type.IsIn("System.Collections.Frozen");
}
