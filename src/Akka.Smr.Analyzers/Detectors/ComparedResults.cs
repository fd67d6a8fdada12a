using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.Detectors;

/// <summary>
/// Finds the values that certainly become part of a result that replicas compare. Unlike <see cref="ValueFlow"/>, it follows only what
/// cannot drop a value, and gives up at a condition, a field or a method of the application.
/// </summary>
internal static class ComparedResults
{
    /// <summary>Returns true if a handler always returns the value, or passes it to one of the <see cref="DigestSinks"/>.</summary>
    public static bool Contain(IOperation value) => IsUnconditional(value) && value.Parent switch
    {
        IReturnOperation => true,
        IConversionOperation { OperatorMethod: null } or ITupleOperation or IInterpolationOperation or IInterpolatedStringOperation =>
            Contain(value.Parent),
        IBinaryOperation { OperatorKind: BinaryOperatorKind.Add or BinaryOperatorKind.Subtract } sum => Contain(sum),
        IPropertyReferenceOperation { Property.Name: "Ticks" or "Date" or "UtcDateTime" } part =>
            IsOfSystem(part.Property) && Contain(part),
        IInvocationOperation call => IsOfSystem(call.TargetMethod) && KeepsInstance(call.TargetMethod.Name) && Contain(call),
        IArgumentOperation { Parent: IInvocationOperation call } => DigestSinks.Contains(call.TargetMethod),
        IArgumentOperation { Parameter: { } parameter, Parent: IObjectCreationOperation { Type: { IsRecord: true } type } creation } =>
            parameter.GetAttributes().IsEmpty && type.GetMembers(parameter.Name).Any(IsStored) && Contain(creation),
        ISimpleAssignmentOperation
        {
            Target: IPropertyReferenceOperation target, Parent: IObjectOrCollectionInitializerOperation { Parent: { } owner },
        } => IsStored(target.Property) && Contain(owner),
        ISimpleAssignmentOperation assignment => assignment.Value == value && Contain(assignment),
        _ => false,
    };

    private static bool IsOfSystem(ISymbol member) => member.ContainingType.IsIn("System");

    private static bool KeepsInstance(string method) => method.StartsWith("Add", StringComparison.Ordinal)
        || method.StartsWith("Next", StringComparison.Ordinal) || method is "ToString" or "ToUnixTimeMilliseconds" or "ToUnixTimeSeconds";

    // Any attribute, and a setter with a body, may keep a value out of the result.
    private static bool IsStored(ISymbol member) => SerializedMembers.TypeOf(member) is not null && member.GetAttributes().IsEmpty
        && member.ContainingType.GetMembers().OfType<IFieldSymbol>()
            .Any(field => SymbolEqualityComparer.Default.Equals(field.AssociatedSymbol, member) && field.GetAttributes().IsEmpty);

    private static bool IsUnconditional(IOperation value)
    {
        for (var at = value.Parent; at is not (null or IAnonymousFunctionOperation); at = at.Parent)
        {
            if (at is IConditionalOperation or ISwitchOperation or ISwitchExpressionOperation or ILoopOperation or ICatchClauseOperation)
                return false;
        }

        return true;
    }
}
