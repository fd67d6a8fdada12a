using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.Detectors;

/// <summary>Checks a loop over an unordered sequence for results that depend on the iteration order.</summary>
internal static class LoopFlow
{
    private static readonly HashSet<string> Additions = new(StringComparer.Ordinal)
    {
        "Add", "AddFirst", "AddLast", "AddRange", "Append", "AppendFormat", "AppendLine", "Enqueue", "Insert", "Push",
    };

    /// <summary>Determines whether the iteration order is observable after the loop.</summary>
    /// <param name="loop">The loop.</param>
    /// <param name="ofList">Returns the sinks of a local list that the loop fills.</param>
    public static ValueSinks Of(IForEachLoopOperation loop, Func<ILocalSymbol, ValueSinks> ofList)
    {
        var sinks = ValueSinks.None;
        foreach (var step in loop.Body.DescendantsAndSelf())
        {
            sinks |= step switch
            {
                IReturnOperation { Kind: OperationKind.YieldReturn } => ValueSinks.Returned,
                IReturnOperation { ReturnedValue: { } value }
                    when value.DescendantsAndSelf().Any(part => IsLoopLocal(loop, part)) && !IsLookup(loop, step) => ValueSinks.Used,
                IInvocationOperation { Instance: { } list } call
                    when Additions.Contains(call.TargetMethod.Name) && Unordered.IsList(list.Type) => OfReceiver(loop, call, list, ofList),
                IInvocationOperation { TargetMethod: { Name: not "Persist" and not "Reply" } digested }
                    when DigestSinks.Contains(digested) => ValueSinks.Used,
                ICompoundAssignmentOperation { Type.SpecialType: SpecialType.System_String, Target: { } text } =>
                    OfTarget(loop, text, ofList),
                IMemberReferenceOperation { Member: { Name: "Random" } draw } when draw.ContainingType.Name == "ApplyContext" =>
                    ValueSinks.Used,
                IInvocationOperation { TargetMethod: { Name: "NewGuid" } draw } when draw.ContainingType.Name == "ApplyContext" =>
                    ValueSinks.Used,
                _ => ValueSinks.None,
            };
        }

        return sinks;
    }

    /// <summary>Returns true if the operation is an equality test.</summary>
    public static bool IsEquality(IOperation operation) =>
        operation is IBinaryOperation { OperatorKind: BinaryOperatorKind.Equals } or IInvocationOperation { TargetMethod.Name: "Equals" }
            or IIsPatternOperation { Pattern: IConstantPatternOperation };

    /// <summary>Adding to an immutable list does not change it, so the new list is followed instead.</summary>
    private static ValueSinks OfReceiver(
        IForEachLoopOperation loop, IInvocationOperation call, IOperation list, Func<ILocalSymbol, ValueSinks> ofList)
    {
        // `text.Append(a).Append(b)` adds to `text`.
        while (list is IInvocationOperation { Instance: { } earlier })
            list = earlier;
        if (!list.Type.IsIn("System.Collections.Immutable") || list.Type?.Name == "Builder")
            return OfTarget(loop, list, ofList);
        return call.Parent is ISimpleAssignmentOperation assignment ? OfTarget(loop, assignment.Target, ofList) : ValueSinks.None;
    }

    private static ValueSinks OfTarget(IForEachLoopOperation loop, IOperation target, Func<ILocalSymbol, ValueSinks> ofList)
    {
        if (target.DescendantsAndSelf().Any(part => IsLoopLocal(loop, part)))
            return ValueSinks.None;
        return target switch
        {
            ILocalReferenceOperation { Local: { } local } => local.Type.SpecialType == SpecialType.System_String
                ? ValueFlow.UsesOf(local, loop).Where(use => use.Parent is not IAssignmentOperation).Aggregate(
                    ValueSinks.None, (sinks, use) => sinks | (ValueFlow.Of(use) == ValueSinks.Logged ? ValueSinks.None : ValueSinks.Used))
                : ofList(local),
            IMemberReferenceOperation => ValueSinks.Used,
            _ => ValueSinks.None,
        };
    }

    /// <summary>
    /// Returns true if the operation refers to a local that is declared inside the loop, and so belongs to one iteration.
    /// </summary>
    private static bool IsLoopLocal(IForEachLoopOperation loop, IOperation part) =>
        part is ILocalReferenceOperation { Local: { } local }
        && local.DeclaringSyntaxReferences.Any(
            place => place.SyntaxTree == loop.Syntax.SyntaxTree && loop.Syntax.Span.Contains(place.Span));

    /// <summary>
    /// Returns true if the loop exits on an equality test. Usually at most one element matches, so the order does not matter.
    /// </summary>
    private static bool IsLookup(IForEachLoopOperation loop, IOperation step)
    {
        for (var at = step.Parent; at is not null && at != loop; at = at.Parent)
        {
            if (at is IConditionalOperation choice && choice.Condition.DescendantsAndSelf().Any(IsEquality))
                return true;
        }

        return false;
    }
}
