using Akka.Event;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Protocol.Backups;

namespace Akka.Smr.Aggregates.Regions.Purging;

/// <summary>
/// Erases the purged aggregates that have come back with older storage, such as a database's dump or a copy of all folders. No group sees
/// that as a restore, so the records in the backup directory are the only sign of it. Another cluster may have written them, so each is
/// judged by the <see cref="StorageHistory"/>. Any number of nodes may run this at once.
/// </summary>
/// <param name="region">The region.</param>
/// <param name="recorded">The records, which were read before any call.</param>
/// <param name="history">The history of the region's storage.</param>
internal sealed class RevivedAggregates(PurgeScope region, IReadOnlyList<RecordedErasure> recorded, StorageHistory history)
{
    private const int ErasuresAtOnce = 64;

    private readonly ILoggingAdapter _log = Logging.GetLogger(region.Smr.System, typeof(RevivedAggregates));
    private readonly ErasureRecords _records = new(region.Settings.Name, region.Settings.Group.Backup);

    // The newest record of each id, if no complete purge in the region's history covers it, and it may be of this cluster.
    private Dictionary<string, RecordedErasure> _unsettled = [];

    /// <summary>After <see cref="Erase"/>, the stamp up to which the records are checked once the covered erasures are purged.</summary>
    public long CheckedUpTo { get; private set; } = recorded.Select(static erasure => erasure.Stamp).DefaultIfEmpty().Max();

    /// <summary>After <see cref="Erase"/>, the erasures that wait for an operator; null for none.</summary>
    public DoubtfulErasures? Doubtful { get; private set; }

    /// <summary>Raises <see cref="RegionPlan.PurgedUpTo"/>, if group 0 can store it.</summary>
    public static async Task Settle(PurgeScope region, long stamp)
    {
        if (stamp > 0 && await region.CoordinatorHas(Feature.SettledErasures).ConfigureAwait(false))
            await region.Execute<bool>(region.Coordinator, new SettleErasures(stamp)).ConfigureAwait(false);
    }

    /// <summary>After <see cref="Erase"/>, returns true for a listed erasure whose purge had begun, and must be completed.</summary>
    public bool Covers(ListedErasure listed) =>
        _unsettled.TryGetValue(listed.Id, out var erasure) && (listed.IsRepeated || listed.Stamp <= erasure.Stamp);

    /// <summary>Erases the aggregates again, and removes their events without waiting for readers, which have had that chance.</summary>
    public async Task Erase(RegionPlan plan)
    {
        var unsettled = recorded.Where(erasure => erasure.Stamp > plan.PurgedUpTo).ToList();

        // An abandoned shard's feed may have had any of the erasures.
        var isUnknown = plan is { PurgedUpTo: 0, AbandonedShards.Count: > 0 };
        if (unsettled.Count == 0 || isUnknown || region.Settings.RestorePurged)
            return;
        var shards = await ShardErasures.Read(region).ConfigureAwait(false);

        // A restore has repeated the erasures before it, or has undone them on purpose.
        var forkedAt = ShardErasures.ForkedAt(shards);
        unsettled.RemoveAll(erasure => erasure.Stamp <= forkedAt);
        var foreign = unsettled.FindAll(erasure => history.SourceOf(erasure) == ErasureSource.OtherCluster);
        _unsettled = unsettled.Except(foreign).OrderByDescending(static erasure => erasure.Stamp).ThenBy(history.SourceOf)
            .DistinctBy(static erasure => erasure.Id).ToDictionary(static erasure => erasure.Id, StringComparer.Ordinal);
        var listed = shards.SelectMany(static shard => shard.Page.Items).ToLookup(static one => one.Id, static one => one.Stamp);
        var unlisted = _unsettled.Values.Where(erasure => !listed[erasure.Id].Any(stamp => stamp >= erasure.Stamp)).ToList();
        if (await Search(unlisted, shards).ConfigureAwait(false) is { } search)
        {
            var lost = search.Lost.ConvertAll(id => _unsettled[id]);
            var passed = lost.FindAll(erasure => IsDoubtful(erasure)
                && history.HasRunPast(erasure, search.NextStamp(plan.Slices[Slices.Of(erasure.Id)], erasure.Id)));
            foreign.AddRange(passed);
            passed.ForEach(erasure => _unsettled.Remove(erasure.Id));
            await EraseLost(await WithoutDoubtful([.. lost.Except(passed)]).ConfigureAwait(false), search, plan).ConfigureAwait(false);
        }

        PassOver(foreign, shards);
        if (_unsettled.Count > 0)
            await RemoveEvents().ConfigureAwait(false);
    }

    private bool IsDoubtful(RecordedErasure erasure) => history.SourceOf(erasure) == ErasureSource.Unknown;

