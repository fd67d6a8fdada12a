using Akka.Smr.Analyzers.CallGraph;
using Akka.Smr.Analyzers.Rules;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.Detectors;

/// <summary>
/// Detects what is wrong even in an aggregate's command handler, which need not be deterministic: blocking the shard, work that outlives
/// the handler, messages that are sent although the decision may never be committed, and static state.
/// </summary>
internal static class DecisionDetector
{
    public static Finding? Of(IOperation operation)
    {
        if (StaticStateDetector.Of(operation) is { } shared)
            return new Finding(shared.Rule, shared.Value) { SkipsFlowCheck = shared.SkipsFlowCheck, OnlyIn = HandlerKinds.Decisions };
        var rule = Blocks(operation) || OutlivesHandler(operation) ? Catalogue.Concurrency : Sends(operation) ? Catalogue.Actors : null;
        return rule is null ? null : new Finding(rule, operation) { SkipsFlowCheck = true, OnlyIn = HandlerKinds.Decisions };
    }

    /// <summary>Returns true if a lambda or method group is passed to <c>Task.Run</c>, so that it may block.</summary>
    public static bool RunsOnThreadPool(IOperation function) =>
        function.Parent is IDelegateCreationOperation { Parent: IArgumentOperation { Parent: IInvocationOperation call } }
        && call.TargetMethod.Name is "Run" or "StartNew" && call.TargetMethod.ContainingType.IsIn("System.Threading.Tasks");

    private static bool Blocks(IOperation operation) => operation switch
    {
        IPropertyReferenceOperation { Property.Name: "Result" } result =>
            result.Property.ContainingType.IsIn("System.Threading.Tasks") && !MayBeCompleted(result.Instance),
        IInvocationOperation { TargetMethod.Name: "GetResult" } call =>
            call.TargetMethod.ContainingType.IsIn("System.Runtime.CompilerServices"),
        IInvocationOperation { TargetMethod: var method } =>
            method.Name is "Sleep" or "Join" or "Wait" or "WaitOne" or "WaitAll" or "WaitAny" or "SpinUntil"
            && method.ContainingType.IsIn("System.Threading"),
        _ => false,
    };

    /// <summary>A task in a variable is commonly read after <c>await Task.WhenAll(...)</c>, which does not block.</summary>
    private static bool MayBeCompleted(IOperation? task) =>
        task is ILocalReferenceOperation or IParameterReferenceOperation or IArrayElementReferenceOperation
        && ValueFlow.EnclosingMethod(task).Descendants().Any(
            other => other is IAwaitOperation && other.Syntax.Span.End <= task.Syntax.SpanStart);

    private static bool OutlivesHandler(IOperation operation) => operation switch
    {
        IInvocationOperation call when ApiDetector.IsTask(call.Type) =>
            call.Parent is IExpressionStatementOperation or ISimpleAssignmentOperation { Target: IDiscardOperation },
        IInvocationOperation call => RuleOf(call.TargetMethod) == Catalogue.Concurrency
            && (call.TargetMethod.Name is "Start" or "QueueUserWorkItem" or "CreateTimer"
                || call.TargetMethod.ContainingType.IsIn("Akka.Actor")),
        IObjectCreationOperation creation => creation.Type.Is("System.Threading.Timer"),
        _ => false,
    };

    /// <summary>A request whose reply the handler awaits is allowed, and so is the lookup of its recipient.</summary>
    private static bool Sends(IOperation operation) =>
        operation is IInvocationOperation { TargetMethod.Name: not "ActorSelection" } call && !ApiDetector.IsTask(call.Type)
        && RuleOf(call.TargetMethod) == Catalogue.Actors;

    private static Rule? RuleOf(IMethodSymbol method) => method.IsInSource() ? null : ApiTable.Find(method.ReducedFrom ?? method)?.Rule;
}
