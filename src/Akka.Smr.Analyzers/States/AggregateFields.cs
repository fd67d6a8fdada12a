using Akka.Smr.Analyzers.CallGraph;
using Akka.Smr.Analyzers.Detectors;
using Akka.Smr.Analyzers.Rules;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.States;

/// <summary>
/// Tracks how handlers use the instance fields and auto-properties of aggregate classes and table state machines, and the variables that
/// they capture from a table state machine's constructor.
/// </summary>
internal sealed class AggregateFields
{
    private const string TableType = "Akka.Smr.StateMachines.Table`2";
    private const string InAggregate =
        "is shared by all aggregates of a shard, and is neither replicated nor persisted: keep the data in the state";
    private const string InTableMachine = "is neither saved nor rolled back, so a restart resets it: keep the data in a table";

    private readonly Dictionary<ISymbol, HandlerKinds> _readBy = new(SymbolEqualityComparer.Default);
    private readonly List<(IOperation Reference, ISymbol Variable)> _writes = [];

    /// <summary>Records the accesses of a function.</summary>
    public void Add(Function function, HandlerKinds kind)
    {
        foreach (var operation in function.Operations)
        {
            if (kind != HandlerKinds.Construction && KeptBy(operation) is { } target && VariableOf(target) is { } written)
                _writes.Add((target, written));
            if (VariableOf(operation) is { } read && IsRead(operation))
                _readBy[read.OriginalDefinition] = ReadersOf(read) | kind;
        }
    }

    /// <summary>Reports the fields through which data passes from one handler to a later one.</summary>
    public void Check(Report report)
    {
        // A collection that a handler clears is a buffer.
        var buffers = _writes.FindAll(write => write.Reference.Parent is IInvocationOperation { TargetMethod.Name: "Clear" });
        foreach (var (reference, variable) in _writes)
        {
            if (!variable.IsCache() && !buffers.Exists(one => one.Variable.IsSame(variable))
                && (ReadersOf(variable) & ~HandlerKinds.Construction) != 0)
                report.Add(StateRules.AggregateField, reference, IsInTableMachine(variable) ? InTableMachine : InAggregate);
        }
    }

    /// <summary>Returns true if a value initializes a field that only the leader's command handlers read, so that it may differ.</summary>
    public bool IsOnlyForDecisions(IOperation value)
    {
        for (var at = value.Parent; at is not null and not IBlockOperation; at = at.Parent)
        {
            ISymbol? field = at switch
            {
                IFieldInitializerOperation initializer => initializer.InitializedFields.FirstOrDefault(),
                IPropertyInitializerOperation initializer => initializer.InitializedProperties.FirstOrDefault(),
                ISimpleAssignmentOperation { Target: IMemberReferenceOperation target } => target.Member,
                _ => null,
            };
            if (field is not null && IsField(field, Report.Aggregate))
                return (ReadersOf(field) & HandlerKinds.All) == 0;
        }

        return false;
    }

    private HandlerKinds ReadersOf(ISymbol field) =>
        _readBy.TryGetValue(field.OriginalDefinition, out var kinds) ? kinds : HandlerKinds.None;

    /// <summary>Returns the tracked field or variable that an operation refers to, or null.</summary>
    private static ISymbol? VariableOf(IOperation operation) => operation switch
    {
        IMemberReferenceOperation { Member: var member } when IsField(member, Report.Aggregate) || IsField(member, Report.TableMachine) =>
            member,
        ILocalReferenceOperation { Local: var local } when IsOfTableConstructor(local) => local,
        IParameterReferenceOperation { Parameter: var parameter } when IsOfTableConstructor(parameter) => parameter,
        _ => null,
    };

    private static bool IsInTableMachine(ISymbol variable) => variable.ContainingType.IsOrDerivesFrom(Report.TableMachine);

    private static bool IsOfTableConstructor(ISymbol variable) =>
        variable.ContainingSymbol is IMethodSymbol { MethodKind: MethodKind.Constructor } && IsInTableMachine(variable);

    private static bool IsField(ISymbol member, string baseType) =>
        !member.IsStatic && member.IsInSource() && member.ContainingType.IsOrDerivesFrom(baseType)
        && (member is IFieldSymbol || (member is IPropertySymbol property && Members.BackingFieldOf(property) is not null));

    /// <summary>
    /// Returns the variable or collection in which an operation keeps data. An aggregate's dictionary may be a cache, unless its key is
    /// the aggregate.
    /// </summary>
    private static IOperation? KeptBy(IOperation operation)
    {
        if (Members.CollectionChangedBy(operation) is not { } collection)
            return Members.AssignedBy(operation);
        if (VariableOf(collection) is { } variable && IsInTableMachine(variable))
            return collection.Type.Is(TableType) ? null : collection;
        var isKeyed = collection.Type is INamedTypeSymbol { TypeArguments.Length: 2 };
        return !isKeyed || operation.Descendants().Any(
            part => part is IPropertyReferenceOperation { Property.Name: "Id" } id && id.Property.ContainingType.Is(Report.Aggregate))
            ? collection
            : null;
    }

    /// <summary>Returns true if the value is used for more than updating the field itself, or for a log or a metric.</summary>
    private static bool IsRead(IOperation reference)
    {
        var element = reference.Parent is IPropertyReferenceOperation { Property.IsIndexer: true } or IArrayElementReferenceOperation;
        var accessed = element ? reference.Parent! : reference;
        var isWritten = accessed.Parent is IIncrementOrDecrementOperation
            || (accessed.Parent is IAssignmentOperation assignment && assignment.Target == accessed)
            || (reference.Parent is { } call && Members.CollectionChangedBy(call) == reference);
        return !(isWritten && accessed.Parent!.Parent is IExpressionStatementOperation) && ValueFlow.Of(reference) != ValueSinks.Logged;
    }
}
