using Akka.Smr.Analyzers.CallGraph;
using Akka.Smr.Analyzers.Detectors;
using Akka.Smr.Analyzers.Rules;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.States;

/// <summary>Tracks how handlers use the instance fields and auto-properties of aggregate classes.</summary>
internal sealed class AggregateFields
{
    private readonly Dictionary<ISymbol, HandlerKinds> _readBy = new(SymbolEqualityComparer.Default);
    private readonly List<IMemberReferenceOperation> _writes = [];

    /// <summary>Records the accesses of a function.</summary>
    public void Add(Function function, HandlerKinds kind)
    {
        foreach (var operation in function.Operations)
        {
            if (kind != HandlerKinds.Construction && KeptBy(operation) is IMemberReferenceOperation written && IsField(written.Member))
                _writes.Add(written);
            if (operation is IMemberReferenceOperation read && IsField(read.Member) && IsRead(read))
                _readBy[read.Member.OriginalDefinition] = ReadersOf(read.Member) | kind;
        }
    }

    /// <summary>Reports the fields through which data passes from one handler to a later one.</summary>
    public void Check(Report report)
    {
        // A collection that a handler clears is a buffer.
        var buffers = _writes.FindAll(write => write.Parent is IInvocationOperation { TargetMethod.Name: "Clear" });
        foreach (var write in _writes.Where(write => !write.Member.IsCache() && !buffers.Exists(one => one.Member.IsSame(write.Member))))
        {
            if ((ReadersOf(write.Member) & ~HandlerKinds.Construction) != 0)
                report.Add(StateRules.AggregateField, write);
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
            if (field is not null && IsField(field))
                return (ReadersOf(field) & HandlerKinds.All) == 0;
        }

        return false;
    }

    private HandlerKinds ReadersOf(ISymbol field) =>
        _readBy.TryGetValue(field.OriginalDefinition, out var kinds) ? kinds : HandlerKinds.None;

    private static bool IsField(ISymbol member) =>
        !member.IsStatic && member.IsInSource() && member.ContainingType.IsOrDerivesFrom(Report.Aggregate)
        && (member is IFieldSymbol || (member is IPropertySymbol property && Members.BackingFieldOf(property) is not null));

    /// <summary>
    /// Returns the variable or collection in which an operation keeps data. A dictionary may be a cache, unless its key is the aggregate.
    /// </summary>
    private static IOperation? KeptBy(IOperation operation)
    {
        if (Members.CollectionChangedBy(operation) is not { } collection)
            return Members.AssignedBy(operation);
        var isKeyed = collection.Type is INamedTypeSymbol { TypeArguments.Length: 2 };
        return !isKeyed || operation.Descendants().Any(
            part => part is IPropertyReferenceOperation { Property.Name: "Id" } id && id.Property.ContainingType.Is(Report.Aggregate))
            ? collection
            : null;
    }

    /// <summary>Returns true if the value is used for more than updating the field itself, or for a log or a metric.</summary>
    private static bool IsRead(IMemberReferenceOperation reference)
    {
        var element = reference.Parent is IPropertyReferenceOperation { Property.IsIndexer: true } or IArrayElementReferenceOperation;
        var accessed = element ? reference.Parent! : reference;
        var isWritten = accessed.Parent is IIncrementOrDecrementOperation
            || (accessed.Parent is IAssignmentOperation assignment && assignment.Target == accessed)
            || (reference.Parent is { } call && Members.CollectionChangedBy(call) == reference);
        return !(isWritten && accessed.Parent!.Parent is IExpressionStatementOperation) && ValueFlow.Of(reference) != ValueSinks.Logged;
    }
}
