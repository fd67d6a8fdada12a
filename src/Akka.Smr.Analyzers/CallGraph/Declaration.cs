using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.CallGraph;

/// <summary>What the constructor of a state machine declares a function to be.</summary>
/// <param name="role">For what it is run.</param>
/// <param name="name">What messages call it.</param>
/// <param name="message">What it takes, if it is a handler.</param>
internal sealed class Declaration(HandlerKinds role, string name, ITypeSymbol? message)
{
    private static readonly Declaration Kept = new(HandlerKinds.Command, "a handler", null);

    public HandlerKinds Role => role;

    public string Name => name;

    public ITypeSymbol? Message => message;

    /// <inheritdoc cref="Step.ReturnsState" />
    public bool ReturnsState { get; private init; }

    /// <summary>
    /// The declaration that a lambda or a method's name stands in, or null. What is kept in a local or a field, returned, or given to
    /// the base class may be declared there: it counts as a command's.
    /// </summary>
    public static Declaration? Around(IOperation function)
    {
        for (var at = function.Parent; at is not null and not IAnonymousFunctionOperation and not IBlockOperation; at = at.Parent)
        {
            // What makes the version before is a construction, with handlers of its own.
            if (at is IArgumentOperation { Parameter: { Ordinal: 0, ContainingSymbol: { Name: "Upgrade", ContainingType.Name: "Aggregate" } } })
                return null;
            if (at is IInvocationOperation { TargetMethod: { MethodKind: MethodKind.Ordinary } method } && method.ContainingType is { Name: "StateMachineActor" or "StateMachineBase" or "Aggregate" or "AggregateBase" })
                return Of(method);
            if (at is IInvocationOperation { TargetMethod.MethodKind: MethodKind.Constructor })
                return Kept;
            if (at is IVariableInitializerOperation or IAssignmentOperation or IFieldInitializerOperation or IPropertyInitializerOperation or IReturnOperation)
                return function.Parent is IDelegateCreationOperation delegated && delegated.Parent == at ? Kept : null;
        }

        return null;
    }

    private static Declaration Of(IMethodSymbol method)
    {
        var role = method.Name switch
        {
            "Query" => HandlerKinds.Query,
            "Snapshot" => HandlerKinds.Snapshot,
            "Digest" => HandlerKinds.Digest,
            "Upgrade" when method.ContainingType.Name == "Aggregate" => HandlerKinds.Upgrade,
            _ => HandlerKinds.Command,
        };
        var message = role is HandlerKinds.Command or HandlerKinds.Query ? method.TypeArguments.FirstOrDefault() : null;
        return new Declaration(role, message is null ? method.Name : $"{method.Name}<{message.Name}>", message)
        {
            ReturnsState = method is { Name: "Event", ContainingType.Name: "Aggregate" },
        };
    }
}
