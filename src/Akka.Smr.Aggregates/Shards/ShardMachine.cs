using Akka.Actor;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>
/// The state machine of one shard, which holds its aggregates. It handles <see cref="AggregateCommand"/> and <see cref="AggregateQuery"/>, and
/// what moves slices between shards. What it tells proxies that it handles are these, and the commands and queries of the aggregate.
/// </summary>
internal static class ShardMachine
{
    /// <summary>Makes the state machine, for <c>Smr.Start</c>. Before, <see cref="Serialization.AggregateSerializer.Bind"/> is called for the actor system.</summary>
    /// <param name="aggregate">Makes the aggregate, as in <c>Props.Create&lt;Order&gt;()</c>.</param>
    /// <param name="options">What else it is to know.</param>
    public static Props Props(Props aggregate, ShardOptions options)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(options.MostAwake);
        return Actor.Props.Create(() => new ShardActor(aggregate, options));
    }

    /// <summary>Makes the actor that does outside what aggregates ask for, for <c>Smr.Start</c>.</summary>
    /// <param name="worker">Makes the user's actor. It is told an <see cref="EffectCall"/> with what the aggregate has asked for, and its answer is a command of that aggregate.</param>
    public static Props Effects(Props worker) => Actor.Props.Create(() => new EffectWorkerAdapter(worker));

    /// <summary>Makes the user's aggregate, in the actor that is being made.</summary>
    /// <exception cref="InvalidOperationException">It is none.</exception>
    public static AggregateBase Make(Props aggregate)
    {
        var made = aggregate.NewActor() as AggregateBase
            ?? throw new InvalidOperationException($"{aggregate.Type} is no aggregate: derive it from Aggregate<TState>.");
        made.Definition.Close();
        return made;
    }
}
