using Akka.Smr.Analyzers.CallGraph;
using Akka.Smr.Analyzers.Rules;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.Detectors;

/// <summary>
/// Detects unordered collections that enter the digest, directly or nested in another value. Only the serializer enumerates them, so this
/// detector starts at the call and inspects its arguments.
/// </summary>
internal static class DigestedCollectionDetector
{
    public static IEnumerable<Finding> Of(IOperation operation, Code code) => operation is IInvocationOperation call
        && DigestSinks.Contains(call.TargetMethod)
        ? call.Arguments.SelectMany(argument => In(argument.Value, code)).Select(
            found => new Finding(Catalogue.Order, found) { SkipsFlowCheck = true, OnlyIn = HandlerKinds.Command })
        : [];

    private static IEnumerable<IOperation> In(IOperation value, Code code) => PartsOf(value) is { } parts
        ? parts.SelectMany(part => In(part, code))
        : HasNoOrder(value, code) ? [value] : [];

    /// <summary>Returns the expressions from which a value is built here, or null if only its type shows what it contains.</summary>
    private static IEnumerable<IOperation>? PartsOf(IOperation value) => value switch
    {
        IDefaultValueOperation or IThrowOperation or ICollectionExpressionOperation { Elements.IsEmpty: true }
            or IMemberReferenceOperation { Instance: null, Member.Name: "Empty" } => [],
        IConversionOperation { OperatorMethod: null } conversion => [conversion.Operand],
        IConditionalOperation { WhenFalse: { } otherwise } choice => [choice.WhenTrue, otherwise],
        ISwitchExpressionOperation @switch => @switch.Arms.Select(arm => arm.Value),
        ISimpleAssignmentOperation assignment => [assignment.Value],
        ICoalesceOperation or ITupleOperation or IAnonymousObjectCreationOperation or IObjectOrCollectionInitializerOperation
            or IArrayCreationOperation
            or IArrayInitializerOperation => value.ChildOperations,
        ICollectionExpressionOperation list when Unordered.IsList(list.Type) => list.Elements,
        IObjectCreationOperation { Type: { } type } creation when !type.IsIn("System.Collections") => StoredBy(creation, type),

        // A copy has the order of its source.
        IObjectCreationOperation or IInvocationOperation when Unordered.Is(value.Type) && !OrderDetector.IsHashOrdered(value.Type) =>
            value.ChildOperations.OfType<IArgumentOperation>().Select(argument => argument.Value.WithoutConversions()).Where(
                from => Unordered.Is(from.Type)),
        _ => null,
    };

    /// <summary>Returns only what the new object stores: a constructor may take the state merely to count something in it.</summary>
    private static IEnumerable<IOperation> StoredBy(IObjectCreationOperation creation, ITypeSymbol type) => creation.Arguments
        .Where(argument =>
            argument.Parameter is { } parameter && SerializedMembers.PartsOf(type).Contains(parameter.Type, SymbolEqualityComparer.Default))
        .Select(argument => argument.Value)
        .Concat(creation.Initializer?.Initializers ?? []);

    private static bool HasNoOrder(IOperation value, Code code) => value.Type is { } type
        && SerializedMembers.TypesIn(type).Any(part =>
            Unordered.Is(part) && (OrderDetector.IsHashOrdered(part) || IsFromState(value, code)));

    /// <summary>A <c>Dictionary</c> that arrives in the command has the same order on all replicas.</summary>
    private static bool IsFromState(IOperation value, Code code) =>
        OrderDetector.IsFromState(value, code) && !OrderDetector.IsFromMessage(value, code);
}
