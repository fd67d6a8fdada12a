using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.Aggregates.Shards.Earlier;

/// <summary>
/// The turn of a query, or of a logged command. Timers and effects go straight into the shard's scheduled work, which undoes them if the
/// command fails.
/// </summary>
internal sealed class DirectTurn(string id, AggregateMetadata metadata, ApplyContext apply, StateMachineApi shard)
    : AggregateTurn(id, metadata, apply)
{
    public override bool IsTimerActive(string key) => shard.IsTimerActive(TimerName(Id, key));

    public override void StartTimer(string key, object message, TimeSpan delay, TimeSpan interval)
    {
        shard.StartTimer(TimerName(Id, key), new AggregateTimer(Id, message, key, interval > TimeSpan.Zero), delay, interval);
        Metadata = Metadata.With(key);
    }

    public override void CancelTimer(string key)
    {
        shard.CancelTimer(TimerName(Id, key));
        Metadata = Metadata.Without(key);
    }

    // The releases that logged commands had no ordered effects, and a replay must repeat their results.
    public override void StartEffect(object message, bool isOrdered)
    {
        shard.StartEffect(new AggregateEffect(Id, message, Metadata.CreatedAtIndex));
        Metadata = Metadata with { PendingEffects = Metadata.PendingEffects + 1 };
    }

    public override void Tell(PendingTell tell) => shard.Tell(tell);
}
