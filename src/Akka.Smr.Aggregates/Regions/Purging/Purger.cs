using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Keys;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Regions.Purging;

/// <summary>
/// Removes the copies of erased aggregates that replication leaves behind. It first removes them from the replicated state: the events in
/// the feed of each shard that has hosted an aggregate, and its replies for retries. A snapshot on each member then replaces its older
/// snapshot and its log. Each member finally removes the deleted bytes from its files, and confirms that. Every step can be repeated, and
/// the shards list an erasure until all steps have succeeded.
/// </summary>
internal sealed class Purger(PurgeScope region)
{
    // A hash has up to 20 digits and a comma. This leaves half of a command for its other parts.
    private const int CommandBytesPerId = 42;

    private readonly PurgeFindings _findings = new();
    private readonly HashSet<ulong> _erased = [];
    private readonly ErasureRecords _records = new(region.Settings.Name, region.Settings.Group.Backup);

    // True if there may be erasures from before version 2.0.0. They leave their aggregates' effects, and have no stamps to record.
    private bool _mayHaveUnlisted;

    /// <summary>Selects the erasures of an earlier purge that this one repeats; null for a purge of all erasures.</summary>
    public Func<ShardErasures, ListedErasure, bool>? Repeats { get; init; }

    /// <inheritdoc cref="FeedPurge.AwaitsReaders" />
    public bool AwaitsReaders { get; init; } = true;

    private IHistoryPurge? History =>
        field ??= RegionExtension.Of(region.Smr.System).Find(region.Settings.Name)?.History?.NewPurge(_findings, region.Cancellation);

    /// <summary>Returns the lists with only the erasures that this purge covers.</summary>
    public async Task<ShardErasures[]> ListErasures()
    {
        var lists = await ShardErasures.Read(region).ConfigureAwait(false);
        return Repeats is null ? lists : Array.ConvertAll(lists, shard => shard with
        {
            Page = shard.Page with { Items = [.. shard.Page.Items.Where(erasure => Repeats(shard, erasure))], UnlistedUpTo = 0 },
        });
    }

    public async Task<PurgeReport> Run()
    {
        var plans = new Dictionary<PurgeScope, RegionPlan> { [region] = await region.Plan().ConfigureAwait(false) };
        var storage = await ReadStorageHistory(plans[region]).ConfigureAwait(false);
        var revived = await EraseRevived(plans[region], storage).ConfigureAwait(false);

        // A later record in the feeds would count as proof that they have all earlier ones.
        if (revived?.Doubtful is { } doubtful)
        {
            _findings.Remains($"{doubtful.Describe()} Then purge again.");
            return _findings.Report(region.Settings, _records.Directory);
        }

        var lists = await ListErasures().ConfigureAwait(false);
        var shards = lists.ToDictionary(static shard => shard.Number, static shard => shard.Client);
        await Record(lists, storage).ConfigureAwait(false);
        _erased.UnionWith(History is null ? [] : await History.CatchUp(shards).ConfigureAwait(false));
        await PurgeFeeds(lists).ConfigureAwait(false);
        _erased.UnionWith(lists.SelectMany(static shard => shard.All).Select(one => RequestKey.SubjectOf(region.Settings.Name, one.Id)));
        _mayHaveUnlisted = Array.Exists(lists, static shard => shard.Unlisted.Count > 0);

        var holdings = await Task.WhenAll(shards.Values.Select(shard => region.Query<Holdings>(shard, new GetHoldings())))
            .ConfigureAwait(false);
        await FindCopies(holdings).ConfigureAwait(false);
        var partners = new CallPartners(region, _findings);
        await partners.Find(holdings).ConfigureAwait(false);
        await partners.AwaitPendingCalls([.. _erased.Order().Chunk(region.Settings.Group.MaxCommandBytes / CommandBytesPerId)])
            .ConfigureAwait(false);
        foreach (var other in HomeRegions(holdings).UnionBy(partners.Regions, static scope => scope.Settings.Name))
            plans[other] = await other.Plan().ConfigureAwait(false);
        await PurgeReplicas(plans.Keys, partners.Actors).ConfigureAwait(false);
        foreach (var (scope, before) in plans)
            _findings.AddPlacement(scope.Settings, before, await scope.Plan().ConfigureAwait(false));

        var mayForget = _findings.FirstRemaining is null && Repeats is null;
        if (mayForget && (await Task.WhenAll(lists.Select(Forget)).ConfigureAwait(false)).Contains(false))
            _findings.Remains("The region was restored, recovered or promoted during the purge. Erase the aggregates again, and purge.");
        if (revived is not null && _findings.FirstRemaining is null)
        {
            var newest = ToRecord(lists).Select(static erasure => erasure.Stamp).Append(revived.CheckedUpTo).Max();
            await RevivedAggregates.Settle(region, newest).ConfigureAwait(false);
        }

        return _findings.Report(region.Settings, _records.Directory, _mayHaveUnlisted);
    }

