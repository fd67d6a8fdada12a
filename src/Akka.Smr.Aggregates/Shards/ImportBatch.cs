using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Values.Copies;
using Akka.Smr.Values.Hashes;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>The part of an <see cref="ImportEvents"/> command that is new to its aggregate.</summary>
/// <param name="Sequence">The reply, which is normally the aggregate's last sequence number afterwards.</param>
internal sealed record ImportBatch(long Sequence)
{
    /// <summary>The reason why the import is refused; null if it is not.</summary>
    public string? Refusal { get; private init; }

    /// <summary>False if the aggregate does not change.</summary>
    public bool IsStored { get; private init; }

    /// <summary>The state that replaces the aggregate's before the events; null for none.</summary>
    public object? Snapshot { get; private init; }

    /// <summary>The events that were published before, and are applied to <see cref="Snapshot"/> again.</summary>
    public object[] Repeated { get; private init; } = [];

    /// <summary>The aggregate's <see cref="Definitions.AggregateMetadata.SnapshotId"/> afterwards.</summary>
    public long SnapshotId { get; private init; }

    public IReadOnlyList<(long Sequence, object Event, DateTimeOffset At)> Events { get; private init; } = [];

    /// <summary>Returns the import in a command's message; null if the message is the user's.</summary>
    public static ImportEvents? Of(object message) => (message is AdaptedImport adapted ? adapted.Import : message) as ImportEvents;

    public static string StillImporting(string id) => $"{id} is still being imported.";

    public static ImportBatch For(string id, ImportEvents import, AggregateRecord? record, AggregateBase aggregate)
    {
        if (record is { Metadata: { IsImporting: false, LastImported: var last } })
            return Duplicate(id, import, last);

        var (sequence, stateType) = (record?.Sequence ?? 0, aggregate.Definition.StateType);
        var snapshotId = record?.Metadata.SnapshotId ?? 0;
        var isOutdated = import.SnapshotId != 0 && import.SnapshotId != snapshotId;
        var snapshot = import.After > sequence || isOutdated ? import.Snapshot : null;
        if (snapshot is not null && !stateType.IsInstanceOfType(snapshot))
            throw new InvalidOperationException(
                $"The snapshot of {id} was converted to a {snapshot.GetType().Name}, but the state of {aggregate.GetType().Name} "
                + $"is a {stateType.Name}.");
        if (isOutdated && !CanReplaceState(import, sequence, aggregate))
            return new ImportBatch(~sequence);
        if (snapshot is not null)
            (sequence, snapshotId) = (Math.Max(sequence, import.After), import.SnapshotId);
        if (import.After > sequence)
            return new ImportBatch(sequence);

        var known = (int)Math.Min(sequence - import.After, int.MaxValue);
        List<(long, object, DateTimeOffset)> events = [];
        foreach (var imported in import.Events.Skip(known))
        {
            sequence++;
            foreach (var @event in imported.Parts)
                events.Add((sequence, @event, new DateTimeOffset(imported.UtcTicks, TimeSpan.Zero)));
        }

        return new ImportBatch(sequence)
        {
            IsStored = sequence > 0,
            Snapshot = snapshot,
            SnapshotId = import.IsComplete ? 0 : snapshotId,
            Repeated = snapshot is null ? [] : [.. import.Events.Take(known).SelectMany(static imported => imported.Parts)],
            Events = events,
        };
    }

    /// <summary>
    /// Handles an import for an aggregate that accepts commands or has ended. A duplicate succeeds. New events are refused, because they
    /// would otherwise be lost silently.
    /// </summary>
    public static ImportBatch Duplicate(string id, ImportEvents import, long last) => new(last)
    {
        Refusal = import.After + import.Events.Count <= last ? null
            : last == 0 ? $"Cannot import events into {id}: the aggregate was already created in this region."
            : $"The import of {id} was completed at event {last}, but events have been persisted elsewhere since.",
    };

    // An aggregate without events can have only its initial state.
    private static bool CanReplaceState(ImportEvents import, long sequence, AggregateBase aggregate) =>
        import.Snapshot is { } snapshot && import.After + import.Events.Count is var last && last >= sequence
        && (last > 0 || StateHasher.AreEqual(snapshot, StateCopy.Of(aggregate.Definition.Initial)));
}
