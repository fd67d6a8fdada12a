using Akka.Smr.Aggregates.Events;
using Akka.Smr.Aggregates.History.Archiving;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Keys;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Persistence.Clients;
using Akka.Smr.Persistence.Protos;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.History.Erasure;

/// <summary>
/// Removes the copies of erased aggregates that replication leaves behind. It first removes them from the replicated state: the events in
/// the feed of each shard that has hosted an aggregate, and its replies for retries. A snapshot on each member then replaces its older
/// snapshot and its log. Each member finally removes the deleted bytes from its files, and confirms that.
/// </summary>
internal sealed class Purger(RegionArchive archive, CancellationToken cancellation)
{
    // A hash has up to 20 digits and a comma. This leaves half of a command for its other parts.
    private const int CommandBytesPerId = 42;

    private readonly PurgeFindings _findings = new();
    private readonly List<ulong> _erased = [];

    public async Task<PurgeReport> Run()
    {
        var plans = new Dictionary<RegionArchive, RegionPlan> { [archive] = await PlanOf(archive).ConfigureAwait(false) };
        var shards = await archive.Shards(cancellation).ConfigureAwait(false);
        await TrimFeeds(shards).ConfigureAwait(false);
        await FindErased().ConfigureAwait(false);
        var upload = (await archive.State(cancellation).ConfigureAwait(false)).UploadExpiresAt;
        var holdings = await Task.WhenAll(shards.Values.Select(shard =>
            RegionArchive.ValueOf(shard.Query<Holdings>(new GetHoldings(), cancellationToken: cancellation), cancellation)))
            .ConfigureAwait(false);
        await FindCopies(holdings).ConfigureAwait(false);
        foreach (var home in HomeRegions(holdings))
            plans[home] = await PlanOf(home).ConfigureAwait(false);

        var standby = await StandbyReplicas.Find(archive, _findings, cancellation).ConfigureAwait(false);
        var journal = new GroupPurge(archive.Journal.Group, archive.Settings.Group.RequestTimeout, standby, _findings, cancellation);
        var groups = new List<(GroupPurge Purge, RegionArchive Region)>();
        foreach (var region in plans.Keys)
        {
            groups.AddRange((await region.Shards(cancellation).ConfigureAwait(false)).Values.Select(shard =>
                (new GroupPurge(shard, region.Settings.Group.RequestTimeout, standby, _findings, cancellation), region)));
        }

        var followed = groups.Where(static shard => shard.Region.Site.Role != SiteRole.None).Select(static shard => shard.Purge);
        standby.ReportAbsent(followed.Append(journal).Select(static purge => purge.Group.Group), _findings);

        // A member that is down delays the purge only once.
        List<GroupPurge> all = [.. groups.Select(static shard => shard.Purge), journal];
        await Task.WhenAll(all.Select(static purge => purge.FindMembers())).ConfigureAwait(false);
        if (groups.Exists(shard => shard.Region == archive && shard.Purge.HasForked))
            _findings.AddFork(archive.Settings.Name);
        foreach (var (shard, region) in groups)
            await PurgeState(shard, region).ConfigureAwait(false);
        await PurgeState(journal, upload).ConfigureAwait(false);

        // The groups of a node share its journal's files, which are therefore rewritten after all deletions.
        foreach (var purge in all)
            await purge.PurgeFiles().ConfigureAwait(false);
        foreach (var (region, before) in plans)
            _findings.AddPlacement(region.Settings, before, await PlanOf(region).ConfigureAwait(false));
        return _findings.Report(archive.Settings);
    }

    private Task<RegionPlan> PlanOf(RegionArchive region) =>
        RegionArchive.ValueOf(region.Smr.Region(region.Settings.Name).Plan(cancellation), cancellation);

    /// <summary>The shards know the current exports. Only the topics know those that were retired.</summary>
    private async Task FindCopies(Holdings[] holdings)
    {
        var topics = DerivedTopics.Of(archive.Smr.System);
        var (former, unavailable) = await topics.FindOfRegion(archive.Settings.Name, cancellation).ConfigureAwait(false);
        foreach (var store in holdings.SelectMany(static shard => shard.Copies ?? []).Distinct())
        {
            var derived = await topics.Find(store, cancellation).ConfigureAwait(false);
            _findings.AddCopy(store, derived);
            former = [.. former.Except([store, .. derived ?? []])];
        }

        former.ForEach(store => _findings.AddCopy(store, []));
        unavailable.ForEach(_findings.AddUnavailableTopics);
    }

