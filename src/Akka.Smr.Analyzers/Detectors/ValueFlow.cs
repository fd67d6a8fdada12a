using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.Detectors;

/// <summary>Follows a value through the expressions and locals of its method, to see what becomes of it.</summary>
internal static class ValueFlow
{
    /// <summary>Where the value goes.</summary>
    public static Ends Of(IOperation value) => Of(value, new HashSet<ISymbol>(SymbolEqualityComparer.Default));

    /// <summary>All uses of a local in its method.</summary>
    public static IEnumerable<IOperation> UsesOf(ILocalSymbol local, IOperation inside) =>
        MethodAround(inside).Descendants().Where(use => use is ILocalReferenceOperation reference && SymbolEqualityComparer.Default.Equals(reference.Local, local));

    /// <summary>What a local is declared with, or null.</summary>
    public static IOperation? InitializerOf(ILocalSymbol local, IOperation inside) => MethodAround(inside).Descendants()
        .OfType<IVariableDeclaratorOperation>()
        .FirstOrDefault(declarator => SymbolEqualityComparer.Default.Equals(declarator.Symbol, local))?.GetVariableInitializer()?.Value;

    private static Ends Of(IOperation value, HashSet<ISymbol> seen)
    {
        var ends = Ends.None;
        for (var at = value; at.Parent is { } parent; at = parent)
        {
            switch (parent)
            {
                case IConversionOperation or IUnaryOperation or IBinaryOperation or ICoalesceOperation or ITupleOperation or IInterpolationOperation
                    or IInterpolatedStringOperation or IInterpolatedStringAdditionOperation or IInterpolatedStringAppendOperation
                    or IInterpolatedStringHandlerCreationOperation or IArrayCreationOperation or IArrayInitializerOperation or ICollectionExpressionOperation
                    or ISpreadOperation or IAnonymousObjectCreationOperation or IConditionalAccessOperation or IMemberReferenceOperation or IAwaitOperation
                    or IObjectOrCollectionInitializerOperation or IObjectCreationOperation or IWithOperation:
                case IConditionalOperation choice when at != choice.Condition:
                case ISwitchExpressionOperation @switch when at != @switch.Value:
                case ISwitchExpressionArmOperation arm when at == arm.Value:
                    continue;

                case IArgumentOperation argument:
                    var call = argument.Parent;
                    var method = (call as IInvocationOperation)?.TargetMethod ?? (call as IObjectCreationOperation)?.Constructor;
                    if (call is null || method is null || argument.Parameter is { RefKind: not RefKind.None and not RefKind.In })
                        return ends | Ends.Used;
                    if (Told.By(method))
                        return ends | Ends.Told;
                    if (call is IInvocationOperation { Instance: { Type: { IsValueType: false, SpecialType: not SpecialType.System_String } } })
                        ends |= Ends.Stored;
                    if (method.MethodKind != MethodKind.Constructor && (method.ReturnsVoid || method.DeclaringSyntaxReferences.Length > 0))
                        return ends | Ends.Used;
                    parent = call;

                    // The arguments of `: base(...)` are what the state begins with.
                    if (call is IInvocationOperation && method.MethodKind == MethodKind.Constructor)
                        return ends | Ends.Stored;
                    continue;

                case IInvocationOperation { TargetMethod.ReturnsVoid: false }:
                    continue;

                case IVariableInitializerOperation { Parent: IVariableDeclaratorOperation declarator }:
                    return ends | OfLocal(declarator.Symbol, declarator, seen);

                case ISimpleAssignmentOperation assignment when at == assignment.Value:
                    if (assignment.Target is ILocalReferenceOperation target)
                        return ends | OfLocal(target.Local, target, seen);
                    return ends | (assignment.Target is IDiscardOperation ? Ends.None : Ends.Stored);

                case ICompoundAssignmentOperation compound when at == compound.Value:
                    return ends | (compound.Target is ILocalReferenceOperation sum ? OfLocal(sum.Local, sum, seen) : Ends.Stored);

                case IFieldInitializerOperation or IPropertyInitializerOperation:
                    return ends | Ends.Stored;

                case IReturnOperation:
                    return ends | Ends.Returned;

                case IExpressionStatementOperation:
                    return ends;

                default:
                    return ends | Ends.Used;
            }
        }

        return ends;
    }

    private static Ends OfLocal(ILocalSymbol local, IOperation inside, HashSet<ISymbol> seen)
    {
        if (!seen.Add(local))
            return Ends.None;
        var ends = Ends.None;
        foreach (var use in UsesOf(local, inside))
        {
            if (use.Parent is not IAssignmentOperation assignment || assignment.Target != use)
                ends |= Of(use, seen);
        }

        return ends;
    }

    private static IOperation MethodAround(IOperation operation)
    {
        while (operation.Parent is { } parent)
            operation = parent;
        return operation;
    }
}
