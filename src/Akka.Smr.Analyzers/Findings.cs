using Akka.Smr.Analyzers.CallGraph;
using Microsoft.CodeAnalysis;

namespace Akka.Smr.Analyzers;

/// <summary>The diagnostics of a project. They are computed once, when the first file is analyzed.</summary>
internal sealed class Findings(Compilation compilation, bool hasCultures)
{
    private readonly object _gate = new();
    private ILookup<SyntaxTree, Diagnostic>? _all;

    /// <summary>Returns the diagnostics of a file. If the call is cancelled, the next call repeats the analysis.</summary>
    public IEnumerable<Diagnostic> In(SyntaxTree file, CancellationToken cancellation)
    {
        lock (_gate)
            return (_all ??= CallGraphWalker.Through(new Code(compilation, hasCultures, cancellation)))[file];
    }
}
