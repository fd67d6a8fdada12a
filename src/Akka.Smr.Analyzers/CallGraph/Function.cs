using System.Collections.Immutable;
using Akka.Smr.Analyzers.Detectors;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.CallGraph;

/// <summary>An analyzed method, lambda or initializer: its non-deterministic operations and the calls that it makes.</summary>
internal sealed class Function
{
    private Function(ISymbol symbol, IEnumerable<IOperation> bodies, Code code)
    {
        Symbol = symbol;
        var findings = ImmutableArray.CreateBuilder<Finding>();
        var calls = ImmutableArray.CreateBuilder<Call>();
        var operations = ImmutableArray.CreateBuilder<IOperation>();
        var pending = new Stack<IOperation>(bodies);
        while (pending.Count > 0)
        {
            code.Cancellation.ThrowIfCancellationRequested();
            var operation = pending.Pop();
            operations.Add(operation);
            DetectorSet.Detect(operation, code, findings);
            calls.AddRange(Call.In(operation));

            // Nested functions are analyzed separately.
            if (operation is IAnonymousFunctionOperation)
                continue;
            foreach (var child in operation.ChildOperations)
            {
                if (child is not ILocalFunctionOperation)
                    pending.Push(child);
            }
        }

        Findings = findings.ToImmutable();
        Calls = calls.ToImmutable();
        Operations = operations.ToImmutable();
    }

    public ISymbol Symbol { get; }

    public ImmutableArray<Finding> Findings { get; }

    public ImmutableArray<Call> Calls { get; }

    /// <summary>The function's own operations, without those of nested functions.</summary>
    public ImmutableArray<IOperation> Operations { get; }

    /// <summary>Analyzes a named function.</summary>
    public static Function Of(ISymbol symbol, Code code) =>
        new(symbol, code.BodiesOf(symbol).SelectMany(
            body => body is ILocalFunctionOperation local ? local.ChildOperations.AsEnumerable() : [body]), code);

    /// <summary>Analyzes a lambda.</summary>
    public static Function Of(IAnonymousFunctionOperation lambda, Code code) => new(lambda.Symbol, [lambda.Body], code);
}
