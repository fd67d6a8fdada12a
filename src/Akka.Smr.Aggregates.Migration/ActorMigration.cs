using System.Runtime.ExceptionServices;
using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using Akka.Persistence.Query;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Aggregates.Migration;

/// <summary>
/// Migrates persistent actors into a region of aggregates while they keep running. Call <see cref="Copy(string, CancellationToken)"/> any
/// number of times, then <see cref="Finish(string, CancellationToken)"/> once the actors no longer write. All methods are idempotent and
/// may be retried on any node after any failure.
/// </summary>
public sealed class ActorMigration
{
    private const int MaxEventsPerCommand = 50;
    private const int MaxConcurrentActors = 16;

    private readonly ImportTarget _target;
    private readonly IPastAdapter _adapter;
    private readonly JournalReader _journal;
    private readonly SnapshotReader _snapshots;
    private readonly SnapshotImporter _importer;
    private readonly ILoggingAdapter _log;

    /// <summary>Creates a migration. It uses the event adapters of the journal that the read journal's <c>write-plugin</c> names.</summary>
    /// <param name="system">
    /// An actor system that can read the old journal and snapshots, and on which the region was started, if only as a proxy.
    /// </param>
    /// <param name="region">The region's actor reference.</param>
    /// <param name="adapter">Converts ids, events and snapshots.</param>
    /// <param name="journal">
    /// The read journal of the old journal, for example <c>PersistenceQuery.Get(system).ReadJournalFor&lt;SqlReadJournal&gt;(...)</c>.
    /// </param>
    /// <param name="snapshotPlugin">The configuration path of the old snapshot store; empty for the actor system's default.</param>
    public ActorMigration(
        ActorSystem system, IActorRef region, IPastAdapter adapter, ICurrentEventsByPersistenceIdQuery journal, string snapshotPlugin = "")
        : this(system, region, adapter, journal, snapshotPlugin, journalPlugin: null)
    {
    }

    /// <summary>Creates a migration that replays events through a given journal plugin, with that plugin's event adapters.</summary>
    /// <param name="system">An actor system that can read the old data, and on which the region was started, if only as a proxy.</param>
    /// <param name="region">The region's actor reference.</param>
    /// <param name="adapter">Converts ids, events and snapshots.</param>
    /// <param name="journal">The read journal of the old journal.</param>
    /// <param name="snapshotPlugin">The configuration path of the old snapshot store; empty for the actor system's default.</param>
    /// <param name="journalPlugin">
    /// The configuration path of the old journal; empty for the actor system's default, and null for the read journal's
    /// <c>write-plugin</c>.
    /// </param>
    /// <exception cref="ArgumentException">The journal plugin is not given, and several plugins with different adapters fit.</exception>
    public ActorMigration(
        ActorSystem system,
        IActorRef region,
        IPastAdapter adapter,
        ICurrentEventsByPersistenceIdQuery journal,
        string snapshotPlugin,
        string? journalPlugin)
    {
        ArgumentNullException.ThrowIfNull(system);
        ArgumentNullException.ThrowIfNull(region);
        ArgumentNullException.ThrowIfNull(adapter);
        ArgumentNullException.ThrowIfNull(journal);
        (_target, _adapter) = (new ImportTarget(system, region), adapter);
        _journal = new JournalReader(system, journal, journalPlugin ?? JournalPlugins.FindAdapting(system, journal));
        _snapshots = new SnapshotReader(system, snapshotPlugin);
        _log = Logging.GetLogger(system, typeof(ActorMigration));
        _importer = new SnapshotImporter(_target, adapter, _journal, _log);
    }

    /// <summary>
    /// If true, the migration throws <see cref="MissingPastException"/> if an actor has deleted events that follow the imported ones, even
    /// if a snapshot covers them. By default it logs a warning and imports the snapshot, and the region's feed lacks those events.
    /// The aggregate's next event then has their number in <see cref="AggregateEvent.MissingBefore"/>.
    /// </summary>
    public bool FailOnFeedGap { get => _importer.FailOnFeedGap; set => _importer.FailOnFeedGap = value; }

    /// <summary>
    /// If true, which is the default, an import starts at the actor's first event, so that the region's feed and history get all events. A
    /// snapshot takes the place of events only if they were deleted; see <see cref="FailOnFeedGap"/>. If false, it starts at the actor's
    /// latest snapshot, which is faster and needs no earlier types of events. Projections then need <c>AcceptsTrimmedFeed</c>.
    /// </summary>
    public bool ImportAllEvents { get => _importer.ImportAllEvents; set => _importer.ImportAllEvents = value; }

