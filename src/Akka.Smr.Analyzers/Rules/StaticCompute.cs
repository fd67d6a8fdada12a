using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.Rules;

/// <summary>Reports a compute step that is not static, and so could use the state from another thread.</summary>
internal static class StaticCompute
{
    /// <summary>The constructor of a state machine also refuses a step that captures anything.</summary>
    public static readonly DiagnosticDescriptor Descriptor = new(
        "SMR0022", "A compute step is not static",
        "The compute step may run on another thread: make it static, and pass its data in the command or from the read step",
        "Akka.Smr", DiagnosticSeverity.Warning, true);

    public static void Register(CompilationStartAnalysisContext start) => start.RegisterOperationAction(Check, OperationKind.Argument);

    private static void Check(OperationAnalysisContext context)
    {
        if (context.Operation is IArgumentOperation { Parameter: { Name: "compute" } parameter, Value: IDelegateCreationOperation step }
            && parameter.ContainingSymbol is { Name: "Command", ContainingAssembly.Name: "Akka.Smr" }
            && step.Target
                is IAnonymousFunctionOperation { Symbol.IsStatic: false } or IMethodReferenceOperation { Method.IsStatic: false })
        {
            context.ReportDiagnostic(Diagnostic.Create(Descriptor, step.Syntax.GetLocation()));
        }
    }
}
