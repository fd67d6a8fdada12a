using System.Collections.Immutable;
using Akka.Smr.Analyzers.CallGraph;
using Akka.Smr.Analyzers.Rules;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Akka.Smr.Analyzers;

/// <summary>
/// Reports code that makes the replicas of a state machine diverge, in its handlers and in everything that they call in the same project.
/// Also reports data that is lost because it is not serialized, or is kept outside the state, and discarded steps of transactions.
/// </summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class StateMachineAnalyzer : DiagnosticAnalyzer
{
    private const string InvariantGlobalization = "build_property.InvariantGlobalization";

    /// <inheritdoc />
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics => Catalogue.Descriptors;

    /// <inheritdoc />
    public override void Initialize(AnalysisContext context)
    {
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.EnableConcurrentExecution();
        context.RegisterCompilationStartAction(start =>
        {
            if (start.Compilation.GetTypeByMetadataName(Report.Machine) is null)
                return;
            DiscardedTransaction.Register(start);
            StaticCompute.Register(start);
            var options = start.Options.AnalyzerConfigOptionsProvider;
            var findings = new ProjectDiagnostics(start.Compilation, HasCultures(start.Compilation, options.GlobalOptions));
            start.RegisterSemanticModelAction(file =>
            {
                foreach (var diagnostic in findings.In(file.SemanticModel.SyntaxTree, file.CancellationToken))
                    file.ReportDiagnostic(diagnostic);
            });
        });
    }

    /// <summary>
    /// The property applies only to executables. Setting it in a library has no effect on the programs that use the library.
    /// </summary>
    private static bool HasCultures(Compilation compilation, AnalyzerConfigOptions options) =>
        compilation.Options.OutputKind is OutputKind.DynamicallyLinkedLibrary or OutputKind.NetModule
        || !options.TryGetValue(InvariantGlobalization, out var isInvariant)
        || !string.Equals(isInvariant, "true", StringComparison.OrdinalIgnoreCase);
}