    /// <summary>
    /// Returns null if this purge records nothing. It first records the start of a member, which may not have done so yet. A clone's purge
    /// could otherwise name its source's last start.
    /// </summary>
    private async Task<StorageHistory?> ReadStorageHistory(RegionPlan plan)
    {
        if (Repeats is not null || _records.Directory.Length == 0)
            return null;
        var shard = (await region.Shards().ConfigureAwait(false)).Values.First();
        var page = await region.Query<ErasurePage>(shard, new ListErasures(long.MaxValue)).ConfigureAwait(false);
        return await StorageHistory.Record(region, plan, page.MemberStartedAt).ConfigureAwait(false);
    }

    /// <summary>
    /// Compares the earlier records; returns null if this purge has not done that. The plan must not pass a record that no node has
    /// compared, as when the directory was unreachable at every start.
    /// </summary>
    private async Task<RevivedAggregates?> EraseRevived(RegionPlan plan, StorageHistory? storage)
    {
        if (storage is null)
            return null;
        List<RecordedErasure> recorded;
        try
        {
            recorded = await _records.Read(region.Smr.System, restoreFrom: "").WaitAsync(region.Cancellation).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            // A purge needs only the right to write. Each node reports at its start that it cannot read the records.
            return null;
        }

        var revived = new RevivedAggregates(region, recorded, storage);
        await revived.Erase(plan).ConfigureAwait(false);
        return revived;
    }

    private static IEnumerable<RecordedErasure> ToRecord(ShardErasures[] lists) => lists.SelectMany(static shard => shard.Page.Items)
        .Where(static one => !one.IsRepeated).Select(static one => new RecordedErasure(one.Id, one.Stamp));

    /// <summary>Records the erasures before anything is destroyed, so that no restore can bring back what a purge has begun.</summary>
    private async Task Record(ShardErasures[] lists, StorageHistory? storage)
    {
        var erasures = ToRecord(lists);
        if (!erasures.Any() || Repeats is not null)
            return;
        if (storage is null)
        {
            if (Array.Exists(lists, static shard => shard.Page.HasBackupDirectory))
                _findings.Remains("The erasures are not recorded for a restore. Purge again on a node that has the backup directory.");
            return;
        }

        try
        {
            var now = region.UtcTicks;
            await _records.Add(region.Smr.System, [.. erasures.Select(erasure => storage.Mark(erasure, now))])
                .WaitAsync(region.Cancellation).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            _findings.Remains(
                $"The erasures are not recorded for a restore: {failure.Message} Purge again when \"{_records.Directory}\" is writable.");
        }
    }

    private async Task PurgeFeeds(ShardErasures[] lists)
    {
        var feeds = new FeedPurge(region, _findings) { AwaitsReaders = AwaitsReaders };
        for (var i = 0; i < lists.Length; i++)
            lists[i] = await feeds.WithUnlisted(lists[i]).ConfigureAwait(false);
        await feeds.Run(lists).ConfigureAwait(false);
    }

    private Task<bool> Forget(ShardErasures shard)
    {
        var page = shard.Page;
        var before = page.Items is [.., var last] ? last.After + 1 : 0;
        return page is { Items: [], UnlistedUpTo: 0 }
            ? Task.FromResult(true)
            : region.Execute<bool>(shard.Client, new ForgetErasures(before, page.UnlistedUpTo, page.LastFork));
    }

    private async Task PurgeReplicas(IEnumerable<PurgeScope> scopes, List<SmrClient> callers)
    {
        var standby = await StandbyReplicas.Find(region, _findings).ConfigureAwait(false);
        var groups = new List<(GroupPurge Purge, PurgeScope Region)>();
        foreach (var scope in scopes)
            groups.AddRange((await scope.Shards().ConfigureAwait(false)).Values.Select(shard => (PurgeOf(shard, scope), scope)));
        GroupPurge[] journal = History is null ? [] : [PurgeOf(History.Group, region)];
        var actors = callers.ConvertAll(actor => PurgeOf(actor, region));
        var followed = groups.Where(static shard => shard.Region.Groups.Site.Role != SiteRole.None).Select(static shard => shard.Purge)
            .Concat(actors.Where(actor => region.Groups.Node.SiteOf(actor.Group.Group).Role != SiteRole.None));
        standby.ReportAbsent(followed.Concat(journal).Select(static purge => purge.Group.Group), _findings);

        // A member that is down delays the purge only once.
        List<GroupPurge> all = [.. groups.Select(static shard => shard.Purge), .. journal, .. actors];
        await Task.WhenAll(all.Select(static purge => purge.FindMembers())).ConfigureAwait(false);
        if (groups.Exists(shard => shard.Region == region && shard.Purge.HasForked))
            _findings.AddFork(region.Settings.Name);
        foreach (var (shard, scope) in groups)
            await PurgeState(shard, scope).ConfigureAwait(false);
        foreach (var purge in journal)
            await History!.TakeSnapshots(purge).ConfigureAwait(false);
        foreach (var actor in actors)
            await TakeSnapshots(actor, CallPartners.NoOp).ConfigureAwait(false);

        // The groups of a node share its journal's files, which are therefore rewritten after all deletions.
        foreach (var purge in all)
            await purge.PurgeFiles().ConfigureAwait(false);

        GroupPurge PurgeOf(SmrClient group, PurgeScope scope) =>
            new(group, scope.Settings.Group.RequestTimeout, standby, _findings, region.Cancellation);
    }

