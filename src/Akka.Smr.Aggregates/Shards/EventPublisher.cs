using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>Publishes the events of decisions with their <see cref="EventLinks"/>. No position is known before they are applied.</summary>
internal sealed class EventPublisher(StateMachineApi shard, BucketEnds bucketEnds, int shardNumber)
{
    /// <summary>Publishes the events of a change, and returns the <see cref="AggregateRecord.LastEvent"/> after it.</summary>
    /// <param name="change">The change.</param>
    /// <param name="stored">The aggregate's record in the store; null for none.</param>
    public ShardFeedOffset Publish(AggregateChange change, AggregateRecord? stored)
    {
        if (!shard.Has(Feature.EventLinks))
        {
            foreach (var published in change.Events)
                shard.ImportEvent(published);
            return default;
        }

        var metadata = stored is { Exists: true } ? stored.Metadata : new AggregateMetadata(change.CreatedAtIndex, 0, null);
        var incarnation = metadata.AfterEvent(change.Fork).VersionAt(change.Sequence).Incarnation;
        var last = stored?.LastEvent ?? default;
        for (var i = 0; i < change.Events.Count; i++)
        {
            var at = new ShardFeedOffset(shardNumber, shard.NextEvent);
            var isLast = change.IsEnd && i == change.Events.Count - 1;
            var links = new EventLinks(incarnation, last, isLast ? bucketEnds.Find(change.Id) : default);
            shard.ImportEvent(links.AppendTo(change.Events[i].Span, at));
            if (isLast)
                bucketEnds.Set(Slices.BucketOf(change.Id), at);
            last = at;
        }

        return change.IsEnd ? default : last;
    }
}
