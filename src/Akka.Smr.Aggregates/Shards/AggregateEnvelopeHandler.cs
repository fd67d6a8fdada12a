using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Types;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>A shard's handler for envelopes of one type. Whether an envelope is supported depends on the message inside it.</summary>
/// <param name="aggregateHandlers">The handlers of the aggregate.</param>
/// <param name="run">Executes an envelope.</param>
/// <param name="isQuery">True if the envelopes contain queries.</param>
internal sealed class AggregateEnvelopeHandler<T>(HandlerTable aggregateHandlers, Func<T, object?> run, bool isQuery)
    : Handler(typeof(T), isQuery)
    where T : AggregateEnvelope
{
    /// <summary>Further types that an envelope may contain when payload types are restricted.</summary>
    public IReadOnlyList<Type> ImportedTypes { get; init; } = [];

    public override IEnumerable<Type> MessageTypes => aggregateHandlers.MessageTypes.Concat(ImportedTypes);

    public override object? Run(object message) => run((T)message);

    public override string? ValidationError(object message)
    {
        if (message is AggregateEffectResult { Message: EffectCompleted })
            return null;
        var content = ((AggregateEnvelope)message).Message;
        var handler = aggregateHandlers.For(content);
        return handler?.IsQuery == IsQuery
            ? null
            : $"{UnionType.Describe(content)} is {(handler is null ? "not handled" : IsQuery ? "a command" : "a query")} here.";
    }

    public override bool Converts(object message) =>
        ((AggregateEnvelope)message).Message is var content && aggregateHandlers.For(content)?.Converts(content) == true;

    // Commands and queries go into one list, because a proxy matches them in declaration order, as the aggregate does.
    protected override HandlerTable? Wrapped => typeof(T) == typeof(AggregateCommand) ? aggregateHandlers : null;

    public override Handler Copy() =>
        new AggregateEnvelopeHandler<T>(aggregateHandlers.Copy(), run, IsQuery) { ImportedTypes = ImportedTypes };
}