    /// <summary>The shards know the current exports. Only the topics know those that were retired.</summary>
    private async Task FindCopies(Holdings[] holdings)
    {
        if (History is null && holdings.Select(static shard => shard.History).OfType<string>().FirstOrDefault() is { } journal)
            _findings.Remains($"The history \"{journal}\" may keep the data. Purge again on a node that has the region's setting history.");
        var topics = DerivedTopics.Of(region.Smr.System);
        var (former, unavailable) = await topics.FindOfRegion(region.Settings.Name, region.Cancellation).ConfigureAwait(false);
        foreach (var store in holdings.SelectMany(static shard => shard.Copies ?? []).Distinct())
        {
            var derived = await topics.Find(store, region.Cancellation).ConfigureAwait(false);
            _findings.AddCopy(store, derived);
            former = [.. former.Except([store, .. derived ?? []])];
        }

        former.ForEach(store => _findings.AddCopy(store, []));
        unavailable.ForEach(_findings.AddUnavailableTopics);
    }

    /// <summary>Returns the other regions at which transactions with this one have committed. They keep the replies of all steps.</summary>
    private List<PurgeScope> HomeRegions(Holdings[] holdings)
    {
        var names = holdings.SelectMany(static shard => shard.Transactions?.Dependencies.Keys ?? []).Select(TransactionClock.RegionOf)
            .Where(name => string.CompareOrdinal(name, region.Settings.Name) > 0).Distinct().Order(StringComparer.Ordinal).ToList();
        var started = RegionExtension.Of(region.Smr.System).Names;
        foreach (var name in names.Except(started))
            _findings.Remains(
                $"The region \"{name}\" may keep the replies of transactions that it has shared, and was not started on this node. Call "
                + "StartAggregatesProxy for it, or retire it if it no longer exists, and purge again.");
        return [.. names.Intersect(started).Select(name => new PurgeScope(region.Smr, name, region.Cancellation))];
    }

    private async Task PurgeState(GroupPurge purge, PurgeScope scope)
    {
        var shard = purge.Group;
        await RedactReplies(shard, scope.Settings).ConfigureAwait(false);
        if (scope == region && _mayHaveUnlisted && await CountOrphanedEffects(shard).ConfigureAwait(false) is > 0 and var effects)
            _findings.Remains(
                $"{shard.Group} keeps the messages of {effects} unfinished effects of ended aggregates, or set-aside work of erased "
                + "ones. Erase those aggregates again, or purge again when the effects have finished and that work is discarded.");

        // The answer to a call has its command, so the count must precede the snapshot that replaces the log.
        if (scope == region && await CountWorkOfErased(shard, onlyCalls: true).ConfigureAwait(false) is > 0 and var calls)
            _findings.Remains(
                $"{shard.Group} keeps the commands of {calls} calls of erased aggregates, which are pending or were refused. Purge again "
                + $"when they have finished or are discarded. List them with: smr region set-aside {region.Settings.Name}");

        await TakeSnapshots(purge, new PurgeFeed(0)).ConfigureAwait(false);
    }

    /// <summary>A snapshot contains the replies and events of the last entries, as a part of the digest.</summary>
    private async Task TakeSnapshots(GroupPurge purge, object noOp)
    {
        await Task.WhenAll(Enumerable.Range(0, DigestChain.MaxSavedEntries).Select(_ => region.Execute<long>(purge.Group, noOp)))
            .ConfigureAwait(false);
        await purge.TakeSnapshots(noOp).ConfigureAwait(false);
    }

    private async Task RedactReplies(SmrClient shard, RegionSettings settings)
    {
        foreach (var erased in _erased.Order().Chunk(settings.Group.MaxCommandBytes / CommandBytesPerId))
        {
            for (var from = ""; from is not null;)
                from = await region.Execute<string?>(shard, new PurgeReplies(settings.Name, erased, from)).ConfigureAwait(false);
        }
    }

    /// <summary>Counts the pending effects first, because one may be set aside between the queries.</summary>
    private async Task<long> CountOrphanedEffects(SmrClient shard)
    {
        var count = await region.Query<long>(shard, new CountOrphanedEffects()).ConfigureAwait(false);
        return count > 0 ? count : await CountWorkOfErased(shard, onlyCalls: false).ConfigureAwait(false);
    }

    private async Task<long> CountWorkOfErased(SmrClient shard, bool onlyCalls)
    {
        var count = 0L;
        foreach (var erased in _erased.Order().Chunk(region.Settings.Group.MaxCommandBytes / CommandBytesPerId))
        {
            var query = new CountOrphanedEffects { Region = region.Settings.Name, Erased = erased, OnlyCalls = onlyCalls };
            count += await region.Query<long>(shard, query).ConfigureAwait(false);
        }

        return count;
    }
}
