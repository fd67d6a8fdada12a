using Akka.Smr.Analyzers.CallGraph;
using Akka.Smr.Analyzers.Rules;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.Detectors;

/// <summary>
/// Detects unordered collections whose order becomes observable. A <c>Dictionary</c> or <c>HashSet</c> that the current command created or
/// carried has the same order on all replicas. One that is part of the state does not: its order depends on earlier removals, and on
/// whether it was restored from a snapshot.
/// </summary>
internal static class OrderDetector
{
    public static Finding? Of(IOperation operation, Code code)
    {
        var isOrigin = IsOrigin(operation, code);
        if (!isOrigin && !(MemberOf(operation) is { } member && code.ReturnsUnordered(member)))
            return null;
        var sinks = OrderFlow.Of(operation);
        if ((sinks & ValueSinks.Used) != 0)
            return new Finding(Catalogue.Order, operation) { SkipsFlowCheck = true };
        if ((sinks & ValueSinks.Returned) != 0 && !(isOrigin && IsReturnedUnchanged(operation)))
            return new Finding(Catalogue.Order, operation) { SkipsFlowCheck = true, AppliesToReplyOnly = true };
        return isOrigin && !IsPassedWhole(operation) && IsInReply(operation)
            ? new Finding(Catalogue.Order,
                operation)
            { SkipsFlowCheck = true, AppliesToReplyOnly = true, AppliesToDigestOnly = true, OnlyIn = HandlerKinds.Command }
            : null;
    }

    /// <summary>Returns true if this operation makes its method return a sequence in an undefined order.</summary>
    public static bool IsReturned(IOperation operation, Code code) =>
        IsOrigin(operation, code) && (OrderFlow.Of(operation) & ValueSinks.Returned) != 0;

    /// <summary>Returns true if a set or dictionary stays one. A recipient that takes it as a sequence may make a list of it.</summary>
    private static bool IsPassedWhole(IOperation collection) => Unordered.IsSortedForReceipts(collection.Type)
        && (collection.Parent is not IConversionOperation { Type: { } to } || to.SpecialType == SpecialType.System_Object
            || Unordered.IsSortedForReceipts(to) || Unordered.Is(collection.Parent.Parent?.Parent?.Type));

    private static bool IsReturnedUnchanged(IOperation collection) =>
        Unordered.Is(collection.Type)
            && collection.Parent is IConversionOperation { Type.SpecialType: SpecialType.System_Object, Parent: IReturnOperation };

    private static ISymbol? MemberOf(IOperation operation) => operation switch
    {
        IInvocationOperation call => call.TargetMethod,
        IPropertyReferenceOperation reference => reference.Property.GetMethod,
        _ => null,
    };

    private static bool IsOrigin(IOperation operation, Code code) =>
        operation is IMemberReferenceOperation or IParameterReferenceOperation or ILocalReferenceOperation
        && IsUnordered(operation)
        && !(operation.Parent is IPropertyReferenceOperation view && view.Instance == operation && IsUnordered(view))
        && IsFromState(operation, code);

    private static bool IsUnordered(IOperation operation) =>
        Unordered.Is(operation.Type)
        || (operation is IPropertyReferenceOperation { Property.Name: "Keys" or "Values", Instance: { } dictionary }
            && Unordered.Is(dictionary.Type));

    /// <summary>Returns true if the collection may have been built differently on each replica.</summary>
    public static bool IsFromState(IOperation operation, Code code) => operation switch
    {
        IPropertyReferenceOperation { Property.Name: "Keys" or "Values", Instance: { } dictionary } when Unordered.Is(dictionary.Type) =>
            IsFromState(dictionary, code),
        _ when IsHashOrdered(operation.Type) => true,
        IMemberReferenceOperation { Instance: { } owner } => !IsFromMessage(owner, code),
        IParameterReferenceOperation => true,
        ILocalReferenceOperation { Local: { } local } => ValueFlow.InitializerOf(local, operation) is { } from
            && from.DescendantsAndSelf().Any(part => part is IMemberReferenceOperation && IsOrigin(part, code)),
        _ => false,
    };

    /// <summary>Returns true if the type's order depends on hash codes, which differ between processes.</summary>
    public static bool IsHashOrdered(ITypeSymbol? type) =>
        type.IsIn("System.Collections.Immutable") || type.IsIn("System.Collections.Concurrent") || type.IsIn("System.Collections.Frozen");

    /// <summary>Returns true if the operation is the message that a handler received, or a part of it.</summary>
    public static bool IsFromMessage(IOperation? owner, Code code)
    {
        for (; owner is not null; owner = (owner as IMemberReferenceOperation)?.Instance)
        {
            if (owner.Type is { } type && code.IsMessage(type))
                return true;
        }

        return false;
    }

    /// <summary>
    /// Returns true if the collection itself is part of the return value. The first element of a tuple is exempt: it is the next state,
    /// which may contain the collection.
    /// </summary>
    private static bool IsInReply(IOperation collection)
    {
        for (var at = collection; at.Parent is { } parent; at = parent)
        {
            switch (parent)
            {
                case IConversionOperation or IObjectOrCollectionInitializerOperation or ICoalesceOperation:
                case ITupleOperation pair when pair.Elements[0] != at:
                case IObjectCreationOperation or IInvocationOperation { Instance: null }:
                case IArgumentOperation { Parent: IInvocationOperation copy } when Unordered.Is(copy.Type):
                case IArgumentOperation { Parent: IObjectCreationOperation { Constructor: { } constructor } creation }
                    when !HarmlessSinks.Contains(constructor) && (!creation.Type.IsIn("System.Collections") || Unordered.Is(creation.Type)):
                case IConditionalOperation choice when at != choice.Condition:
                case ISimpleAssignmentOperation { Parent: IObjectOrCollectionInitializerOperation } assignment when at == assignment.Value:
                    continue;
                default:
                    return parent is IReturnOperation;
            }
        }

        return false;
    }
}
