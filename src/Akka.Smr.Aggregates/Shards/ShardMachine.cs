using Akka.Actor;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Replicas.Effects;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>
/// Creates the state machine of one shard. It handles <see cref="AggregateCommand"/>, <see cref="AggregateQuery"/> and the handover
/// messages. It reports those types to proxies, together with the aggregate's commands and queries.
/// </summary>
internal static class ShardMachine
{
    /// <summary>
    /// Returns the state machine's Props for <c>Smr.Start</c>. Call <see cref="Serialization.AggregateSerializer.Bind"/> for the actor
    /// system first.
    /// </summary>
    /// <param name="aggregate">Creates the aggregate, for example <c>Props.Create&lt;Order&gt;()</c>.</param>
    /// <param name="options">The shard's options.</param>
    public static Props Props(Props aggregate, ShardOptions options)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(options.MaxActive);
        return Actor.Props.Create(() => new ShardActor(aggregate, options));
    }

    /// <summary>Returns the Props of the effects' workers for <c>Smr.Start</c>.</summary>
    /// <param name="effects">The Props of the user's <see cref="EffectHandlers"/> or effect actor; null for none.</param>
    public static Props Effects(Props? effects) => (EffectWorkers.Of(effects) with
    {
        OrderOf = AggregateEnvelopeCodec.OrderOf,
        CallOf = StoredCalls.PairOf,
        CompletionOf = StoredCalls.CompletionOf,
    }).ToProps();

    /// <summary>Constructs the user's aggregate inside the actor that is being constructed.</summary>
    /// <exception cref="InvalidOperationException">The type is not an aggregate.</exception>
    public static AggregateBase CreateAggregate(Props aggregate)
    {
        var instance = aggregate.NewActor() as AggregateBase
            ?? throw new InvalidOperationException($"{aggregate.Type} is not an aggregate: derive it from Aggregate<TState>.");
        instance.Definition.Close();
        return instance;
    }
}
