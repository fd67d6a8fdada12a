using Akka.Event;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Protocol.Backups;

namespace Akka.Smr.Aggregates.Regions.Purging;

/// <summary>
/// Erases the purged aggregates that have come back with older storage, such as a database's dump or a copy of all folders. No group sees
/// that as a restore, so the records in the backup directory are the only sign of it. Any number of nodes may run this at once.
/// </summary>
/// <param name="region">The region.</param>
/// <param name="recorded">The records, which were read before any call.</param>
internal sealed class RevivedAggregates(PurgeScope region, IReadOnlyList<RecordedErasure> recorded)
{
    private const int ErasuresAtOnce = 64;

    private readonly ILoggingAdapter _log = Logging.GetLogger(region.Smr.System, typeof(RevivedAggregates));

    // The newest record of each id, if no complete purge in the region's history covers it.
    private Dictionary<string, RecordedErasure> _unsettled = [];

    /// <summary>Raises <see cref="RegionPlan.PurgedUpTo"/>, if group 0 can store it.</summary>
    public static async Task Settle(PurgeScope region, long stamp)
    {
        if (stamp <= 0)
            return;
        var coordinator = region.Smr.Client(region.Groups.NameOf(0));
        if ((await coordinator.Status(region.Cancellation).ConfigureAwait(false)).FeatureLevel >= Feature.SettledErasures.Level)
            await region.Execute<bool>(coordinator, new SettleErasures(stamp)).ConfigureAwait(false);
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
        _unsettled = unsettled.Where(erasure => erasure.Stamp > forkedAt).OrderByDescending(static erasure => erasure.Stamp)
            .DistinctBy(static erasure => erasure.Id).ToDictionary(static erasure => erasure.Id, StringComparer.Ordinal);
        var listed = shards.SelectMany(static shard => shard.Page.Items).ToLookup(static one => one.Id, static one => one.Stamp);
        var unlisted = _unsettled.Values.Where(erasure => !listed[erasure.Id].Any(stamp => stamp >= erasure.Stamp)).ToList();
        if (unlisted.Count > 0)
            await EraseLost(unlisted, shards, plan).ConfigureAwait(false);
        if (_unsettled.Count > 0)
            await RemoveEvents().ConfigureAwait(false);
    }

    private async Task EraseLost(List<RecordedErasure> unlisted, ShardErasures[] shards, RegionPlan plan)
    {
        // Older storage lacks the end of the history. If the purge of the newest erasure is complete, no earlier erasure is missing.
        var newest = unlisted.MaxBy(static erasure => erasure.Stamp)!;
        if ((await new FeedSearch(region, [newest]).Run(shards).ConfigureAwait(false)).HasFoundOriginal)
            return;
        var search = await new FeedSearch(region, unlisted).Run(shards).ConfigureAwait(false);
        var lost = search.Lost;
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
