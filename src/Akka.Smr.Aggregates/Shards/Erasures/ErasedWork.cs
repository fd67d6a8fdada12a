using System.Text;
using Akka.Event;
using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Runtime.Names;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards.Erasures;

/// <summary>
/// Removes the effects and the failed work of an erased id, also those of its aggregates that have ended. From
/// <see cref="Feature.CallsOfErased"/> on, its pending calls and their unhandled refusals stay, because other aggregates count on them.
/// </summary>
internal sealed class ErasedWork(StateMachineApi shard, ILoggingAdapter log)
{
    public void Remove(string id)
    {
        var keepsCalls = shard.Has(Feature.CallsOfErased);
        var owner = Encoding.UTF8.GetBytes(id);
        var effects = shard.Effects.Where(one => AggregateEnvelopeCodec.Find(one.Message, 1).Span.SequenceEqual(owner))
            .ToLookup(one => keepsCalls && StoredCalls.IsCall(one.Message));
        Disown([.. effects[true]]);
        var dropped = 0;
        foreach (var effect in effects[false])
        {
            shard.RemoveEffect(effect.Id);
            dropped++;
        }

        foreach (var key in FailedWorkKeeper.KeysOf(id, shard).Concat(FailedWorkKeeper.RetriesOf(id, shard)).ToList())
        {
            var name = AggregateTurn.TimerName(id, key);
            if (keepsCalls && WorkKeys.IsOfResult(key) && StoredCalls.IsRefusal(shard.CommandOfTimer(name)))
                continue;
            shard.CancelTimer(name);
            if (WorkKeys.IsOfEffect(key))
                dropped++;
        }

        if (dropped > 0)
            log.Warning("The erasure of the aggregate \"{0}\" has dropped unfinished effects: {1}.", Identifiers.OnOneLine(id), dropped);
    }

    /// <summary>Starts calls again with their keys, so that they expect no answers. All or none are replaced, to keep the order.</summary>
    private void Disown(List<(WorkId Id, ReadOnlyMemory<byte> Message)> calls)
    {
        if (calls.TrueForAll(static call => AggregateEnvelopeCodec.OwnerOf(call.Message).CreatedAtIndex == 0))
            return;
        foreach (var (id, message) in calls)
        {
            shard.RemoveEffect(id);
            shard.ImportEffect(AggregateEnvelopeCodec.Disown(AggregateEnvelopeCodec.KeepKey(message, shard.KeyOf(id))));
        }
    }
}
