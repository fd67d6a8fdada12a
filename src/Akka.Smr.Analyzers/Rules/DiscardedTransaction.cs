using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.Rules;

/// <summary>Reports a call that adds to an immutable transaction, and whose result is discarded. It applies to all code.</summary>
internal static class DiscardedTransaction
{
    /// <summary>Its argument is the method's name.</summary>
    public static readonly DiagnosticDescriptor Descriptor = new(
        "SMR0019", "The result of a step of a transaction is discarded",
        "'{0}' returns a new transaction, and the original commits without this change: chain the calls, or assign the result",
        "Akka.Smr", DiagnosticSeverity.Warning, true);

    public static void Register(CompilationStartAnalysisContext start)
    {
        if (start.Compilation.GetTypeByMetadataName("Akka.Smr.Aggregates.AggregateTransaction") is { } transaction)
            start.RegisterOperationAction(call => Check(call, transaction), OperationKind.Invocation);
    }

    private static void Check(OperationAnalysisContext context, INamedTypeSymbol transaction)
    {
        var call = (IInvocationOperation)context.Operation;
        var method = call.TargetMethod;
        if (!IsTransaction(method.ReturnType) || !IsDiscarded(call))
            return;
        if (!IsTransaction(call.Instance?.Type) && !method.Parameters.Any(one => one.RefKind == RefKind.None && IsTransaction(one.Type)))
            return;

        // The application's own method may commit the transaction itself.
        var isStep = SymbolEqualityComparer.Default.Equals(method.ContainingAssembly, transaction.ContainingAssembly);
        var isCertain = isStep && !MayExpectException(call);
        context.ReportDiagnostic(Descriptor.Diagnose(isCertain, call.Syntax.GetLocation(), properties: null, method.Name));

        bool IsTransaction(ITypeSymbol? type) => SymbolEqualityComparer.Default.Equals(type, transaction);
    }

    /// <summary>A test of a step's arguments discards the result explicitly, or makes the step the whole body of a lambda.</summary>
    private static bool MayExpectException(IOperation call) => call.Parent switch
    {
        ISimpleAssignmentOperation => true,
        IExpressionStatementOperation { Parent: IBlockOperation { Parent: IAnonymousFunctionOperation lambda } body } =>
            lambda.Symbol.Parameters.IsEmpty && body.Operations.Count(static one => one is not IReturnOperation) == 1,
        _ => false,
    };

    private static bool IsDiscarded(IOperation value) => value.Parent switch
    {
        IExpressionStatementOperation or ISimpleAssignmentOperation { Target: IDiscardOperation } => true,
        IConditionalAccessOperation access => access.WhenNotNull == value && IsDiscarded(access),
        _ => false,
    };
}
