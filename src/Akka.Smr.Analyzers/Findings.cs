using Akka.Smr.Analyzers.CallGraph;
using Microsoft.CodeAnalysis;

namespace Akka.Smr.Analyzers;

/// <summary>What is to be said of a project. It is found out once, when the first of its files is asked for.</summary>
internal sealed class Findings(Compilation compilation, bool hasCultures)
{
    private readonly object _gate = new();
    private ILookup<SyntaxTree, Diagnostic>? _all;

    /// <summary>What is to be said of a file. Whoever is cancelled leaves the work to the next.</summary>
    public IEnumerable<Diagnostic> In(SyntaxTree file, CancellationToken cancellation)
    {
        lock (_gate)
            return (_all ??= CallGraphWalker.Through(new Code(compilation, hasCultures, cancellation)))[file];
    }
}