    /// <summary>
    /// By persistence id, the sequence number of the last snapshot that this object has imported. The region's feed and history lack the
    /// events that it has replaced.
    /// </summary>
    public IReadOnlyDictionary<string, long> ImportedSnapshots => _importer.Imported;

    /// <summary>
    /// If true, a snapshot is ignored if the events that it covers are copied, so state that only the snapshot has is lost. By default the
    /// aggregate's state derives from the actor's latest snapshot, as in the actor's recovery.
    /// </summary>
    public bool PreferEvents { get; set; }

    /// <summary>
    /// If true, an import cannot be finished while the handlers of its events would leave a timer pending. By default the timer is
    /// skipped with a warning, because the migration cannot tell whether the actor has run it.
    /// </summary>
    public bool FailOnSkippedTimers { get => _target.FailOnSkippedTimers; set => _target.FailOnSkippedTimers = value; }

    /// <summary>The ids of the aggregates whose import this object has finished without starting their pending timers.</summary>
    public IReadOnlyCollection<string> AggregatesWithSkippedTimers => _target.WithSkippedTimers;

    /// <summary>
    /// If true, an import is finished with the copied state although the actor has deleted that data since. By default that throws
    /// <see cref="MissingPastException"/>, because the aggregate would have a state that the actor no longer has.
    /// </summary>
    public bool KeepDeletedActors { get; set; }

    /// <summary>
    /// Copies the data that an actor has persisted and that is not imported yet. Its aggregate then answers queries but refuses commands.
    /// </summary>
    /// <returns>The sequence number of the aggregate's last event.</returns>
    /// <exception cref="MissingPastException">Events are missing, or those before a snapshot cannot be imported.</exception>
    /// <exception cref="SmrRejectedException">An event exceeds the maximum command size, or the snapshot exceeds 256 MiB.</exception>
    /// <exception cref="SmrCommandFailedException">
    /// The aggregate refused the import, because it was created by a command or an event handler threw. See also
    /// <see cref="FailOnSkippedTimers"/>.
    /// </exception>
    public async Task<long> Copy(string persistenceId, CancellationToken cancellationToken = default) =>
        (await Migrate(persistenceId, isLast: false, cancellationToken).ConfigureAwait(false)).After;

    /// <summary>
    /// Copies the remaining events and lets the aggregate accept commands. The actor must have stopped on all nodes. Events that it
    /// persists later are not imported, and make the next call of this method fail.
    /// </summary>
    /// <inheritdoc cref="Copy(string, CancellationToken)" />
    public async Task<long> Finish(string persistenceId, CancellationToken cancellationToken = default) =>
        (await Migrate(persistenceId, isLast: true, cancellationToken).ConfigureAwait(false)).After;

    /// <summary>
    /// As <see cref="Copy(string, CancellationToken)"/>, for many actors. An actor whose data cannot be imported is logged, and does not
    /// stop the others. The first such error is thrown at the end.
    /// </summary>
    /// <returns>The number of newly copied events. A small number means that it is time to switch over.</returns>
    public async Task<long> Copy(IEnumerable<string> persistenceIds, CancellationToken cancellationToken = default) =>
        await MigrateAll(persistenceIds, isLast: false, cancellationToken).ConfigureAwait(false);

    /// <summary>As <see cref="Finish(string, CancellationToken)"/>, for many actors. One that fails does not stop the others.</summary>
    /// <returns>The number of newly copied events.</returns>
    public async Task<long> Finish(IEnumerable<string> persistenceIds, CancellationToken cancellationToken = default) =>
        await MigrateAll(persistenceIds, isLast: true, cancellationToken).ConfigureAwait(false);

