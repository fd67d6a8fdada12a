using Akka.Smr.Analyzers.Detectors;
using Akka.Smr.Analyzers.Rules;
using Akka.Smr.Analyzers.States;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.CallGraph;

/// <summary>
/// Walks from the constructors of a project's state machines to the handlers that they declare, and from there to everything that the
/// handlers call in the project. No other code is bound, so the cost depends on the size of the state machines and not of the project.
/// </summary>
internal sealed class CallGraphWalker
{
    /// <summary>
    /// Code that several kinds of handler reach is reported for the first kind in this list. Upgrades come first because they must not be
    /// advised to use <c>Apply</c>.
    /// </summary>
    private static readonly HandlerKinds[] HandlersInOrder =
    [
        HandlerKinds.Upgrade, HandlerKinds.Command, HandlerKinds.Query, HandlerKinds.Digest, HandlerKinds.Snapshot, HandlerKinds.Decision,
        HandlerKinds.AsyncDecision,
    ];

    private readonly Code _code;
    private readonly Implementations _implementations;
    private readonly Dictionary<ISymbol, Function> _functions = new(SymbolEqualityComparer.Default);
    private readonly Dictionary<HandlerKinds, HashSet<ISymbol>> _visited = [];
    private readonly List<Step> _handlers = [];
    private readonly AggregateFields _fields = new();
    private readonly Report _report;

    private CallGraphWalker(Code code)
    {
        _code = code;
        _implementations = new Implementations(code);
        _report = new Report(_fields);
    }

    /// <summary>Returns all diagnostics of a project, by file.</summary>
    public static ILookup<SyntaxTree, Diagnostic> Analyze(Code code)
    {
        var walk = new CallGraphWalker(code);
        var machines = walk._implementations.Types.Where(Report.IsReplicated);
        var constructors = machines.SelectMany(machine => machine.InstanceConstructors).ToList();
        var constructionSteps = walk.Visit(
            constructors.Select(
                constructor => new Step(constructor, HandlerKinds.Construction, new CallPath(null, constructor.DisplayName()))));
        foreach (var kind in HandlersInOrder)
            walk.ReportFindings(walk.Visit(walk._handlers.Where(handler => handler.Kind == kind)));
        walk.ReportFindings(constructionSteps);
        walk.CheckStates();
        var unreachable = new UnreachableHandlers(code, walk._report);
        foreach (var constructor in constructors)
            unreachable.Check(constructor);
        return walk._report.ByFile();
    }

    private void CheckStates()
    {
        var mutations = new StateMutations(_code, _implementations);
        foreach (var handler in _handlers)
            mutations.Check(handler, _report);
        _fields.Check(_report);
        var stored = new StoredTypes(_code, _implementations, _report);
        stored.Check(_functions.Values);
        var replying = _handlers.Where(handler => handler.Kind is HandlerKinds.Command or HandlerKinds.Query);
        new IgnoredAttributes(_code, _implementations, stored, _report)
            .Check(_functions.Values, replying.Select(handler => _functions[handler.Symbol]));
        new LostReferences(_code, _implementations, stored, _report)
            .Check(_functions.Values, _visited.TryGetValue(HandlerKinds.Snapshot, out var restoring) ? restoring : []);
    }

    private void ReportFindings(List<Step> steps)
    {
        foreach (var step in steps)
        {
            foreach (var finding in _functions[step.Symbol].Findings)
                _report.Add(finding, step);
        }
    }

    private List<Step> Visit(IEnumerable<Step> first)
    {
        var visited = new List<Step>();
        var pending = new Queue<Step>(first);
        while (pending.Count > 0)
        {
            var step = pending.Dequeue();
            if (!_visited.TryGetValue(step.Kind, out var known))
                _visited.Add(step.Kind, known = new HashSet<ISymbol>(SymbolEqualityComparer.Default));
            if (!known.Add(step.Symbol))
                continue;
            if (!_functions.TryGetValue(step.Symbol, out var function))
                _functions.Add(
                    step.Symbol, function = step.Lambda is { } lambda ? Function.Of(lambda, _code) : Function.Of(step.Symbol, _code));
            visited.Add(step);
            _fields.Add(function, step.Kind);
            foreach (var call in function.Calls)
            {
                if (Next(step, call) is { } next)
                    pending.Enqueue(next);
            }
        }

        return visited;
    }

    /// <summary>Returns the step that a call leads to, or null if the target is unknown or is a handler, which is visited later.</summary>
    private Step? Next(Step step, Call call)
    {
        var target = call.Target is IMethodSymbol method ? _implementations.Of(method) : call.Target.OriginalDefinition;

        // Hash codes are reported at the call site.
        if (target is null or { Name: "GetHashCode" })
            return null;
        var lambda = call.Site as IAnonymousFunctionOperation;
        if (step.Kind == HandlerKinds.Construction && call.Site is IAnonymousFunctionOperation or IMethodReferenceOperation
            && Declaration.Enclosing(call.Site) is { } declaration)
        {
            if (declaration.Message is { } message)
                _code.AddMessage(message);
            _handlers.Add(
                new Step(target, declaration.Kind, new CallPath(null, declaration.Name))
                {
                    Lambda = lambda,
                    IsHandler = true,
                    ReturnsState = declaration.ReturnsState,
                    ReturnsResult = declaration.ReturnsResult,
                    StateAccess = declaration.StateAccess,
                });
            return null;
        }

        // A decision may use any static value, and the work that it awaits on the thread pool may block.
        if ((step.Kind & HandlerKinds.Decisions) != 0 && (target is not IMethodSymbol || DecisionDetector.RunsOnThreadPool(call.Site)))
            return null;

        // A static field is initialized once per process, by whichever code first accesses it.
        var kind = target is IMethodSymbol ? step.Kind : HandlerKinds.Construction;
        return new Step(target, kind, lambda is null ? step.Path.To(target.DisplayName()) : step.Path) { Lambda = lambda };
    }
}
