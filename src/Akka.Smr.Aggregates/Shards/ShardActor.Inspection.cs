using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Protocol.Serialization;

namespace Akka.Smr.Aggregates.Shards;

/// <content>Describes one aggregate for an operator.</content>
internal sealed partial class ShardActor
{
    private AggregateReport Inspect(string id)
    {
        var record = _store.Find(id)?.WithoutTransactions();
        var (state, metadata) = record is null ? (_definition.Initial, default) : (record.State, record.Metadata);
        return new AggregateReport(
            record is not null,
            record?.Sequence ?? 0,
            (state?.GetType() ?? _definition.StateType).ToString(),
            DisplayJson.Of(state),
            TimersOf(id, metadata),
            metadata.PendingEffects,
            metadata.IsImporting)
        {
            Unpublished = metadata.Unpublished,
        };
    }

    private List<TimerReport> TimersOf(string id, AggregateMetadata metadata)
    {
        // Timers are due in the shard's own cluster time, not in that of the aggregate's slice.
        var now = Apply.ClusterTime.Ticks - Apply.Shift.Ticks;
        var timers = new List<TimerReport>();
        foreach (var key in metadata.Timers ?? [])
        {
            if (_api.FindTimer(AggregateTurn.TimerName(id, key)) is var (due, interval))
                timers.Add(new TimerReport(key, new TimeSpan(Math.Max(0, due - now)), new TimeSpan(interval)));
        }

        return timers;
    }
}
