using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>Publishes the events of decisions with their <see cref="EventLinks"/>. No position is known before they are applied.</summary>
internal sealed class EventPublisher(StateMachineApi shard, AggregateStore store, HandoverParticipant slices, int shardNumber)
{
    // A decision that was made just before the level rose has no stamp.
    private long Stamp => Math.Max(slices.Past.Applying, slices.Past.Clock.Applied);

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
            var links = new EventLinks(incarnation, last, isLast ? store.BucketEnds.Find(change.Id) : default)
            {
                StartId = i == 0 && stored is not { Sequence: > 0 } ? RecordStart(change) : 0,
            };
            shard.ImportEvent(links.AppendTo(change.Events[i].Span, at));
            if (isLast)
                store.BucketEnds.Set(Slices.BucketOf(change.Id), at);
            last = at;
        }

        return change.IsEnd ? default : last;
    }

    /// <summary>Returns the id for an aggregate's first event. An imported snapshot gets none, because it is the user's data.</summary>
    private ulong RecordStart(AggregateChange change) =>
        shard.Has(Feature.StartStates) && change is { StartState.IsEmpty: false, EventHash: not EventHash.FromSnapshot }
            ? store.StartStates.Record(change.StartState.Span, shard.ActiveVersion, Stamp)
            : 0;
}
