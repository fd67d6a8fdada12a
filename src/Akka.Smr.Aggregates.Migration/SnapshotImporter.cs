using System.Collections.Concurrent;
using Akka.Event;
using Akka.Persistence;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Aggregates.Migration;

/// <summary>Imports the snapshots of persistent actors, so that each aggregate gets the state that its actor would recover.</summary>
internal sealed class SnapshotImporter(ImportTarget target, IPastAdapter adapter, JournalReader journal, ILoggingAdapter log)
{
    private const string HowToSkip = $"If the events alone give the whole state, set {nameof(ActorMigration.PreferEvents)}.";

    private readonly ConcurrentDictionary<string, long> _replacedUpTo = new(StringComparer.Ordinal);

    /// <inheritdoc cref="ActorMigration.FailOnFeedGap" />
    public bool FailOnFeedGap { get; set; }

    /// <inheritdoc cref="ActorMigration.ImportAllEvents" />
    public bool ImportAllEvents { get; set; } = true;

    /// <inheritdoc cref="ActorMigration.ImportedSnapshots" />
    public IReadOnlyDictionary<string, long> Imported => _replacedUpTo;

    /// <summary>Returns the <see cref="ImportEvents.SnapshotId"/>. An actor can save several snapshots with one sequence number.</summary>
    public static long IdOf(SelectedSnapshot found) =>
        (((found.Metadata.SequenceNr * 0x100000001B3) + found.Metadata.Timestamp.Ticks) & (long.MaxValue >> 1)) + 1;

    /// <summary>Imports a snapshot in place of the events that it covers. Returns the aggregate's last sequence number.</summary>
    public async Task<long> Import(SelectedSnapshot? found, string id, long lastImported, CancellationToken cancellationToken)
    {
        if (found is null)
            return lastImported;
        if (lastImported > 0 || ImportAllEvents)
        {
            var gap = $"{found.Metadata.PersistenceId} has deleted events before they were copied. Its snapshot gives {id} the complete "
                + $"state, but leaves the events {lastImported + 1} to {found.Metadata.SequenceNr} out of the region's feed.";
            if (FailOnFeedGap)
                throw new MissingPastException($"{gap} To accept that, migrate this actor without {nameof(FailOnFeedGap)}.");
            log.Warning("{0} To fail instead, set {1}.", Identifiers.OnOneLine(gap), nameof(FailOnFeedGap));
        }

        var import = new ImportEvents(found.Metadata.SequenceNr, []) { Snapshot = adapter.State(found.Snapshot), SnapshotId = IdOf(found) };
        lastImported = await target.SendImport(id, import, cancellationToken).ConfigureAwait(false);
        _replacedUpTo[found.Metadata.PersistenceId] = import.After;
        return ImportTarget.SequenceIn(lastImported);
    }

    /// <summary>
    /// Computes an aggregate's state again from a snapshot that it has reached or passed, because the snapshot may have content that the
    /// events lack. No event is published twice. Returns the aggregate's last sequence number; null if the journal lacks a needed event.
    /// </summary>
    public async Task<long?> ReplaceState(SelectedSnapshot found, string id, long lastImported, CancellationToken cancellationToken)
    {
        // Only an aggregate with an event can have a state, so a snapshot before the first event is imported with that event.
        var (persistenceId, number, events) = (found.Metadata.PersistenceId, found.Metadata.SequenceNr, new List<ImportedEvent>());
        await foreach (var stored in journal.ReadAfter(persistenceId, number, cancellationToken).ConfigureAwait(false))
        {
            if (stored.SequenceNr > Math.Max(lastImported, 1) || stored.SequenceNr != number + events.Count + 1)
                break;
            events.Add(stored.Convert(adapter));
        }

        if (number + events.Count < lastImported)
            return null;
        var import = new ImportEvents(number, events) { Snapshot = adapter.State(found.Snapshot), SnapshotId = IdOf(found) };
        long reply;
        try
        {
            reply = await target.SendImport(id, import, cancellationToken).ConfigureAwait(false);
        }
        catch (SmrRejectedException rejected) when (rejected.Reason == SmrRejection.TooLarge)
        {
            throw new SmrRejectedException(rejected.Reason, $"{rejected.Message} It includes {events.Count} later events. {HowToSkip}");
        }

        return reply != ~0L ? ImportTarget.SequenceIn(reply) : throw new MissingPastException(
            $"The latest snapshot of {persistenceId} has the sequence number 0 and no event after it, so it cannot be imported, and it "
            + $"differs from the initial state of {id}. Let the actor persist an event, or create {id} with a command. {HowToSkip}");
    }

    /// <summary>Returns the error for events that a snapshot covers, and that cannot be read, converted or applied.</summary>
    public static MissingPastException EventsUnusableBefore(SelectedSnapshot found, Exception cause) => new(
        $"The events of {found.Metadata.PersistenceId} up to its snapshot {found.Metadata.SequenceNr} cannot be imported: "
        + $"{cause.Message.TrimEnd('.')}. Remove the cause, for example in the adapter. To import the snapshot in their place, set "
        + $"{nameof(ImportAllEvents)} to false. Projections then need AcceptsTrimmedFeed.",
        cause);

    /// <summary>Returns the error for a snapshot with which <see cref="ReplaceState"/> has returned null.</summary>
    public static MissingPastException EventsDeletedAfter(SelectedSnapshot found, string id) => new(
        $"The state of {id} cannot be computed from the snapshot {found.Metadata.SequenceNr} of {found.Metadata.PersistenceId}, because "
        + $"the actor has deleted events after it. {HowToSkip}");
}
