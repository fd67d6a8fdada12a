using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.Detectors;

/// <summary>Tracks a value through the expressions and locals of its method to find where it ends up.</summary>
internal static class ValueFlow
{
    /// <summary>Returns the sinks that the value reaches.</summary>
    public static ValueSinks Of(IOperation value) => Of(value, new HashSet<ISymbol>(SymbolEqualityComparer.Default));

    /// <summary>All uses of a local in its method.</summary>
    public static IEnumerable<IOperation> UsesOf(ILocalSymbol local, IOperation inside) =>
        EnclosingMethod(inside).Descendants().Where(
            use => use is ILocalReferenceOperation reference && SymbolEqualityComparer.Default.Equals(reference.Local, local));

    /// <summary>Returns the initializer of a local, or null.</summary>
    public static IOperation? InitializerOf(ILocalSymbol local, IOperation inside) => EnclosingMethod(inside).Descendants()
        .OfType<IVariableDeclaratorOperation>()
        .FirstOrDefault(declarator => SymbolEqualityComparer.Default.Equals(declarator.Symbol, local))?.GetVariableInitializer()?.Value;

    private static ValueSinks Of(IOperation value, HashSet<ISymbol> seen)
    {
        var sinks = ValueSinks.None;
        for (var at = value; at.Parent is { } parent; at = parent)
        {
            switch (parent)
            {
                case IConversionOperation or IUnaryOperation or IBinaryOperation or ICoalesceOperation or ITupleOperation
                    or IInterpolationOperation
                    or IInterpolatedStringOperation or IInterpolatedStringAdditionOperation or IInterpolatedStringAppendOperation
                    or IInterpolatedStringHandlerCreationOperation or IArrayCreationOperation or IArrayInitializerOperation
                    or ICollectionExpressionOperation
                    or ISpreadOperation or IAnonymousObjectCreationOperation or IConditionalAccessOperation or IMemberReferenceOperation
                    or IAwaitOperation
                    or IObjectOrCollectionInitializerOperation or IObjectCreationOperation or IWithOperation:
                case IConditionalOperation choice when at != choice.Condition:
                case ISwitchExpressionOperation @switch when at != @switch.Value:
                case ISwitchExpressionArmOperation arm when at == arm.Value:
                    continue;

                case IArgumentOperation argument:
                    var call = argument.Parent;
                    var method = (call as IInvocationOperation)?.TargetMethod ?? (call as IObjectCreationOperation)?.Constructor;
                    if (call is null || method is null || argument.Parameter is { RefKind: not RefKind.None and not RefKind.In })
                        return sinks | ValueSinks.Used;
                    if (HarmlessSinks.Contains(method))
                        return sinks | ValueSinks.Logged;
                    if (call is IInvocationOperation { Instance: { Type: { IsValueType: false, SpecialType: not SpecialType.System_String } } })
                        sinks |= ValueSinks.Stored;
                    if (method.MethodKind != MethodKind.Constructor && (method.ReturnsVoid || method.DeclaringSyntaxReferences.Length > 0))
                        return sinks | ValueSinks.Used;
                    parent = call;

                    // The arguments of `: base(...)` are the initial state.
                    if (call is IInvocationOperation && method.MethodKind == MethodKind.Constructor)
                        return sinks | ValueSinks.Stored;
                    continue;

                case IInvocationOperation { TargetMethod.ReturnsVoid: false }:
                    continue;

                case IVariableInitializerOperation { Parent: IVariableDeclaratorOperation declarator }:
                    return sinks | OfLocal(declarator.Symbol, declarator, seen);

                case ISimpleAssignmentOperation assignment when at == assignment.Value:
                    if (assignment.Target is ILocalReferenceOperation target)
                        return sinks | OfLocal(target.Local, target, seen);
                    return sinks | (assignment.Target is IDiscardOperation ? ValueSinks.None : ValueSinks.Stored);

                case ICompoundAssignmentOperation compound when at == compound.Value:
                    return sinks | (compound.Target is ILocalReferenceOperation sum ? OfLocal(sum.Local, sum, seen) : ValueSinks.Stored);

                case IFieldInitializerOperation or IPropertyInitializerOperation:
                    return sinks | ValueSinks.Stored;

                case IReturnOperation:
                    return sinks | ValueSinks.Returned;

                case IExpressionStatementOperation:
                    return sinks;

                default:
                    return sinks | ValueSinks.Used;
            }
        }

        return sinks;
    }

    private static ValueSinks OfLocal(ILocalSymbol local, IOperation inside, HashSet<ISymbol> seen)
    {
        if (!seen.Add(local))
            return ValueSinks.None;
        var sinks = ValueSinks.None;
        foreach (var use in UsesOf(local, inside))
        {
            if (use.Parent is not IAssignmentOperation assignment || assignment.Target != use)
                sinks |= Of(use, seen);
        }

        return sinks;
    }

    /// <summary>Returns the outermost operation that contains this one.</summary>
    public static IOperation EnclosingMethod(IOperation operation)
    {
        while (operation.Parent is { } parent)
            operation = parent;
        return operation;
    }
}
