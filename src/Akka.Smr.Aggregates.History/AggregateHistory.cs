using Akka.Cluster.Sharding;
using Akka.Persistence.Query;
using Akka.Smr.Aggregates.Events;
using Akka.Smr.Aggregates.History.Archiving;
using Akka.Smr.Aggregates.History.Erasure;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Calls;
using Akka.Smr.Persistence;
using Akka.Smr.Persistence.Clients;
using Akka.Smr.Persistence.Protos;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Aggregates.History;

/// <summary>The events of a region in a replicated journal, indexed by aggregate and by tag. Thread-safe.</summary>
/// <remarks>
/// The history lags behind the region. The calls that wait for it have no timeout of their own, so pass a cancellation token.
/// <see cref="WaitFor"/> and <see cref="WaitUntilCurrent"/> also wait while a shard or the journal is unavailable. The other calls throw
/// <see cref="SmrRejectedException"/> or <see cref="SmrUnknownOutcomeException"/> if a shard or the journal does not answer within its
/// <c>request-timeout</c>, and can then be repeated.
/// </remarks>
public sealed class AggregateHistory
{
    private readonly RegionArchive _archive;

    internal AggregateHistory(RegionArchive archive) => _archive = archive;

    /// <summary>The read journal, with the standard queries of Akka.Persistence.Query. Its envelopes hold the aggregates' events.</summary>
    /// <remarks>Its queries fail with <see cref="SmrInvalidPositionException"/> while the history has stopped.</remarks>
    public SmrReadJournal ReadJournal => field ??=
        PersistenceQuery.Get(_archive.Smr.System)
            .ReadJournalFor<SmrReadJournal>(JournalPluginIds.Of(_archive.Settings.History).ReadJournal);

    private AggregateClient Client => _archive.Smr.Aggregates(_archive.Settings.Name);

    /// <summary>Returns the persistence id of an aggregate in the journal: the region's name, a '|' and the aggregate's id.</summary>
    /// <param name="id">The aggregate's id.</param>
    public string PersistenceIdOf(string id)
    {
        ArgumentException.ThrowIfNullOrEmpty(id);
        Identifiers.ThrowIfMalformed(id, "aggregate id");
        return _archive.PersistenceIdOf(id);
    }

    /// <summary>Returns the last archived event of each shard, as in <see cref="RegionEvent.Places"/>.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async Task<IReadOnlyDictionary<int, long>> Positions(CancellationToken cancellationToken = default) =>
        (await _archive.State(cancellationToken).ConfigureAwait(false)).Positions
            .ToDictionary(static one => one.Feed, static one => one.Offset);

    /// <summary>Waits until the history has the events up to these positions. A query that starts afterwards sees them.</summary>
    /// <param name="positions">For each shard, the offset of an event: for example, the <see cref="RegionEvent.Places"/> of one.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="SmrInvalidPositionException">The history has stopped; see <see cref="SkipLostEvents"/>.</exception>
    public Task WaitFor(IReadOnlyDictionary<int, long> positions, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(positions);
        return _archive.WhenAvailable(() => _archive.WaitFor(positions, cancellationToken), limit: null, cancellationToken);
    }

