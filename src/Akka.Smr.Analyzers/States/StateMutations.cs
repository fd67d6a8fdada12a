using Akka.Smr.Analyzers.CallGraph;
using Akka.Smr.Analyzers.Detectors;
using Akka.Smr.Analyzers.Rules;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.States;

/// <summary>
/// Finds the operations with which a handler changes the state object that it was given, or an object in it. A change in a method that the
/// handler calls is reported at the call.
/// </summary>
internal sealed class StateMutations(Code code, Implementations implementations)
{
    /// <summary>Bounds the search through variables, which may be circular in code that does not compile.</summary>
    private const int MaxDepth = 16;

    private static readonly HashSet<string> ElementMethods = new(StringComparer.Ordinal)
    {
        "ElementAt", "Find", "First", "FirstOrDefault", "GetValueOrDefault", "Last", "LastOrDefault", "Peek", "Single", "SingleOrDefault",
    };

    // By parameter, or by method for the object on which it is called.
    private readonly Dictionary<ISymbol, bool> _isMutated = new(SymbolEqualityComparer.Default);

    /// <summary>Reports the mutations of a handler whose first parameter is the state.</summary>
    public void Check(Step handler, Report report)
    {
        if (handler.StateAccess == StateAccess.None || handler.Symbol is not IMethodSymbol { Parameters.Length: > 0 } method)
            return;
        List<IOperation> bodies = handler.Lambda is { } lambda ? [lambda.Body] : [.. code.BodiesOf(method)];
        var mayApplyEvents = (handler.Kind & HandlerKinds.Decisions) != 0 && bodies.Exists(MayPersist);
        foreach (var mutation in In(bodies, method.Parameters[0]))
        {
            if (handler.StateAccess == StateAccess.Applies)
                report.Add(StateRules.CopiedState, mutation);
            else if (!(mayApplyEvents && IsCallOnRoot(mutation, method.Parameters[0])))
                report.Add(StateRules.Mutation, mutation, AdviceFor(handler));
        }
    }

    /// <summary>Returns true if a command handler gets a decision from any other method than <c>Reply</c> and <c>Refuse</c>.</summary>
    private static bool MayPersist(IOperation body) => body.DescendantsAndSelf().Any(operation =>
        operation is IInvocationOperation { TargetMethod.Name: not ("Reply" or "Refuse") } call && call.Type.Is(Declaration.DecisionType));

    /// <summary>
    /// Returns true for a method of the project that is called on the state itself, or gets it as an argument. An aggregate root raises and
    /// applies its events in such methods, and the leader checks that those events give the same state.
    /// </summary>
    private static bool IsCallOnRoot(IOperation mutation, ISymbol state) =>
        mutation is IInvocationOperation call && call.TargetMethod.OriginalDefinition.IsInSource()
        && call.Arguments.Select(argument => (IOperation?)argument.Value).Append(call.Instance)
            .Any(value => value?.WithoutConversions() is IParameterReferenceOperation reference && reference.Parameter.IsSame(state));

    private static string AdviceFor(Step handler) => handler switch
    {
        { Kind: HandlerKinds.Query } => "but a query is not replicated: compute the reply without changing the state",
        { StateAccess: StateAccess.Reads } =>
            "but the handler has a private copy, so the change is discarded: persist an event, and change the state in its handler",
        _ => "so a command that fails cannot be rolled back: return a new state, or derive from the non-generic StateMachineActor",
    };

    /// <param name="bodies">The code to search.</param>
    /// <param name="root">The parameter that refers to the state, or the method whose <c>this</c> does.</param>
    private List<IOperation> In(IEnumerable<IOperation> bodies, ISymbol root)
    {
        var operations = bodies.SelectMany(body => body.DescendantsAndSelf()).ToList();

        // After `state = state.Copy()`, the parameter refers to the handler's own object.
        if (operations.Exists(
            other => other is IAssignmentOperation { Target: IParameterReferenceOperation target } && target.Parameter.IsSame(root)))
            return [];
        return operations.FindAll(operation => Mutates(operation, root));
    }

