using Akka.Actor;
using Akka.Smr.Aggregates.Protocol;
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

    /// <summary>Returns the effect actor's Props for <c>Smr.Start</c>.</summary>
    /// <param name="worker">
    /// Creates the user's actor. It receives an <see cref="EffectCall"/> with the aggregate's effect, and its reply becomes a command of
    /// that aggregate.
    /// </param>
    public static Props Effects(Props worker) => Actor.Props.Create(() => new EffectWorkerAdapter(worker));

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
