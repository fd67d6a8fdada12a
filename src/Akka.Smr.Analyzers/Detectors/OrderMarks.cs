using Akka.Smr.Analyzers.CallGraph;
using Akka.Smr.Analyzers.Rules;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.Detectors;

/// <summary>
/// Marks collections without an order of their own where their order comes to light. A <c>Dictionary</c> or <c>HashSet</c> that the
/// same command has made, or brought, has one order on all replicas. One of the state has not: it depends on what was removed, and on
/// whether it went through a snapshot.
/// </summary>
internal static class OrderMarks
{
    public static Finding? Of(IOperation operation, Code code)
    {
        var isOrigin = IsOrigin(operation, code);
        if (!isOrigin && !(MemberOf(operation) is { } member && code.ReturnsUnordered(member)))
            return null;
        var ends = OrderFlow.Of(operation);
        if ((ends & ValueSinks.Used) != 0)
            return new Finding(Catalogue.Order, operation) { IsDeed = true };
        if ((ends & ValueSinks.Returned) != 0 && !(isOrigin && IsReturnedAsItIs(operation)))
            return new Finding(Catalogue.Order, operation) { IsDeed = true, IsOfReply = true };
        return isOrigin && IsInReply(operation) ? new Finding(Catalogue.Order, operation) { IsDeed = true, IsOfReply = true, IsOfBytes = true, Only = HandlerKinds.Command } : null;
    }

    /// <summary>Whether a method with this operation gives its caller a sequence in an order that is none.</summary>
    public static bool IsReturned(IOperation operation, Code code) => IsOrigin(operation, code) && (OrderFlow.Of(operation) & ValueSinks.Returned) != 0;

    private static bool IsReturnedAsItIs(IOperation collection) =>
        Unordered.Is(collection.Type) && collection.Parent is IConversionOperation { Type.SpecialType: SpecialType.System_Object, Parent: IReturnOperation };

    private static ISymbol? MemberOf(IOperation operation) => operation switch
    {
        IInvocationOperation call => call.TargetMethod,
        IPropertyReferenceOperation reference => reference.Property.GetMethod,
        _ => null,
    };

    private static bool IsOrigin(IOperation operation, Code code) =>
        operation is IMemberReferenceOperation or IParameterReferenceOperation or ILocalReferenceOperation
        && IsUnordered(operation)
        && !(operation.Parent is IPropertyReferenceOperation side && side.Instance == operation && IsUnordered(side))
        && IsOfState(operation, code);

    private static bool IsUnordered(IOperation operation) =>
        Unordered.Is(operation.Type)
        || (operation is IPropertyReferenceOperation { Property.Name: "Keys" or "Values", Instance: { } dictionary } && Unordered.Is(dictionary.Type));

    /// <summary>Whether a collection may have come to be in another way on each replica.</summary>
    public static bool IsOfState(IOperation operation, Code code) => operation switch
    {
        IPropertyReferenceOperation { Property.Name: "Keys" or "Values", Instance: { } dictionary } when Unordered.Is(dictionary.Type) => IsOfState(dictionary, code),
        _ when IsScattered(operation.Type) => true,
        IMemberReferenceOperation { Instance: { } owner } => !IsOfMessage(owner, code),
        IParameterReferenceOperation => true,
        ILocalReferenceOperation { Local: { } local } => ValueFlow.InitializerOf(local, operation) is { } from && from.DescendantsAndSelf().Any(part => part is IMemberReferenceOperation && IsOrigin(part, code)),
        _ => false,
    };

    /// <summary>Whether its order follows from hash codes, which are others in each process.</summary>
    public static bool IsScattered(ITypeSymbol? type) =>
        type.IsIn("System.Collections.Immutable") || type.IsIn("System.Collections.Concurrent") || type.IsIn("System.Collections.Frozen");

    /// <summary>Whether it is the message that a handler was given, or a part of it.</summary>
    public static bool IsOfMessage(IOperation? owner, Code code)
    {
        for (; owner is not null; owner = (owner as IMemberReferenceOperation)?.Instance)
        {
            if (owner.Type is { } type && code.IsMessage(type))
                return true;
        }

        return false;
    }

    /// <summary>
    /// Whether the collection itself goes into what the method returns. Of a pair, the first is the next state, which may hold it.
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
                case IArgumentOperation { Parent: IObjectCreationOperation { Constructor: { } made } creation } when !HarmlessSinks.By(made) && (!creation.Type.IsIn("System.Collections") || Unordered.Is(creation.Type)):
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