    private async Task TrimFeeds(Dictionary<int, SmrClient> shards)
    {
        var ends = await archive.WaitUntilCurrent(shards, cancellation).ConfigureAwait(false);

        // A feed is trimmed in chunks. This closes the chunk at each end, which may by now have later events that must be archived too.
        foreach (var (number, end) in ends)
            await Trim(shards[number], end).ConfigureAwait(false);
        var archived = await archive.WaitUntilCurrent(shards, cancellation).ConfigureAwait(false);
        foreach (var (number, shard) in shards)
        {
            if (archived.TryGetValue(number, out var last))
                await RegionArchive.Release(shard, last, cancellation).ConfigureAwait(false);
            var end = ends.GetValueOrDefault(number);
            if (await Trim(shard, end).ConfigureAwait(false) is var first && first <= end)
                _findings.Remains(
                    $"The feed of {shard.Group} keeps the events from {first} on for a named subscription. Let the subscription pass "
                    + $"event {last}, or remove it, and purge again.");
        }
    }

    private Task<long> Trim(SmrClient shard, long upTo) =>
        RegionArchive.ValueOf(shard.Execute<long>(new PurgeFeed(upTo), cancellation), cancellation);

    /// <summary>Returns the other regions at which transactions with this one have committed. They keep the replies of all steps.</summary>
    private List<RegionArchive> HomeRegions(Holdings[] holdings)
    {
        var names = holdings.SelectMany(static shard => shard.Transactions?.Dependencies.Keys ?? []).Select(TransactionClock.RegionOf)
            .Where(name => string.CompareOrdinal(name, archive.Settings.Name) > 0).Distinct().Order(StringComparer.Ordinal).ToList();
        var started = RegionExtension.Of(archive.Smr.System).Names;
        foreach (var name in names.Except(started))
            _findings.Remains(
                $"The region \"{name}\" may keep the replies of transactions that it has shared, and was not started on this node. Call "
                + "StartAggregatesProxy for it, or retire it if it no longer exists, and purge again.");
        return [.. names.Intersect(started).Select(name => new RegionArchive(archive.Smr, name))];
    }

    private async Task PurgeState(GroupPurge purge, RegionArchive region)
    {
        var shard = purge.Group;
        await RedactReplies(shard, region.Settings).ConfigureAwait(false);
        if (region == archive && await CountOrphanedEffects(shard).ConfigureAwait(false) is > 0 and var effects)
            _findings.Remains(
                $"{shard.Group} keeps the messages of {effects} unfinished effects of ended aggregates, or set-aside work of erased "
                + "ones. Purge again when the effects have finished, and that work is discarded.");

        // A snapshot contains the replies and events of the last entries, as a part of the digest.
        await Task.WhenAll(Enumerable.Range(0, DigestChain.MaxSavedEntries).Select(_ => Trim(shard, 0))).ConfigureAwait(false);
        await purge.TakeSnapshots(new PurgeFeed(0)).ConfigureAwait(false);
    }

    private async Task FindErased()
    {
        var (reader, prefix) = (new EventReader(archive.Journal), archive.PersistenceIdOf(""));
        var range = reader.Range(Listing.Tag, AggregateErased.Tag, after: 0, until: long.MaxValue);
        await foreach (var page in reader.Pages(range, atLeast: 0, cancellation).ConfigureAwait(false))
        {
            _erased.AddRange(page.Value.Rows.Select(static row => EventRow.Parser.ParseFrom(row).PersistenceId)
                .Where(id => id.StartsWith(prefix, StringComparison.Ordinal)).Select(static id => RequestKey.SubjectOf(id)));
        }
    }

    private async Task RedactReplies(SmrClient shard, RegionSettings region)
    {
        foreach (var erased in _erased.Chunk(region.Group.MaxCommandBytes / CommandBytesPerId))
        {
            for (var from = ""; from is not null;)
            {
                var step = shard.Execute<string?>(new PurgeReplies(region.Name, erased, from), cancellation);
                from = await RegionArchive.ValueOf(step, cancellation).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Counts the pending effects first, because one may be set aside between the queries.</summary>
    private async Task<long> CountOrphanedEffects(SmrClient shard)
    {
        var count = await Ask(new CountOrphanedEffects()).ConfigureAwait(false);
        if (count > 0)
            return count;
        foreach (var erased in _erased.Chunk(archive.Settings.Group.MaxCommandBytes / CommandBytesPerId))
            count += await Ask(new CountOrphanedEffects { Region = archive.Settings.Name, Erased = erased }).ConfigureAwait(false);
        return count;

        Task<long> Ask(CountOrphanedEffects query) =>
            RegionArchive.ValueOf(shard.Query<long>(query, cancellationToken: cancellation), cancellation);
    }

    /// <param name="journal">The journal's group.</param>
    /// <param name="upload">The expiry of its first unfinished upload, once the history had all erasures; zero for none.</param>
    private async Task PurgeState(GroupPurge journal, long upload)
    {
        var state = new ArchiveRow();
        await archive.WaitUntil(current => !(state = current).Sweeping, cancellation).ConfigureAwait(false);
        if (state.UploadExpiresAt > 0 && state.UploadExpiresAt <= upload)
            _findings.Remains(
                $"The journal {journal.Group.Group} keeps the parts of a large event whose write was interrupted. They expire within 11 "
                + "minutes. Purge again afterwards.");
        await journal.TakeSnapshots(new Sweep()).ConfigureAwait(false);
    }
}