    private async Task<long> MigrateAll(IEnumerable<string> persistenceIds, bool isLast, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(persistenceIds);
        var copied = 0L;
        ExceptionDispatchInfo? firstFailure = null;
        var options = new ParallelOptions { MaxDegreeOfParallelism = MaxConcurrentActors, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(persistenceIds, options, async (persistenceId, cancelled) =>
        {
            try
            {
                var (before, after) = await Migrate(persistenceId, isLast, cancelled).ConfigureAwait(false);
                Interlocked.Add(ref copied, after - before);
            }
            catch (Exception failure) when (IsOfOneActor(failure))
            {
                _log.Warning("{0} is not migrated: {1}", Identifiers.OnOneLine(persistenceId), Identifiers.OnOneLine(failure.Message));
                Interlocked.CompareExchange(ref firstFailure, ExceptionDispatchInfo.Capture(failure), null);
            }
        }).ConfigureAwait(false);
        firstFailure?.Throw();
        return copied;
    }

    private static bool IsOfOneActor(Exception failure) => failure is MissingPastException or SmrCommandFailedException
        or SmrRejectedException { Reason: SmrRejection.TooLarge or SmrRejection.NotSerializable };

    /// <summary>Returns the sequence number of the aggregate's last imported event, before and after the call.</summary>
    private async Task<(long Before, long After)> Migrate(string persistenceId, bool isLast, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(persistenceId);
        if (_adapter.AggregateIdOf(persistenceId) is not { } id)
            return (0, 0);

        var latest = await _snapshots.FindAfter(persistenceId, -1, cancellationToken).ConfigureAwait(false);
        var snapshotId = latest is null || PreferEvents ? 0 : SnapshotImporter.IdOf(latest);

        // An ended aggregate reports zero events, like a new one. The tombstone tells them apart only if it is read afterwards.
        var reply = await _target.SendImport(id, new(0, []) { SnapshotId = snapshotId }, cancellationToken).ConfigureAwait(false);
        if (await FindEnded(persistenceId, id, cancellationToken).ConfigureAwait(false) is { } ended)
            return (ended, ended);

        // The state derives from the latest snapshot, as in the actor's own recovery. Later events follow one by one.
        var known = ImportTarget.SequenceIn(reply);
        var lastImported = known;
        if (lastImported == 0 && !ImportAllEvents && latest is { Metadata.SequenceNr: > 0 })
            lastImported = await _importer.Import(latest, id, 0, cancellationToken).ConfigureAwait(false);
        else if (reply < 0)
            lastImported = await CatchUpWith(latest!, id, lastImported, isLast, cancellationToken).ConfigureAwait(false);
        lastImported = await ImportJournalEvents(persistenceId, id, lastImported, cancellationToken).ConfigureAwait(false);
        while (await _snapshots.FindAfter(persistenceId, lastImported, cancellationToken).ConfigureAwait(false) is { } found)
        {
            // The events before the snapshot were persisted before it. If they cannot be read now, the actor has deleted them.
            var before = lastImported;
            lastImported = await ImportJournalEvents(persistenceId, id, lastImported, cancellationToken).ConfigureAwait(false);
            if (lastImported == before)
                lastImported = await _importer.Import(found, id, lastImported, cancellationToken).ConfigureAwait(false);
        }

        if (!isLast && lastImported > known)
            await _target.WarnOfTimers(id, cancellationToken).ConfigureAwait(false);
        if (!isLast)
            return (known, lastImported);
        if (lastImported > 0 && !KeepDeletedActors)
            await ThrowIfDeleted(persistenceId, id, lastImported, cancellationToken).ConfigureAwait(false);

        // A concurrent job may have finished the import meanwhile. If that aggregate has ended, this copy must never take commands.
        if (await FindEnded(persistenceId, id, cancellationToken).ConfigureAwait(false) is { } endedMeanwhile)
            return (endedMeanwhile, endedMeanwhile);
        var completion = new ImportEvents(lastImported, []) { IsComplete = true, SnapshotId = lastImported > 0 ? snapshotId : 0 };
        var completed = await _target.Complete(id, completion, cancellationToken).ConfigureAwait(false);

        // This job or a concurrent one has imported another snapshot meanwhile.
        if (completed < 0)
            return (known, (await Migrate(persistenceId, isLast, cancellationToken).ConfigureAwait(false)).After);

        // The reply is zero if the aggregate has ended since the query.
        return (known, Math.Max(lastImported, completed));
    }

    /// <summary>Imports the events up to a snapshot that is new to the aggregate, and then the snapshot's state.</summary>
    private async Task<long> CatchUpWith(
        SelectedSnapshot found, string id, long lastImported, bool isLast, CancellationToken cancellationToken)
    {
        var (persistenceId, number) = (found.Metadata.PersistenceId, found.Metadata.SequenceNr);
        try
        {
            lastImported = await ImportJournalEvents(persistenceId, id, lastImported, cancellationToken, number).ConfigureAwait(false);
        }
        catch (Exception failure) when (MayBeOfOldEvent(failure))
        {
            // The actor's recovery skips these events, so its code may no longer know them. A gap is final, so the caller must choose it.
            if (ImportAllEvents)
                throw SnapshotImporter.EventsUnusableBefore(found, failure);
        }

        if (lastImported < number)
            return await _importer.Import(found, id, lastImported, cancellationToken).ConfigureAwait(false);

        // A running actor may have deleted the events after this snapshot, because it has saved the next one.
        return await _importer.ReplaceState(found, id, lastImported, cancellationToken).ConfigureAwait(false)
            ?? (isLast ? throw SnapshotImporter.EventsDeletedAfter(found, id) : lastImported);
    }

    private static bool MayBeOfOldEvent(Exception failure) => failure is SmrRejectedException rejected
        ? rejected.Reason is SmrRejection.TooLarge or SmrRejection.NotSerializable
        : failure is not (OperationCanceledException or MissingPastException or SmrUnknownOutcomeException or AskTimeoutException);

    /// <summary>Returns the last imported event number if the actor was imported and its aggregate has ended since.</summary>
    private async Task<long?> FindEnded(string persistenceId, string id, CancellationToken cancellationToken)
    {
        var query = new SmrQuery(GetEndedImport.Instance, ReadConsistency.Linearizable);
        var imported = await _target.AskWithRetry<long>(id, query, cancellationToken).ConfigureAwait(false);
        if (imported == 0)
            return null;
        if (await _journal.ReadAfter(persistenceId, imported, cancellationToken).AnyAsync(cancellationToken).ConfigureAwait(false)
            || await _snapshots.FindAfter(persistenceId, imported, cancellationToken).ConfigureAwait(false) is not null)
        {
            throw new SmrCommandFailedException(
                $"{id} was imported up to event {imported} and has ended, but {persistenceId} has persisted events elsewhere since. " +
                "They are not imported. Stop the old actor on all nodes.",
                index: 0);
        }

        return imported;
    }

    /// <summary>A deletion of all events leaves no later event that would reveal the gap.</summary>
    private async Task ThrowIfDeleted(string persistenceId, string id, long lastImported, CancellationToken cancellationToken)
    {
        if (await _journal.ReadAfter(persistenceId, lastImported - 1, cancellationToken).AnyAsync(cancellationToken).ConfigureAwait(false)
            || await _snapshots.FindAfter(persistenceId, lastImported - 1, cancellationToken).ConfigureAwait(false) is not null)
        {
            return;
        }

        // The old data may be deleted once the import is finished.
        if ((await _target.Inspect(id, cancellationToken).ConfigureAwait(false)).IsImporting)
        {
            throw new MissingPastException(
                $"{persistenceId} was copied up to event {lastImported}, but has deleted that event and any later ones since, and no "
                + $"snapshot covers them. To finish {id} with the copied state, set {nameof(KeepDeletedActors)}. Then end or correct it "
                + "with a command.");
        }
    }

    private async Task<long> ImportJournalEvents(
        string persistenceId, string id, long lastImported, CancellationToken cancellationToken, long upTo = long.MaxValue)
    {
        var events = new List<ImportedEvent>(MaxEventsPerCommand);
        await foreach (var envelope in _journal.ReadAfter(persistenceId, lastImported, cancellationToken).ConfigureAwait(false))
        {
            if (envelope.SequenceNr > upTo)
                break;

            // A full batch is sent only now, when the reader has shown that the batch's last event has no further parts.
            if (events.Count == MaxEventsPerCommand)
                lastImported = await ImportJournalEvents(id, lastImported, events, cancellationToken).ConfigureAwait(false);
            var expected = lastImported + events.Count + 1;
            if (envelope.SequenceNr < expected)
                continue;
            if (envelope.SequenceNr > expected)
            {
                lastImported = await ImportJournalEvents(id, lastImported, events, cancellationToken).ConfigureAwait(false);
                lastImported = await _importer.Import(
                    await _snapshots.FindAfter(persistenceId, lastImported, cancellationToken).ConfigureAwait(false),
                    id,
                    lastImported,
                    cancellationToken).ConfigureAwait(false);
                if (lastImported < envelope.SequenceNr - 1)
                    throw new MissingPastException(
                        $"Events {lastImported + 1} to {envelope.SequenceNr - 1} of {persistenceId} are neither in the journal nor in "
                        + $"a snapshot.");
                if (lastImported >= envelope.SequenceNr)
                    continue;
            }

            events.Add(envelope.Convert(_adapter));
        }

        return await ImportJournalEvents(id, lastImported, events, cancellationToken).ConfigureAwait(false);
    }

    private async Task<long> ImportJournalEvents(
        string id, long lastImported, List<ImportedEvent> events, CancellationToken cancellationToken)
    {
        if (events.Count == 0)
            return lastImported;
        lastImported = await _target.SendImport(id, new ImportEvents(lastImported, [.. events]), cancellationToken).ConfigureAwait(false);
        events.Clear();
        return lastImported;
    }
}
