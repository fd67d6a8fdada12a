using Akka.Smr.Analyzers.CallGraph;
using Akka.Smr.Analyzers.Detectors;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.States;

/// <summary>Judges subscriptions to the C# events of stored types, whose subscribers JSON does not store.</summary>
/// <param name="code">The project.</param>
/// <param name="methods">The methods of the stored types.</param>
/// <param name="restoring">The functions that take or restore a snapshot.</param>
internal sealed class Subscriptions(Code code, IEnumerable<IMethodSymbol> methods, IEnumerable<ISymbol> restoring)
{
    private List<IEventAssignmentOperation>? _renewals;

    /// <summary>The subscriptions that are made again when a state is read.</summary>
    private List<IEventAssignmentOperation> Renewals => _renewals ??=
    [
        .. SubscriptionsIn(restoring.Concat(methods.Where(method =>
            method.MethodKind == MethodKind.PropertySet || method.HasAttribute("OnDeserialized")
            || (IsCalledByReader(method) && !method.Parameters.IsEmpty)))),
        .. SubscriptionsIn(methods.Where(method => IsCalledByReader(method) && method.Parameters.IsEmpty)).Where(one => !IsReplaced(one)),
    ];

    /// <summary>Returns true for a lasting subscription that may change the state, and that nothing makes again.</summary>
    public bool IsLost(IEventAssignmentOperation subscription) =>
        !IsTemporary(subscription) && MayChangeState(subscription.HandlerValue)
        && !Renewals.Exists(renewal => HaveSameEvent(renewal, subscription));

    private static bool HaveSameEvent(IEventAssignmentOperation one, IEventAssignmentOperation other) =>
        (one.EventReference as IEventReferenceOperation)?.Event.IsSame((other.EventReference as IEventReferenceOperation)?.Event) == true;

    private static bool IsCalledByReader(IMethodSymbol method)
    {
        if (method.MethodKind != MethodKind.Constructor)
            return false;
        var all = method.ContainingType.InstanceConstructors;
        var chosen = all.FirstOrDefault(one => one.HasAttribute("JsonConstructor"))
            ?? all.FirstOrDefault(one => one is { Parameters.IsEmpty: true, DeclaredAccessibility: Accessibility.Public });
        return chosen is null || chosen.IsSame(method);
    }

    // After the constructor, the reader assigns another object to each stored member.
    private static bool IsReplaced(IEventAssignmentOperation subscription) =>
        subscription.EventReference is IEventReferenceOperation { Instance: IMemberReferenceOperation { Member: var member } }
        && !member.IsCache() && (SerializedMembers.TypeOf(member) is not null || member.HasAttribute("JsonProperty"));

    private static bool IsTemporary(IEventAssignmentOperation subscription)
    {
        IOperation function = subscription;
        while (function is { Parent: { } parent } and not (IAnonymousFunctionOperation or ILocalFunctionOperation))
            function = parent;
        return function.Descendants().OfType<IEventAssignmentOperation>().Any(other => !other.Adds && HaveSameEvent(other, subscription));
    }

    private static bool ChangesState(IOperation operation) => operation switch
    {
        IInvocationOperation { TargetMethod: var method }
            when DigestSinks.Contains(method) || method.MethodKind == MethodKind.DelegateInvoke => true,
        IMethodReferenceOperation group => StaticStateDetector.Mutates(group.Method) && IsMember(group.Instance),
        _ => IsMember(Members.CollectionChangedBy(operation) ?? Members.AssignedBy(operation)),
    };

    private static bool IsMember(IOperation? target) => target is IMemberReferenceOperation
    {
        Instance: not (null or IInstanceReferenceOperation { ReferenceKind: InstanceReferenceKind.ImplicitReceiver }),
    };

    private bool MayChangeState(IOperation handler) =>
        handler.WithoutConversions() is not IDelegateCreationOperation || WithCallees([handler]).Any(ChangesState);

    private IEnumerable<IEventAssignmentOperation> SubscriptionsIn(IEnumerable<ISymbol> functions) =>
        WithCallees(functions.Where(code.Declares).SelectMany(code.BodiesOf)).OfType<IEventAssignmentOperation>().Where(one => one.Adds);

    /// <summary>Returns the operations of some code, and of everything that it calls in the project.</summary>
    private IEnumerable<IOperation> WithCallees(IEnumerable<IOperation> bodies)
    {
        var seen = new HashSet<ISymbol>(SymbolEqualityComparer.Default);
        for (var pending = new Queue<IOperation>(bodies); pending.Count > 0;)
        {
            foreach (var operation in pending.Dequeue().DescendantsAndSelf())
            {
                yield return operation;

                // A parameterless constructor cannot reach an object that was read.
                if (operation is IObjectCreationOperation { Arguments.IsEmpty: true })
                    continue;
                var targets = Call.In(operation).Select(call => call.Target.OriginalDefinition)
                    .Where(target => code.Declares(target) && seen.Add(target));
                foreach (var body in targets.SelectMany(code.BodiesOf))
                    pending.Enqueue(body);
            }
        }
    }
}
