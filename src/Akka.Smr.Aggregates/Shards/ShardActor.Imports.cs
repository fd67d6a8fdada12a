using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.StateMachines.Fidelity;

namespace Akka.Smr.Aggregates.Shards;

/// <content>Runs logged commands that import aggregates and their events from another system.</content>
internal sealed partial class ShardActor
{
    private object? Import(string id, ImportEvents import)
    {
        // Version 1.1.0 ignores these members, and all replicas must reach the same result.
        if (_api.MayHaveEarlierReplicas)
            import = import with { SnapshotId = 0, RefusesTimers = false };
        var record = _store.FindToChange(id);
        var batch = ImportBatch.For(id, import, record, _aggregate);
        if (!batch.IsStored)
            return batch.Refusal is { } refusal ? Fail(refusal) : batch.Sequence;

        var metadata = record?.Metadata ?? new AggregateMetadata(Apply.Index, 0, null);
        var turn = new ImportTurn(id, Apply);
        EnterAggregate(record, import.StartsScheduledWork ? new DirectTurn(id, metadata, Apply, _api) : turn);
        try
        {
            _aggregate.State = batch.Snapshot ?? (import.RefusesTimers ? StateCopy.Of(_aggregate.State) : _aggregate.State);
            foreach (var @event in batch.Repeated)
                _definition.HandlingOf(@event).Apply(@event);
            foreach (var (sequence, @event, at) in batch.Events)
                ApplyAndPublish(id, sequence, @event, at, isLast: false);
            if (import.RefusesTimers && turn.Refusal is { } pendingTimer)
                return Fail(pendingTimer);
            metadata = metadata with { IsImporting = !import.IsComplete, LastImported = batch.Sequence, SnapshotId = batch.SnapshotId };
            _pending.Put(id, new AggregateRecord(batch.Sequence, AfterEvent(id, metadata), _aggregate.State));
            return batch.Sequence;
        }
        finally
        {
            _aggregate.AggregateContext.Exit();
        }
    }
}
