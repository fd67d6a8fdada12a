using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>What a shard does with carriers of one type: whether it can depends on what they carry.</summary>
/// <param name="carried">The handlers of the aggregate.</param>
/// <param name="run">Runs it.</param>
/// <param name="isQuery">Whether it carries queries.</param>
internal sealed class AggregateEnvelopeHandler<T>(HandlerTable carried, Func<T, object?> run, bool isQuery) : Handler(typeof(T), isQuery)
    where T : AggregateEnvelope
{
    public override IEnumerable<Type> MessageTypes => carried.MessageTypes;

    public override object? Run(object message) => run((T)message);

    public override string? ObjectionTo(object message)
    {
        var type = ((AggregateEnvelope)message).Message.GetType();
        var handler = carried.Find(type);
        return handler?.IsQuery == IsQuery ? null : $"{type} is {(handler is null ? "not handled" : IsQuery ? "a command" : "a query")} here.";
    }

    // Commands and queries in one row, for a proxy goes by the order of their declaration as the aggregate does.
    public override IEnumerable<HandledType> Describe() => typeof(T) == typeof(AggregateCommand) ? base.Describe().Concat(carried.Describe()) : base.Describe();

    public override Handler Copy() => new AggregateEnvelopeHandler<T>(carried.Copy(), run, IsQuery);
}
