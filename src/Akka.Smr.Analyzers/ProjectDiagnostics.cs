using Akka.Smr.Analyzers.CallGraph;
using Microsoft.CodeAnalysis;

namespace Akka.Smr.Analyzers;

/// <summary>The diagnostics of a project. They are computed once, when the first file is analyzed.</summary>
internal sealed class ProjectDiagnostics(Compilation compilation, bool hasCultures)
{
    private readonly object _lock = new();
    private ILookup<SyntaxTree, Diagnostic>? _all;

    /// <summary>Returns the diagnostics of a file. If the call is cancelled, the next call repeats the analysis.</summary>
    public IEnumerable<Diagnostic> In(SyntaxTree file, CancellationToken cancellation)
    {
        lock (_lock)
            return (_all ??= CallGraphWalker.Analyze(new Code(compilation, hasCultures, cancellation)))[file];
    }
}