    /// <summary>Returns null if no erasure is missing.</summary>
    private async Task<FeedSearch?> Search(List<RecordedErasure> unlisted, ShardErasures[] shards)
    {
        // Older storage lacks the end of the history. If the purge of the newest erasure is complete, no earlier erasure is missing.
        if (unlisted.MaxBy(static erasure => erasure.Stamp) is not { } newest
            || (await new FeedSearch(region, [newest]).Run(shards).ConfigureAwait(false)).HasFoundOriginal)
            return null;
        return await new FeedSearch(region, unlisted).Run(shards).ConfigureAwait(false);
    }

    /// <summary>Returns the ids that may be erased, and leaves the others in <see cref="Doubtful"/>.</summary>
    private async Task<List<string>> WithoutDoubtful(List<RecordedErasure> lost)
    {
        if (lost.FindAll(IsDoubtful) is [_, ..] unknown)
        {
            var doubtful = new DoubtfulErasures(region.Settings.Name, _records, history, unknown);
            if (!await _records.Has(region.Smr.System, doubtful.Confirmation).WaitAsync(region.Cancellation).ConfigureAwait(false))
                Doubtful = doubtful;
        }

        return [.. lost.Except(Doubtful?.Erasures ?? []).Select(static erasure => erasure.Id)];
    }

    /// <summary>Keeps another cluster's stamps from hiding this one's later records: those of listed and of future erasures.</summary>
    private void PassOver(List<RecordedErasure> foreign, ShardErasures[] shards)
    {
        if (foreign.Count == 0)
            return;
        var listed = shards.SelectMany(static shard => shard.Page.Items).Select(static one => one.Stamp).ToHashSet();
        var limit = listed.Select(static stamp => stamp - 1).Append(region.UtcTicks).Min();
        CheckedUpTo = _unsettled.Values.Select(static erasure => erasure.Stamp).Append(Math.Min(CheckedUpTo, limit)).Max();

        // A record may be this cluster's own if its purge has overlapped a start, or precedes the recording of starts.
        var certain = foreign.Where(erasure => erasure.LastStart > 0 || (erasure.Origin ?? history.Origin) != history.Origin);
        if (certain.FirstOrDefault(erasure => !listed.Contains(erasure.Stamp)) is { } other)
        {
            _log.Warning(
                "Region {0} ignores the erasures that another cluster has recorded in \"{1}\", as in {2}. Give each cluster its own backup "
                + "directory. If that cluster was this one's successor instead, erase those ids again.",
                region.Settings.Name, _records.Directory, other.File);
        }
    }

    private async Task EraseLost(List<string> lost, FeedSearch search, RegionPlan plan)
    {
        foreach (var batch in lost.Chunk(ErasuresAtOnce))
        {
            if ((await Task.WhenAll(batch.Select(Repeat)).ConfigureAwait(false)).Contains(false))
            {
                throw new SmrRejectedException(
                    SmrRejection.Unavailable,
                    $"A purged aggregate of the region \"{region.Settings.Name}\" has come back, and was not erased again. It has moved or "
                    + "was replaced meanwhile, or its shard's leader runs version 2.0.0. Try again.");
            }
        }

        if (lost.Count > 0)
        {
            _log.Warning(
                "Region {0} runs on storage from before a purge, and has erased {1} purged aggregates again.",
                region.Settings.Name, lost.Count);
        }

        // Without an earlier complete purge at this level, trimmed erasures are expected.
        if (search.UnknownCount > 0 && plan.PurgedUpTo > 0)
        {
            _log.Warning(
                "Region {0} cannot check {1} recorded erasures, because its feeds are trimmed. If it runs on storage from before a purge, "
                + "erase the ids in the newest files {0}.erased-* again.",
                region.Settings.Name, search.UnknownCount);
        }

        Task<bool> Repeat(string id)
        {
            var shard = plan.Slices[Slices.Of(id)];
            var command = new EraseAggregate
            {
                IsRepeated = true,
                IsOfUsedId = true,
                Seen = new SeenLog(shard, search.SeenUpTo.GetValueOrDefault(shard)),
            };
            return EraseCall.Send(region.Smr, region.Settings.Name, id, command, region.Cancellation);
        }
    }

    private async Task RemoveEvents()
    {
        var repeated = new Purger(region) { Repeats = (_, listed) => listed.IsRepeated && Covers(listed) };
        var findings = new PurgeFindings();
        await new FeedPurge(region, findings) { AwaitsReaders = false }.Run(await repeated.ListErasures().ConfigureAwait(false))
            .ConfigureAwait(false);
        if (findings.FirstRemaining is { } obstacle)
            throw new SmrRejectedException(SmrRejection.Unavailable, obstacle);
    }
}
