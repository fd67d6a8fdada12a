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
        context.ReportDiagnostic(Diagnostic.Create(Descriptor, call.Syntax.GetLocation(), method.Name));

        bool IsTransaction(ITypeSymbol? type) => SymbolEqualityComparer.Default.Equals(type, transaction);
    }

    private static bool IsDiscarded(IOperation value) => value.Parent switch
    {
        IExpressionStatementOperation or ISimpleAssignmentOperation { Target: IDiscardOperation } => true,
        IConditionalAccessOperation access => access.WhenNotNull == value && IsDiscarded(access),
        _ => false,
    };
}
