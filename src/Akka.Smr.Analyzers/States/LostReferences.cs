using Akka.Smr.Analyzers.CallGraph;
using Akka.Smr.Analyzers.Detectors;
using Akka.Smr.Analyzers.Rules;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.States;

/// <summary>
/// Reports code that relies on a reference which a deserialized object lacks: see <see cref="StaticInstances"/> and
/// <see cref="Subscriptions"/>. A node sees only the types, and cannot tell whether any code relies on it.
/// </summary>
internal sealed class LostReferences(Code code, Implementations implementations, StoredTypes stored, Report report)
{
    private readonly bool _mayUseHyperion = stored.MayUseHyperion;

    /// <summary>Checks the functions that handlers reach, and all methods of the types that handlers read.</summary>
    /// <param name="functions">The functions that constructors and handlers reach.</param>
    /// <param name="restoring">Those that take or restore a snapshot.</param>
    public void Check(IReadOnlyCollection<Function> functions, IEnumerable<ISymbol> restoring)
    {
        var operations = functions.SelectMany(function => function.Operations).ToList();
        var types = TypesRead(operations);

        // The call graph does not follow a virtual call with several implementations.
        var methods = types.SelectMany(type => type.GetMembers().OfType<IMethodSymbol>()).Where(code.Declares).ToList();
        operations.AddRange(methods.SelectMany(code.BodiesOf).SelectMany(body => body.DescendantsAndSelf()));
        var instances = new StaticInstances(code, types, _mayUseHyperion);
        foreach (var reference in operations.OfType<IMemberReferenceOperation>())
        {
            if (instances.ObjectionTo(reference) is { } objection)
                Add(StateRules.CopiedInstance, reference, reference.Member.DisplayName(), objection);
        }

        // Hyperion stores subscribers.
        if (_mayUseHyperion)
            return;
        var subscriptions = new Subscriptions(code, methods, restoring);
        foreach (var assignment in operations.OfType<IEventAssignmentOperation>())
        {
            if (assignment is { Adds: true, EventReference: IEventReferenceOperation { Instance: not null, Event: var subscribed } source }
                && (IsRead(subscribed.ContainingType) || IsRead(source.Instance.Type)) && subscriptions.IsLost(assignment))
                Add(StateRules.LostSubscriber, source, subscribed.DisplayName());
        }

        bool IsRead(ITypeSymbol? type) => type is not null && types.Contains(type.OriginalDefinition);
    }

    private static ITypeSymbol? StateOf(INamedTypeSymbol machine) => AggregateStates.StateOf(machine)
        ?? machine.WithBaseTypes().FirstOrDefault(level => level.Is("Akka.Smr.StateMachines.StateMachineActor`1"))?.TypeArguments[0];

    private static ITypeSymbol? ReadBy(IMethodSymbol method) => method.Name switch
    {
        not ("Command" or "CommandAsync" or "Query" or "Event" or "Snapshot" or "Table") => null,
        _ when !Report.IsReplicated(method.ContainingType) || !method.ContainingType.IsIn("Akka.Smr") => null,
        "Table" => method.TypeArguments.LastOrDefault(),
        _ => method.TypeArguments.FirstOrDefault(),
    };

    /// <summary>Returns the definitions of the types that handlers get from a serializer, and their base classes.</summary>
    private HashSet<ITypeSymbol> TypesRead(List<IOperation> operations)
    {
        var expanded = new HashSet<ITypeSymbol>(SymbolEqualityComparer.Default);
        var types = implementations.Types.Where(Report.IsReplicated).Select(StateOf)
            .Concat(operations.OfType<IInvocationOperation>().Select(call => ReadBy(call.TargetMethod))).OfType<ITypeSymbol>()
            .SelectMany(root => SerializedMembers.TypesIn(root, type => expanded.Add(type) ? PartsOf(type) : []))
            .OfType<INamedTypeSymbol>().Where(IsStoredByMembers).SelectMany(type => type.WithBaseTypes());
        return new HashSet<ITypeSymbol>(types.Select(type => type.OriginalDefinition), SymbolEqualityComparer.Default);
    }

    private bool IsStoredByMembers(INamedTypeSymbol type) =>
        type.ContainingAssembly?.Name is not ("Akka" or "Akka.Smr" or "Akka.Smr.Aggregates") && !stored.HasOwnSerializer(type);

    private IEnumerable<ITypeSymbol> PartsOf(ITypeSymbol type) => type switch
    {
        INamedTypeSymbol named when !named.IsIn("System") => IsStoredByMembers(named)
            ? named.WithBaseTypes().SelectMany(level => level.IsIn("System") ? level.TypeArguments : level.GetMembers().Select(TypeOf))
                .OfType<ITypeSymbol>().Concat(implementations.AlternativesOf(named))
            : [],
        _ => SerializedMembers.PartsOf(type),
    };

    private ITypeSymbol? TypeOf(ISymbol member) => member.IsStatic || member.IsCache() ? null
        : member.HasAttribute("JsonProperty", "JsonInclude", "DataMember") || (_mayUseHyperion && member is IFieldSymbol)
            ? (member as IFieldSymbol)?.Type ?? (member as IPropertySymbol)?.Type
            : SerializedMembers.TypeOf(member);

    private void Add(DiagnosticDescriptor rule, IOperation at, params object[] arguments) =>
        report.Add(Diagnostic.Create(rule, at.Syntax.GetLocation(), arguments));
}
