using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Aggregates.Protocol;

namespace Akka.Smr.Aggregates.Shards;

/// <content>Imports aggregates and their events from another system.</content>
internal sealed partial class ShardActor
{
    private object? Import(string id, ImportEvents import)
    {
        var record = _store.Find(id);
        if (record is { Metadata.IsImporting: false })
            return CheckDuplicateImport(id, record, import);

        var sequence = record?.Sequence ?? 0;
        var metadata = record?.Metadata ?? new AggregateMetadata(Apply.Index, 0, null);
        EnterAggregate(id, record, metadata, isImporting: !import.StartsScheduledWork);
        try
        {
            if (import.Snapshot is { } snapshot && import.After > sequence)
            {
                if (!_definition.StateType.IsInstanceOfType(snapshot))
                    throw new InvalidOperationException(
                        $"The snapshot of {id} was converted to a {snapshot.GetType().Name}, but the state of {_aggregate.GetType().Name} "
                        + $"is a {_definition.StateType.Name}.");
                (_aggregate.State, sequence) = (snapshot, import.After);
            }

            if (import.After > sequence)
                return sequence;
            foreach (var imported in import.Events.Skip((int)Math.Min(sequence - import.After, int.MaxValue)))
            {
                sequence++;
                foreach (var @event in imported.Parts)
                    ApplyAndPublish(id, sequence, @event, new DateTimeOffset(imported.UtcTicks, TimeSpan.Zero), isLast: false);
            }

            if (sequence > 0)
                _pending.Put(
                    id, new AggregateRecord(
                        sequence, metadata with { IsImporting = !import.IsComplete, LastImported = sequence }, _aggregate.State));
            return sequence;
        }
        finally
        {
            _aggregate.AggregateContext.Exit();
        }
    }

    /// <summary>
    /// Handles an import for an aggregate that already accepts commands. A duplicate succeeds. New events are refused, because they would
    /// otherwise be lost silently.
    /// </summary>
    private static object? CheckDuplicateImport(string id, AggregateRecord record, ImportEvents history) =>
        history.After + history.Events.Count <= record.Metadata.LastImported ? record.Metadata.LastImported
        : record.Metadata.LastImported == 0 ? Fail($"Cannot import events into {id}: the aggregate was already created in this region.")
        : Fail(
            $"The import of {id} was completed at event {record.Metadata.LastImported}, but events have been persisted elsewhere since.");
}