    private bool Mutates(IOperation operation, ISymbol root)
    {
        if (Members.CollectionChangedBy(operation) is { } collection)
            return collection.Type is { IsReferenceType: true } && IsPartOf(root, collection);
        if (Members.AssignedBy(operation) is IMemberReferenceOperation member)
            return !member.Member.IsCache() && IsShared(root, member.Instance);
        if (operation is not IInvocationOperation call || !call.TargetMethod.ContainingAssembly.IsSame(code.Compilation.Assembly)
            || implementations.Of(call.TargetMethod) is not IMethodSymbol target)
            return false;
        return (IsPartOf(root, call.Instance) && IsMutatedBy(target, target)) || call.Arguments.Any(argument =>
            argument.Parameter is { } parameter && parameter.Ordinal < target.Parameters.Length && IsPartOf(root, argument.Value)
            && IsMutatedBy(target, target.Parameters[parameter.Ordinal]));
    }

    private bool IsMutatedBy(IMethodSymbol method, ISymbol root)
    {
        if (_isMutated.TryGetValue(root, out var known))
            return known;

        // The provisional entry ensures that a recursive method is analyzed only once.
        _isMutated.Add(root, false);
        return _isMutated[root] = In(code.BodiesOf(method), root).Count > 0;
    }

    /// <summary>Returns true if writing a member of this object changes the state. A struct in a variable is a copy.</summary>
    private static bool IsShared(ISymbol root, IOperation? owner) => owner switch
    {
        { Type.IsReferenceType: true } => IsPartOf(root, owner),
        IFieldReferenceOperation field => !field.Field.IsCache() && IsShared(root, field.Instance),
        IArrayElementReferenceOperation element => IsPartOf(root, element.ArrayReference),
        _ => false,
    };

    /// <summary>Returns true if the value is certainly the state, or is reached from it without being copied.</summary>
    private static bool IsPartOf(ISymbol root, IOperation? value, int depth = 0) => depth < MaxDepth && value switch
    {
        IParameterReferenceOperation parameter => parameter.Parameter.IsSame(root),
        IInstanceReferenceOperation { ReferenceKind: InstanceReferenceKind.ContainingTypeInstance } => root is IMethodSymbol,
        null => false,
        _ => IsPartOf(root, OwnerOf(value), depth + 1),
    };

    private static IOperation? OwnerOf(IOperation value) => value switch
    {
        IMemberReferenceOperation member when member.Member.IsCache() => null,
        IFieldReferenceOperation field => field.Instance,

        // A computed property may return a copy.
        IPropertyReferenceOperation { Property: var property } reference
            when !property.IsInSource() || Members.BackingFieldOf(property) is not null => reference.Instance,
        IArrayElementReferenceOperation element => element.ArrayReference,
        IConversionOperation { OperatorMethod: null } conversion => conversion.Operand,
        IInvocationOperation call when ElementMethods.Contains(call.TargetMethod.Name) && call.TargetMethod.ContainingType.IsIn("System") =>
            call.Instance ?? call.Arguments.FirstOrDefault()?.Value,
        IConditionalAccessInstanceOperation => TestedBy(value),
        ILocalReferenceOperation local => SourceOf(local),
        _ => null,
    };

    /// <summary>Returns <c>a</c> for the receiver in <c>a?.b</c>.</summary>
    private static IOperation? TestedBy(IOperation receiver)
    {
        for (var at = receiver; at.Parent is { } parent; at = parent)
        {
            if (parent is IConditionalAccessOperation access && access.WhenNotNull == at)
                return access.Operation;
        }

        return null;
    }

    /// <summary>Returns the only value that a variable gets, or the collection from which it gets its values.</summary>
    private static IOperation? SourceOf(ILocalReferenceOperation variable)
    {
        var uses = ValueFlow.UsesOf(variable.Local, variable).ToList();
        if (uses.Exists(use => use.Parent is IAssignmentOperation assignment && assignment.Target == use))
            return null;
        if (uses.Find(use => use.Parent is IDeclarationExpressionOperation)?.Parent?.Parent
            is IArgumentOperation { Parent: IInvocationOperation { TargetMethod.Name: "TryGetValue" } lookup })
            return lookup.Instance;
        return ValueFlow.InitializerOf(variable.Local, variable) ?? ValueFlow.EnclosingMethod(variable).Descendants()
            .OfType<IForEachLoopOperation>().FirstOrDefault(loop => loop.Locals.Any(local => local.IsSame(variable.Local)))?.Collection;
    }
}
