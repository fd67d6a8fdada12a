using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Event;
using Akka.Persistence;
using Akka.Persistence.Query;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Clients;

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

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(60);

    private readonly IActorRef _region;
    private readonly IPastAdapter _adapter;
    private readonly JournalReader _journal;
    private readonly SnapshotReader _snapshots;
    private readonly RetryLoop _retries;

    // A state that is too large for a reply stays so, and that outcome must not be retried.
    private readonly RetryLoop _inspections;
    private readonly ILoggingAdapter _log;

    // For each actor, the sequence number of the last event that its aggregate has imported.
    private readonly ConcurrentDictionary<string, long> _lastImported = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, long> _replacedUpTo = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, long> _unmatched = new(StringComparer.Ordinal);
    private bool _hasWarnedOfSnapshots;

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
        (_region, _adapter) = (region, adapter);
        _journal = new JournalReader(system, journal, journalPlugin ?? JournalPlugins.FindAdapting(system, journal));
        _snapshots = new SnapshotReader(system, snapshotPlugin);
        _retries = new RetryLoop(system, RetryDelay) { AlsoAfter = IsWorthRetrying };
        _inspections = new RetryLoop(system, RetryDelay);
        _log = Logging.GetLogger(system, typeof(ActorMigration));
    }

    /// <summary>
    /// If true, the migration throws <see cref="MissingPastException"/> if an actor has deleted events that follow the imported ones, even
    /// if a snapshot covers them. By default it logs a warning and imports the snapshot, and the region's feed lacks those events.
    /// The aggregate's next event then has their number in <see cref="AggregateEvent.MissingBefore"/>.
    /// </summary>
    public bool FailOnFeedGap { get; set; }

    /// <summary>
    /// If true, an import starts at the actor's first event instead of its latest snapshot, so that the region's feed and history get all
    /// events. They must give the whole state. A snapshot is used only if events were deleted; see <see cref="FailOnFeedGap"/>.
    /// </summary>
    public bool ImportAllEvents { get; set; }

    /// <summary>
    /// By persistence id, the sequence number of the last snapshot that this object has imported. The region's feed and history lack the
    /// events that it has replaced.
    /// </summary>
    public IReadOnlyDictionary<string, long> ImportedSnapshots => _replacedUpTo;

    /// <summary>By persistence id, the sequence number of a snapshot that differs from the state after the copied events.</summary>
    public IReadOnlyDictionary<string, long> UnmatchedSnapshots => _unmatched;

    /// <summary>
    /// If true, an import is finished with the copied state although the actor has deleted that data since. By default that throws
    /// <see cref="MissingPastException"/>, because the aggregate would have a state that the actor no longer has.
    /// </summary>
    public bool KeepDeletedActors { get; set; }

    /// <summary>
    /// Copies the data that an actor has persisted and that is not imported yet. Its aggregate then answers queries but refuses commands.
    /// </summary>
    /// <returns>The sequence number of the aggregate's last event.</returns>
    /// <exception cref="MissingPastException">Events are missing.</exception>
    /// <exception cref="SmrRejectedException">An event or the snapshot exceeds the maximum command size.</exception>
    /// <exception cref="SmrCommandFailedException">
    /// The aggregate refused the import, because it was created by a command or an event handler threw. The message gives the reason.
    /// </exception>
    public Task<long> Copy(string persistenceId, CancellationToken cancellationToken = default) =>
        Migrate(persistenceId, isLast: false, cancellationToken);

    /// <summary>
    /// Copies the remaining events and lets the aggregate accept commands. The actor must have stopped on all nodes. Events that it
    /// persists later are not imported, and make the next call of this method fail.
    /// </summary>
    /// <inheritdoc cref="Copy(string, CancellationToken)" />
    public Task<long> Finish(string persistenceId, CancellationToken cancellationToken = default) =>
        Migrate(persistenceId, isLast: true, cancellationToken);

    /// <summary>As <see cref="Copy(string, CancellationToken)"/>, for many actors.</summary>
    /// <returns>The number of newly copied events. A small number means that it is time to switch over.</returns>
    public async Task<long> Copy(IEnumerable<string> persistenceIds, CancellationToken cancellationToken = default) =>
        await MigrateAll(persistenceIds, isLast: false, cancellationToken).ConfigureAwait(false);

    /// <summary>As <see cref="Finish(string, CancellationToken)"/>, for many actors.</summary>
    /// <returns>The number of newly copied events.</returns>
    public async Task<long> Finish(IEnumerable<string> persistenceIds, CancellationToken cancellationToken = default) =>
        await MigrateAll(persistenceIds, isLast: true, cancellationToken).ConfigureAwait(false);

    private async Task<long> MigrateAll(IEnumerable<string> persistenceIds, bool isLast, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(persistenceIds);
        var copied = 0L;
        var options = new ParallelOptions { MaxDegreeOfParallelism = MaxConcurrentActors, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(persistenceIds, options, async (persistenceId, cancelled) =>
        {
            var before = _lastImported.GetValueOrDefault(persistenceId);
            var lastImported = await Migrate(persistenceId, isLast, cancelled).ConfigureAwait(false);
            Interlocked.Add(ref copied, lastImported - before);
        }).ConfigureAwait(false);
        return copied;
    }

    private async Task<long> Migrate(string persistenceId, bool isLast, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(persistenceId);
        if (_adapter.AggregateIdOf(persistenceId) is not { } id)
            return 0;

        // An ended aggregate reports zero events, like a new one. The tombstone tells them apart only if it is read afterwards.
        var lastImported = await SendImport(id, new ImportEvents(0, []), cancellationToken).ConfigureAwait(false);
        if (await FindEnded(persistenceId, id, cancellationToken).ConfigureAwait(false) is { } ended)
            return ended;

        // Starts from the latest snapshot, as the actor's own recovery does. Later events follow one by one.
        var latest = await _snapshots.FindAfter(persistenceId, lastImported - 1, cancellationToken).ConfigureAwait(false);
        if (latest is { Metadata.SequenceNr: 0 })
            await ThrowIfNotInitial(latest, id, cancellationToken).ConfigureAwait(false);
        else if (lastImported == 0 && !ImportAllEvents)
            lastImported = await ImportSnapshot(latest, id, 0, cancellationToken).ConfigureAwait(false);
        else if (latest is not null)
            lastImported = await ImportAndCompare(latest, id, lastImported, cancellationToken).ConfigureAwait(false);
        lastImported = await ImportJournalEvents(persistenceId, id, lastImported, cancellationToken).ConfigureAwait(false);
        while (await _snapshots.FindAfter(persistenceId, lastImported, cancellationToken).ConfigureAwait(false) is { } found)
        {
            // The events before the snapshot were persisted before it. If they cannot be read now, the actor has deleted them.
            var before = lastImported;
            lastImported = await ImportJournalEvents(persistenceId, id, lastImported, cancellationToken).ConfigureAwait(false);
            if (lastImported == before)
                lastImported = await ImportSnapshot(found, id, lastImported, cancellationToken).ConfigureAwait(false);
        }

        if (!isLast)
            return _lastImported[persistenceId] = lastImported;
        if (lastImported > 0 && !KeepDeletedActors)
            await ThrowIfDeleted(persistenceId, id, lastImported, cancellationToken).ConfigureAwait(false);

        // A concurrent job may have finished the import meanwhile. If that aggregate has ended, this copy must never take commands.
        if (await FindEnded(persistenceId, id, cancellationToken).ConfigureAwait(false) is { } endedMeanwhile)
            return endedMeanwhile;
        var completed = await SendImport(id, new ImportEvents(lastImported, []) { IsComplete = true }, cancellationToken)
            .ConfigureAwait(false);

        // The reply is zero if the aggregate has ended since the query.
        return _lastImported[persistenceId] = Math.Max(lastImported, completed);
    }

    /// <summary>Returns the last imported event number if the actor was imported and its aggregate has ended since.</summary>
    private async Task<long?> FindEnded(string persistenceId, string id, CancellationToken cancellationToken)
    {
        var query = new SmrQuery(GetEndedImport.Instance, ReadConsistency.Linearizable);
        var imported = await AskWithRetry<long>(id, query, cancellationToken).ConfigureAwait(false);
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

        return _lastImported[persistenceId] = imported;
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
        if ((await Inspect(id, cancellationToken).ConfigureAwait(false)).IsImporting)
        {
            throw new MissingPastException(
                $"{persistenceId} was copied up to event {lastImported}, but has deleted that event and any later ones since, and no "
                + $"snapshot covers them. To finish {id} with the copied state, set {nameof(KeepDeletedActors)}. Then end or correct it "
                + "with a command.");
        }
    }

    /// <summary>An aggregate without events has its initial state, so a snapshot before the first event cannot be imported.</summary>
    private async Task ThrowIfNotInitial(SelectedSnapshot found, string id, CancellationToken cancellationToken)
    {
        if (await Inspect(id, cancellationToken).ConfigureAwait(false) is { Sequence: 0 } report
            && !report.HasState(_adapter.State(found.Snapshot)))
        {
            throw new MissingPastException(
                $"The latest snapshot of {found.Metadata.PersistenceId} has the sequence number 0, so it cannot be imported, and it "
                + $"differs from the initial state of {id}, or a getter of that state throws. Let the actor persist an event and save a "
                + $"snapshot, or create {id} with a command. To do without this snapshot, let the adapter convert it to the initial "
                + "state.");
        }

        _log.Warning("The snapshot 0 of {0} is not imported. If it has private content, {1} lacks it.", found.Metadata.PersistenceId, id);
    }

    /// <summary>Imports the events up to a snapshot, and reports it if its state differs. The actor would recover from it.</summary>
    private async Task<long> ImportAndCompare(SelectedSnapshot found, string id, long lastImported, CancellationToken cancellationToken)
    {
        var (persistenceId, number) = (found.Metadata.PersistenceId, found.Metadata.SequenceNr);
        lastImported = await ImportJournalEvents(persistenceId, id, lastImported, cancellationToken, upTo: number).ConfigureAwait(false);
        try
        {
            var report = await Inspect(id, cancellationToken).ConfigureAwait(false);
            if (report.Sequence != number || report.HasState(_adapter.State(found.Snapshot)) || !_unmatched.TryAdd(persistenceId, number))
                return lastImported;
            _log.Warning(
                "The events of {0} up to {1} give {2} another state than its snapshot does. If the actor keeps state only in snapshots, "
                + "correct the aggregate with a command after Finish. {3} lists all such actors.",
                persistenceId, number, id, nameof(UnmatchedSnapshots));
        }
        catch (Exception failure) when (failure is not OperationCanceledException)
        {
            // The import itself needs neither a state that fits in a reply, nor an adapter that converts this snapshot.
            _log.Warning("{0} cannot be compared with the snapshot {1} of {2}: {3}", id, number, persistenceId, failure.Message);
        }

        return lastImported;
    }

    private Task<AggregateReport> Inspect(string id, CancellationToken cancellationToken) =>
        AskWithRetry<AggregateReport>(
            id, new SmrQuery(new InspectAggregate(), ReadConsistency.Linearizable), cancellationToken, _inspections);

    private async Task<long> ImportSnapshot(SelectedSnapshot? found, string id, long lastImported, CancellationToken cancellationToken)
    {
        if (found is null)
            return lastImported;
        if (lastImported > 0 || ImportAllEvents)
        {
            var gap = $"{found.Metadata.PersistenceId} has deleted events before they were copied. Its snapshot gives {id} the complete "
                + $"state, but leaves the events {lastImported + 1} to {found.Metadata.SequenceNr} out of the region's feed.";
            if (FailOnFeedGap)
                throw new MissingPastException($"{gap} To accept that, migrate this actor without {nameof(FailOnFeedGap)}.");
            _log.Warning("{0} To fail instead, set {1}.", gap, nameof(FailOnFeedGap));
        }
        else if (!Interlocked.Exchange(ref _hasWarnedOfSnapshots, true))
        {
            _log.Warning(
                "{0} starts from a snapshot, so the region's feed and history lack its events up to {1}. {2} lists all such actors. To "
                + "import those events, set {3} before an actor's first copy.",
                id, found.Metadata.SequenceNr, nameof(ImportedSnapshots), nameof(ImportAllEvents));
        }

        var import = new ImportEvents(found.Metadata.SequenceNr, []) { Snapshot = _adapter.State(found.Snapshot) };
        lastImported = await SendImport(id, import, cancellationToken).ConfigureAwait(false);
        _replacedUpTo[found.Metadata.PersistenceId] = import.After;
        return lastImported;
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
                lastImported = await ImportSnapshot(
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

            var converted = envelope.Events is [var only]
                ? _adapter.Event(only)
                : new EventGroup([.. envelope.Events.Select(_adapter.Event)]);
            events.Add(new ImportedEvent(converted, UtcTicksOf(envelope.Timestamp)));
        }

        return await ImportJournalEvents(id, lastImported, events, cancellationToken).ConfigureAwait(false);
    }

    private async Task<long> ImportJournalEvents(
        string id, long lastImported, List<ImportedEvent> events, CancellationToken cancellationToken)
    {
        if (events.Count == 0)
            return lastImported;
        lastImported = await SendImport(id, new ImportEvents(lastImported, [.. events]), cancellationToken).ConfigureAwait(false);
        events.Clear();
        return lastImported;
    }

    /// <summary>Sends an import command. A batch that is too large for one command is split in half.</summary>
    private async Task<long> SendImport(string id, ImportEvents import, CancellationToken cancellationToken)
    {
        try
        {
            object command = import.Events.Any(static past => past.Event is EventGroup) ? new AdaptedImport(import) : import;
            return await AskWithRetry<long>(id, command, cancellationToken).ConfigureAwait(false);
        }
        catch (SmrRejectedException rejected) when (rejected.Reason == SmrRejection.TooLarge && import.Events.Count > 1)
        {
            var half = import.Events.Count / 2;
            await SendImport(id, new ImportEvents(import.After, [.. import.Events.Take(half)]), cancellationToken).ConfigureAwait(false);
            return await SendImport(id, new ImportEvents(import.After + half, [.. import.Events.Skip(half)]), cancellationToken)
                .ConfigureAwait(false);
        }
        catch (SmrRejectedException rejected) when (rejected.Reason == SmrRejection.TooLarge)
        {
            var what = import.Snapshot is null ? $"Event {import.After + 1}" : "The snapshot";
            throw new SmrRejectedException(
                rejected.Reason, $"{what} of {id} is too large for one command after conversion by the adapter: {rejected.Message}");
        }
    }

    /// <summary>Sends a message and retries after transient failures. That is safe because imports are idempotent.</summary>
    private Task<T> AskWithRetry<T>(string id, object message, CancellationToken cancellationToken, RetryLoop? loop = null) =>
        (loop ?? _retries).Run(() => _region.Ask<T>(new ShardingEnvelope(id, message), AskTimeout, cancellationToken), cancellationToken);

    private static bool IsWorthRetrying(Exception failure) =>
        failure is SmrUnknownOutcomeException or SmrRejectedException { Reason: SmrRejection.NotYetHandled };

    // Journals store either ticks or milliseconds since 1970.
    private static long UtcTicksOf(long timestamp) =>
        timestamp >= DateTime.UnixEpoch.Ticks
            ? timestamp
            : DateTime.UnixEpoch.Ticks + (Math.Max(0, timestamp) * TimeSpan.TicksPerMillisecond);
}
