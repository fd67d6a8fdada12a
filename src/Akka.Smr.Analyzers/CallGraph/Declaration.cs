using Akka.Smr.Analyzers.Detectors;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.CallGraph;

/// <summary>Describes a function that the constructor of a state machine declares as a handler.</summary>
/// <param name="kind">The kind of handler.</param>
/// <param name="name">The name used in diagnostic messages.</param>
/// <param name="message">The message type, for a command or query handler.</param>
internal sealed class Declaration(HandlerKinds kind, string name, ITypeSymbol? message)
{
    public const string DecisionType = "Akka.Smr.Aggregates.Decision`1";

    private static readonly Declaration AssumedCommandHandler = new(HandlerKinds.Command, "a handler", null);
    private static readonly Declaration AssumedDecision = new(HandlerKinds.Decision, "a handler", null);
    private static readonly Declaration AssumedAsyncDecision = new(HandlerKinds.AsyncDecision, "a handler", null);

    public HandlerKinds Kind => kind;

    public string Name => name;

    public ITypeSymbol? Message => message;

    /// <inheritdoc cref="Step.ReturnsState" />
    public bool ReturnsState { get; private init; }

    /// <inheritdoc cref="Step.ReturnsResult" />
    public bool ReturnsResult { get; private init; }

    /// <inheritdoc cref="Step.StateAccess" />
    public StateAccess StateAccess { get; private init; }

    /// <summary>
    /// Returns the declaration that encloses a lambda or method group, or null. A delegate that is stored in a local or a field, returned,
    /// or passed to the base class may be declared as a handler later, so it is treated as a command handler.
    /// </summary>
    public static Declaration? Enclosing(IOperation function)
    {
        var signature = (function as IAnonymousFunctionOperation)?.Symbol ?? (function as IMethodReferenceOperation)?.Method;
        for (var at = function.Parent; at is not null and not IAnonymousFunctionOperation and not IBlockOperation; at = at.Parent)
        {
            // The factory of the previous version is construction code, which declares its own handlers.
            if (at is IArgumentOperation { Parameter: { Ordinal: 0, ContainingSymbol: { Name: "Upgrade" } upgrade } }
                && upgrade.ContainingType.Name is "Aggregate" or "TableStateMachine")
                return null;
            if (at is IInvocationOperation { TargetMethod: { MethodKind: MethodKind.Ordinary } method }
                && method.ContainingType.Name
                    is "StateMachineActor" or "TableStateMachine" or "StateMachineBase" or "Aggregate" or "AggregateBase")
                return Of(method, signature, isArgument: function.Parent?.Parent?.Parent == at);
            if (at is IInvocationOperation { TargetMethod.MethodKind: MethodKind.Constructor })
                return Assumed(signature);
            if (at is IVariableInitializerOperation or IAssignmentOperation or IFieldInitializerOperation or IPropertyInitializerOperation
                or IReturnOperation)
                return function.Parent is IDelegateCreationOperation delegated && delegated.Parent == at ? Assumed(signature) : null;
        }

        return null;
    }

    /// <summary>Only an aggregate's command handler returns a decision.</summary>
    private static Declaration Assumed(IMethodSymbol? signature) => signature?.ReturnType switch
    {
        var result when result.Is(DecisionType) => AssumedDecision,
        INamedTypeSymbol { Name: "Task", TypeArguments.Length: 1 } task when task.TypeArguments[0].Is(DecisionType) => AssumedAsyncDecision,
        _ => AssumedCommandHandler,
    };

    private static Declaration Of(IMethodSymbol method, IMethodSymbol? signature, bool isArgument)
    {
        var isAggregate = method.ContainingType.Name is "Aggregate" or "AggregateBase";
        var kind = method.Name switch
        {
            "Query" => HandlerKinds.Query,
            "Snapshot" => HandlerKinds.Snapshot,
            "Digest" => HandlerKinds.Digest,
            "Upgrade" when method.ContainingType.Name == "Aggregate" => HandlerKinds.Upgrade,
            "Command" or "Tag" when isAggregate => HandlerKinds.Decision,
            "CommandAsync" when isAggregate => HandlerKinds.AsyncDecision,
            _ => HandlerKinds.Command,
        };
        var hasMessage = (kind & (HandlerKinds.Command | HandlerKinds.Query | HandlerKinds.Decisions)) != 0;
        var message = hasMessage ? method.TypeArguments.FirstOrDefault() : null;
        var takesState = method.ContainingType.TypeArguments.FirstOrDefault() is { } state
            && SymbolEqualityComparer.Default.Equals(signature?.Parameters.FirstOrDefault()?.Type, state);
        return new Declaration(kind, message is null ? method.Name : $"{method.Name}<{message.Name}>", message)
        {
            ReturnsState = method is { Name: "Event", ContainingType.Name: "Aggregate" },

            // A wrapper, or a later step of a split handler, may drop the value.
            ReturnsResult = isArgument && kind == HandlerKinds.Command && method is { Name: "Command" or "Event", Parameters.Length: 1 },
            StateAccess = method.Name switch
            {
                _ when !takesState => StateAccess.None,
                "Event" => StateAccess.Applies,
                "Command" when !isAggregate => StateAccess.Replaces,
                "Command" or "CommandAsync" or "Query" => StateAccess.Reads,
                _ => StateAccess.None,
            },
        };
    }
}
