using Akka.Smr.Analyzers.Detectors;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.CallGraph;

/// <summary>A call site: a function calls another function of the project, or passes it on as a delegate.</summary>
/// <param name="target">The called symbol.</param>
/// <param name="site">The operation that makes the call.</param>
internal sealed class Call(ISymbol target, IOperation site)
{
    public ISymbol Target => target;

    public IOperation Site => site;

    /// <summary>Returns the calls that an operation makes, excluding those of its children.</summary>
    public static IEnumerable<Call> In(IOperation operation)
    {
        foreach (var target in TargetsOf(operation))
        {
            if (target is not null && (target.IsInSource() || (target.IsImplicitlyDeclared && target.ContainingType.IsInSource())))
                yield return new Call(target, operation);
        }
    }

    private static IEnumerable<ISymbol?> TargetsOf(IOperation operation) => operation switch
    {
        IAnonymousFunctionOperation lambda => [lambda.Symbol],
        IInvocationOperation call => [call.TargetMethod],
        IObjectCreationOperation creation => [creation.Constructor],
        IMethodReferenceOperation reference => [reference.Method],
        IPropertyReferenceOperation { Property.IsStatic: true } reference => [reference.Property, reference.Property.GetMethod],
        IPropertyReferenceOperation { Parent: ISimpleAssignmentOperation assignment } reference when assignment.Target == operation =>
            [reference.Property.SetMethod],
        IPropertyReferenceOperation { Parent: IAssignmentOperation or IIncrementOrDecrementOperation } reference =>
            [reference.Property.GetMethod, reference.Property.SetMethod],
        IPropertyReferenceOperation reference => [reference.Property.GetMethod],
        IFieldReferenceOperation { Field: { IsStatic: true, IsConst: false } field } => [field],
        IBinaryOperation { OperatorMethod: { } method } => [method],
        IUnaryOperation { OperatorMethod: { } method } => [method],
        IConversionOperation { OperatorMethod: { } method } => [method],
        _ => [],
    };
}
