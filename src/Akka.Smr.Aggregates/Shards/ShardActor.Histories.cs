using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Aggregates.Protocol;

namespace Akka.Smr.Aggregates.Shards;

/// <content>Imports aggregates and their events from another system.</content>
internal sealed partial class ShardActor
{
    private object? TakeHistory(string id, ImportEvents history)
    {
        var life = _store.Find(id);
        if (life is { Metadata.IsArriving: false })
            return Compare(id, life, history);

        var sequence = life?.Sequence ?? 0;
        var plans = life?.Metadata ?? new AggregateMetadata(Apply.Index, 0, null);
        Begin(id, life, plans, isOfPast: !history.StartsPlans);
        try
        {
            if (history.Snapshot is { } snapshot && history.After > sequence)
            {
                if (!_definition.StateType.IsInstanceOfType(snapshot))
                    throw new InvalidOperationException($"The snapshot of {id} was converted to a {snapshot.GetType().Name}, but the state of {_aggregate.GetType().Name} is a {_definition.StateType.Name}.");
                (_aggregate.State, sequence) = (snapshot, history.After);
            }

            if (history.After > sequence)
                return sequence;
            foreach (var past in history.Events.Skip((int)Math.Min(sequence - history.After, int.MaxValue)))
            {
                sequence++;
                foreach (var happened in past.Parts)
                    Happen(id, sequence, happened, new DateTimeOffset(past.UtcTicks, TimeSpan.Zero), isLast: false);
            }

            if (sequence > 0)
                _next.Put(id, new AggregateRecord(sequence, plans with { IsArriving = !history.IsWhole, Arrived = sequence }, _aggregate.State));
            return sequence;
        }
        finally
        {
            _aggregate.Turn.End();
        }
    }

    /// <summary>
    /// Handles an import for an aggregate that already accepts commands. A duplicate succeeds. New events are refused, because they would
    /// otherwise be lost silently.
    /// </summary>
    private static object? Compare(string id, AggregateRecord life, ImportEvents history) =>
        history.After + history.Events.Count <= life.Metadata.Arrived ? life.Metadata.Arrived
        : life.Metadata.Arrived == 0 ? Fail($"Cannot import events into {id}: the aggregate was already created in this region.")
        : Fail($"The import of {id} was completed at event {life.Metadata.Arrived}, but events have been persisted elsewhere since.");
}