    /// <summary>Waits until the history has the events of all commands and transactions that were acknowledged before the call.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="SmrInvalidPositionException">The history has stopped; see <see cref="SkipLostEvents"/>.</exception>
    public async Task WaitUntilCurrent(CancellationToken cancellationToken = default)
    {
        var locks = new RegionLocks(_archive.Smr, _archive.Settings.Name);
        await _archive.WhenAvailable(() => locks.WaitForEarlier(cancellationToken), limit: null, cancellationToken).ConfigureAwait(false);
        await _archive.WhenAvailable(() => CatchUp(cancellationToken), limit: null, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Returns how many of an aggregate's last events the history lacks, because a migration has imported a snapshot in their place. A
    /// query that starts afterwards shows every earlier gap of that kind in <see cref="HistoryEventGaps.MissingBefore"/>.
    /// </summary>
    /// <param name="id">The aggregate's id.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async Task<long> MissingAtEnd(string id, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(id);
        var query = new SmrQuery(new InspectAggregate(), ReadConsistency.Linearizable);
        var report = await Ask<AggregateReport>(id, query, cancellationToken).ConfigureAwait(false);
        await CatchUp(cancellationToken).ConfigureAwait(false);
        return report.Unpublished;
    }

    /// <summary>
    /// Calls <see cref="AggregateClient.Erase"/>, and waits until the history has deleted all events of the id but the
    /// <see cref="AggregateErased"/>. Once the shard has committed the erasure, the history follows even if this call fails.
    /// </summary>
    /// <param name="id">The aggregate's id. The aggregate may have ended already.</param>
    /// <param name="cancellationToken">Cancels the wait, not the erasure.</param>
    /// <exception cref="SmrCommandFailedException">The aggregate is being migrated into the region.</exception>
    /// <exception cref="ArgumentException">The id looks like a persistence id, and the history has no aggregate with this id.</exception>
    public async Task Erase(string id, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(id);
        Identifiers.ThrowIfMalformed(id, "aggregate id");
        await CheckNotPersistenceId(id, cancellationToken).ConfigureAwait(false);
        await Client.Erase(id, cancellationToken).ConfigureAwait(false);
        await CatchUp(cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc cref="AggregateClient.Purge" />
    public Task<PurgeReport> Purge(CancellationToken cancellationToken = default) => Client.Purge(cancellationToken);

    /// <summary>
    /// Restarts a history that has stopped because the region or the journal was restored, recovered or recreated. It accepts that the
    /// history lacks events that no feed has any more, and that it keeps events that the region has lost. It first repeats the erasures
    /// that purges have recorded in the backup directory.
    /// </summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The numbers of the shards whose positions were changed; empty if the history matches the region.</returns>
    /// <exception cref="InvalidOperationException">The region has a backup directory, and this node lacks that setting.</exception>
    public async Task<IReadOnlyList<int>> SkipLostEvents(CancellationToken cancellationToken = default)
    {
        while (true)
        {
            var state = await _archive.State(cancellationToken).ConfigureAwait(false);
            var shards = await _archive.Shards(cancellationToken).ConfigureAwait(false);
            var changed = state.Positions.Where(one => one.Offset > 0 && !shards.ContainsKey(one.Feed))
                .Select(static one => new ArchivePosition { Feed = one.Feed }).ToList();
            var elsewhere = state.Positions.Count == 0
                ? await _archive.ShardsArchivedElsewhere(shards, cancellationToken).ConfigureAwait(false)
                : [];
            foreach (var (number, shard) in shards)
            {
                var stored = state.PositionIn(number);
                var next = await shard.NearestPosition(stored.Offset, stored.Timestamp, cancellationToken).ConfigureAwait(false);
                if (next != stored.Offset || elsewhere.Contains(number))
                    changed.Add(new ArchivePosition { Feed = number, Offset = next });
            }

            if (changed.Count > 0)
            {
                await new MissedEvents(_archive).Record(cancellationToken).ConfigureAwait(false);
                await new LostErasures(_archive, id => Locate(id, cancellationToken)).Repeat(cancellationToken).ConfigureAwait(false);
            }

            if ((changed.Count == 0 && state.Stop is null)
                || await _archive.Append(state, changed, [], cancellationToken).ConfigureAwait(false) is not null)
                return [.. changed.Select(static one => one.Feed).Order()];
        }
    }

    private Task<T> Ask<T>(string id, object message, CancellationToken cancellation) =>
        RegionExtension.Of(_archive.Smr.System).Start(_archive.Settings, actors: null, extractor: null)
            .AskWithoutTimeout<T>(_archive.Smr.System, new ShardingEnvelope(id, message)).WaitAsync(cancellation);

    private async Task<EventLocation?> Locate(string id, CancellationToken cancellation)
    {
        var query = new SmrQuery(new InspectAggregate { OnlyLocation = true }, ReadConsistency.Linearizable);
        return (await Ask<AggregateReport>(id, query, cancellation).ConfigureAwait(false)).Location;
    }

    private async Task CatchUp(CancellationToken cancellation) =>
        await _archive.WaitUntilCurrent(await _archive.Shards(cancellation).ConfigureAwait(false), cancellation).ConfigureAwait(false);

    /// <summary>Erasing an unknown id succeeds, so a persistence id in place of the id would leave the aggregate intact.</summary>
    private async Task CheckNotPersistenceId(string id, CancellationToken cancellation)
    {
        var prefix = $"{_archive.Settings.Name}|";
        if (!id.StartsWith(prefix, StringComparison.Ordinal))
            return;
        await CatchUp(cancellation).ConfigureAwait(false);
        var stream = await new EventReader(_archive.Journal).Stream(PersistenceIdOf(id), cancellation).ConfigureAwait(false);
        if (stream.Value.Highest == 0)
            throw new ArgumentException(
                $"Nothing was erased: \"{id}\" looks like a persistence id, and the history has no aggregate with this id. Pass the "
                + $"aggregate's id, without the region's prefix: \"{id[prefix.Length..]}\".",
                nameof(id));
    }
}
