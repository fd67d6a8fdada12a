using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.CallGraph;

/// <summary>Describes a function that the constructor of a state machine declares as a handler.</summary>
/// <param name="kind">The kind of handler.</param>
/// <param name="name">The name used in diagnostic messages.</param>
/// <param name="message">The message type, for a command or query handler.</param>
internal sealed class Declaration(HandlerKinds kind, string name, ITypeSymbol? message)
{
    private static readonly Declaration AssumedCommandHandler = new(HandlerKinds.Command, "a handler", null);

    public HandlerKinds Kind => kind;

    public string Name => name;

    public ITypeSymbol? Message => message;

    /// <inheritdoc cref="Step.ReturnsState" />
    public bool ReturnsState { get; private init; }

    /// <summary>
    /// Returns the declaration that encloses a lambda or method group, or null. A delegate that is stored in a local or a field, returned,
    /// or passed to the base class may be declared as a handler later, so it is treated as a command handler.
    /// </summary>
    public static Declaration? Enclosing(IOperation function)
    {
        for (var at = function.Parent; at is not null and not IAnonymousFunctionOperation and not IBlockOperation; at = at.Parent)
        {
            // The factory of the previous version is construction code, which declares its own handlers.
            if (at is IArgumentOperation { Parameter: { Ordinal: 0, ContainingSymbol: { Name: "Upgrade", ContainingType.Name: "Aggregate" } } })
                return null;
            if (at is IInvocationOperation { TargetMethod: { MethodKind: MethodKind.Ordinary } method }
                && method.ContainingType is { Name: "StateMachineActor" or "StateMachineBase" or "Aggregate" or "AggregateBase" })
                return Of(method);
            if (at is IInvocationOperation { TargetMethod.MethodKind: MethodKind.Constructor })
                return AssumedCommandHandler;
            if (at is IVariableInitializerOperation or IAssignmentOperation or IFieldInitializerOperation or IPropertyInitializerOperation
                or IReturnOperation)
                return function.Parent is IDelegateCreationOperation delegated && delegated.Parent == at ? AssumedCommandHandler : null;
        }

        return null;
    }

    private static Declaration Of(IMethodSymbol method)
    {
        var kind = method.Name switch
        {
            "Query" => HandlerKinds.Query,
            "Snapshot" => HandlerKinds.Snapshot,
            "Digest" => HandlerKinds.Digest,
            "Upgrade" when method.ContainingType.Name == "Aggregate" => HandlerKinds.Upgrade,
            _ => HandlerKinds.Command,
        };
        var message = kind is HandlerKinds.Command or HandlerKinds.Query ? method.TypeArguments.FirstOrDefault() : null;
        return new Declaration(kind, message is null ? method.Name : $"{method.Name}<{message.Name}>", message)
        {
            ReturnsState = method is { Name: "Event", ContainingType.Name: "Aggregate" },
        };
    }
}
