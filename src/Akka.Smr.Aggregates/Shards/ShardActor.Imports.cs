using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Aggregates.Protocol;

namespace Akka.Smr.Aggregates.Shards;

/// <content>Runs logged commands that import aggregates and their events from another system.</content>
internal sealed partial class ShardActor
{
    private object? Import(string id, ImportEvents import)
    {
        var record = _store.FindToChange(id);
        var batch = ImportBatch.For(id, import, record, _aggregate);
        if (!batch.IsStored)
            return batch.Refusal is { } refusal ? Fail(refusal) : batch.Sequence;

        var metadata = record?.Metadata ?? new AggregateMetadata(Apply.Index, 0, null);
        EnterAggregate(
            record, import.StartsScheduledWork ? new DirectTurn(id, metadata, Apply, _api) : new AggregateTurn(id, metadata, Apply));
        try
        {
            _aggregate.State = batch.Snapshot ?? _aggregate.State;
            foreach (var (sequence, @event, at) in batch.Events)
                ApplyAndPublish(id, sequence, @event, at, isLast: false);
            metadata = metadata with { IsImporting = !import.IsComplete, LastImported = batch.Sequence };
            _pending.Put(id, new AggregateRecord(batch.Sequence, AfterEvent(id, metadata), _aggregate.State));
            return batch.Sequence;
        }
        finally
        {
            _aggregate.AggregateContext.Exit();
        }
    }
}
