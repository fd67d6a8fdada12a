using Akka.Smr.Clients.Backups;
using Akka.Smr.Node.Rollouts;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Messages;

namespace Akka.Smr.Node.Backups;

/// <summary>
/// Writes regions and groups to one backup, as if all of them had crashed at the same moment. With each region it takes all that must be
/// restored to the same moment: the journal of its history, the other regions of that journal, and the regions and actors that share its
/// transactions or calls.
/// </summary>
internal sealed class CombinedBackup(Smr smr, BackupOptions options, CancellationToken cancellationToken)
{
    private const int CutAttempts = 5;

    // A segment repeats its cut for the partners of calls only this long, so that their outage leaves no gap in the region's archive.
    private static readonly TimeSpan PatienceOfSegment = TimeSpan.FromSeconds(5);

    private readonly List<string> _regions = [];
    private readonly SortedSet<string> _groups = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _omitted = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _silent = new(StringComparer.Ordinal);

    // The groups and regions that a rolling update is adding or removing. Only the backup of a cluster leaves them out.
    private readonly HashSet<RestoreTarget> _undeployed = [];

    // The journals of histories that were not started on this node.
    private readonly Dictionary<string, TemporaryProxy> _proxies = new(StringComparer.Ordinal);

    // The regions and groups before the first partner of calls was included; null without such a partner, and once the copying has begun.
    private (string[] Regions, string[] Groups)? _beforeCallPartners;
    private bool _omitsCallPartners;

    /// <summary>Set to write a segment of an archive in place of a backup. The destination is then unused.</summary>
    public SegmentWriter? Segment { get; init; }

    /// <summary>Writes the backup of a region that was started on this node.</summary>
    public async Task<BackupInfo> OfRegion(string region, Stream destination)
    {
        Include(region);
        try
        {
            return await Write(region, destination).ConfigureAwait(false);
        }
        catch (SmrRejectedException rejected) when (_groups.Count > 0 && rejected.Reason != SmrRejection.NotPrimary)
        {
            throw new SmrRejectedException(
                rejected.Reason,
                $"{rejected.Message} The backup of the region \"{region}\" also holds "
                + $"{string.Join(", ", _groups.Concat(_regions.Skip(1)))}. To go on without one of them, name it in BackupOptions.Except.");
        }
    }

    /// <summary>Writes the backup of all groups and regions. Throws if this node has not started one of them.</summary>
    public async Task<BackupInfo> OfCluster(Stream destination)
    {
        _undeployed.UnionWith(await smr.Rollout.FindUndeployed(awaitsSlowNodes: Segment is null, cancellationToken).ConfigureAwait(false));
        ThrowIfNotStarted([]);
        _groups.UnionWith(smr.GroupsOutsideRegions.Where(WantsGroup));
        foreach (var region in smr.BackupRegions.Keys.Order(StringComparer.Ordinal).Where(WantsRegion))
            Include(region);
        if (_groups.Count + _regions.Count == 0)
            throw Rejected("This node has started no group or region, or BackupOptions.Except names all that are deployed.");

        // A survey waits for silent nodes, which would delay every segment. And when a rolling update removes a group, the nodes without it
        // must already archive the rest by the time that it loses its majority.
        if (Segment is { StartsArchive: false })
            return await Write(BackupManifest.Cluster, destination).ConfigureAwait(false);

        var members = await Task.WhenAll(_groups.Select(group => ClusterInventory.MembersOf(smr.Client(group), cancellationToken)))
            .ConfigureAwait(false);
        var scopes = await DescribeRegions().ConfigureAwait(false);
        var nodes = members.SelectMany(static group => group).Concat(scopes.SelectMany(static scope => scope.Nodes));
        var replies = await ClusterInventory.Survey(smr, nodes, cancellationToken).ConfigureAwait(false);
        var known = smr.KnownInventories =
            replies.ToDictionary(static node => node.Key, node => node.Value ?? smr.KnownInventories.GetValueOrDefault(node.Key));
        var rules = new RolloutRules(smr.Rollout.WithOwn(replies))
        {
            Earlier = known.Values.OfType<NodeInventory>(),
            PlannedMembersOf = smr.Rollout.PlannedMembersOf,
        };
        LeaveOut(rules.FindUndeployed());
        ThrowIfNotStarted([.. replies.Values.OfType<NodeInventory>()]);

        _silent.UnionWith(replies.Where(static node => node.Value is null).Select(static node => node.Key.ToString()));
        var earlier = ClusterInventory.NotStarted(smr, [.. known.Values.OfType<NodeInventory>()]).Select(static part => part.Name)
            .Union(options.PreviousParts.Except(_groups).Except(_regions));
        if (_silent.Count > 0 && earlier.Where(WantsGroup).Where(WantsRegion).ToList() is [_, ..] unreachable)
        {
            throw Rejected(
                $"It had {string.Join(", ", unreachable)}, which this node has not started, and these nodes have not answered: "
                + $"{string.Join(", ", _silent)}. Start those nodes. To leave a group or region out, name it in BackupOptions.Except, or "
                + "for a schedule in akka.smr.backup.except.");
        }

        return await Write(BackupManifest.Cluster, destination).ConfigureAwait(false);

        void ThrowIfNotStarted(IReadOnlyList<NodeInventory> surveyed)
        {
            var missing = ClusterInventory.NotStarted(smr, surveyed).Where(IsWanted).Select(static part => part.Name).Distinct().ToList();
            if (missing.Count > 0)
            {
                throw Rejected(
                    $"This node has not started {string.Join(", ", missing)}, which its configuration or another node names. Start each "
                    + "of them here, at least as a proxy, or take the backup on a node that has. To leave one out, "
                    + "name it in BackupOptions.Except.");
            }
        }
    }

    /// <summary>Returns false, and records the omission, if a group or region is not deployed or the caller has excluded it.</summary>
    private bool IsWanted(RestoreTarget part)
    {
        if (!options.Except.Contains(part.Name) && !_undeployed.Contains(part))
            return true;
        _omitted.Add(part.Name);
        return false;
    }

    private bool WantsGroup(string name) => IsWanted(new RestoreTarget(name, IsRegion: false));

    private bool WantsRegion(string name) => IsWanted(new RestoreTarget(name, IsRegion: true));

    private void LeaveOut(IEnumerable<RestoreTarget> undeployed)
    {
        _undeployed.UnionWith(undeployed);
        _groups.RemoveWhere(group => !WantsGroup(group));
        _regions.RemoveAll(region => !WantsRegion(region));
        if (_groups.Count + _regions.Count == 0)
            throw Rejected($"Too few members run a release that has {string.Join(", ", _omitted)}. Complete the update, or roll it back.");
    }

    private void Include(string region)
    {
        if (_regions.Contains(region))
            return;
        _regions.Add(region);
        if (smr.BackupRegions[region].History is { Length: > 0 } journal && WantsGroup(journal))
            IncludeHistory(journal);
    }

    private void IncludeHistory(string journal)
    {
        // A restore of the journal sets back the history of all its regions.
        _groups.Add(journal);
        var sharing = smr.BackupRegions.Where(other => other.Value.History == journal).Select(static other => other.Key);
        foreach (var other in sharing.Order(StringComparer.Ordinal).Where(other => !_regions.Contains(other) && WantsRegion(other)))
            Include(other);
    }

    /// <summary>
    /// Includes the partners of calls, and returns true if one is new. The nodes of a target need not start its callers, so a partner that
    /// this node lacks is left out. The caller's backup has both, and a resume compares them.
    /// </summary>
    private bool IncludeCallPartners(List<RestoreTarget> partners)
    {
        var hasNew = false;
        foreach (var partner in partners.Where(one => !(one.IsRegion ? _regions.Contains(one.Name) : _groups.Contains(one.Name))))
        {
            var isStarted = (partner.IsRegion ? smr.BackupRegions.Keys : smr.GroupsOutsideRegions).Contains(partner.Name);
            if (_omitsCallPartners || !isStarted || !IsWanted(partner))
            {
                _omitted.Add(partner.Name);
                continue;
            }

            _beforeCallPartners ??= ([.. _regions], [.. _groups]);
            hasNew = true;
            if (partner.IsRegion)
                Include(partner.Name);
            else
                _groups.Add(partner.Name);
        }

        return hasNew;
    }

    private Task<BackupScope[]> DescribeRegions() =>
        Task.WhenAll(_regions.Select(region => smr.BackupRegions[region].Describe(cancellationToken)));

    /// <summary>Connects to a journal that this node has not started, at the addresses that the nodes of its region know.</summary>
    private async Task Connect(string journal, string region, BackupScope scope)
    {
        var nodes = await ClusterInventory.Survey(smr, scope.Nodes, cancellationToken).ConfigureAwait(false);
        var addresses = nodes.Values.SelectMany(static node => node?.Groups ?? []).Where(group => group.Name == journal)
            .SelectMany(static group => group.Addresses).Distinct().Order(StringComparer.Ordinal).ToList();
        _proxies[journal] =
            addresses.Count > 0 ? new TemporaryProxy(smr.System, journal, addresses) : throw HistoryNotFound(region, journal);
    }

    private SmrClient ClientOf(string group) => _proxies.GetValueOrDefault(group)?.Client ?? smr.Client(group);

    private async Task<BackupInfo> Write(string subject, Stream destination)
    {
        try
        {
            return await CutAndCopy(subject, destination).ConfigureAwait(false);
        }
        catch (SmrRejectedException) when (_beforeCallPartners is var (regions, groups))
        {
            // An outage of a region must not stop the backups of the regions that it only calls, or that call it.
            _regions.RemoveAll(region => !regions.Contains(region));
            _groups.IntersectWith(groups);
            _beforeCallPartners = null;
            _omitsCallPartners = true;
            return await CutAndCopy(subject, destination).ConfigureAwait(false);
        }
        finally
        {
            foreach (var proxy in _proxies.Values)
                proxy.Dispose();
        }
    }

    private async Task<BackupInfo> CutAndCopy(string subject, Stream destination)
    {
        var started = smr.System.Scheduler.MonotonicClock;
        for (var failures = 0; ;)
        {
            var scopes = await DescribeRegions().ConfigureAwait(false);
            using var attempt = new BackupAttempt(
                [.. scopes.SelectMany(static scope => scope.Shards), .. _groups.Select(ClientOf)], options, Segment, cancellationToken);
            var partners = new List<(string Region, string Partner)>();
            var histories = new List<(string Region, string Journal)>();
            var ofCalls = new List<RestoreTarget>();
            try
            {
                await attempt.CutTogether().ConfigureAwait(false);
                foreach (var (region, scope) in _regions.Zip(scopes))
                {
                    var found = await scope.Confirm().ConfigureAwait(false);
                    partners.AddRange(found.Partners.Select(partner => (region, partner)));
                    histories.AddRange(found.Histories.Select(journal => (region, journal)));
                    ofCalls.AddRange(found.CalledRegions.Select(static name => new RestoreTarget(name, IsRegion: true)));
                    ofCalls.AddRange(found.CallingActors.Select(static name => new RestoreTarget(name, IsRegion: false)));
                }
            }
            catch (SmrRejectedException rejected) when (++failures < CutAttempts && MayRepeatCut(rejected, started))
            {
                if (subject == BackupManifest.Cluster)
                    LeaveOut(await smr.Rollout.SurveyUndeployed(awaitsSlowNodes: Segment is null, cancellationToken).ConfigureAwait(false));
                continue;
            }

            // The cut is made again with the regions that share transactions with those in it.
            if (partners.FindAll(pair => !_regions.Contains(pair.Partner) && WantsRegion(pair.Partner)) is [_, ..] missing)
            {
                foreach (var (region, partner) in missing)
                    Include(smr.BackupRegions.ContainsKey(partner) ? partner : throw PartnerNotStarted(region, partner));
                continue;
            }

            if (IncludeCallPartners(ofCalls))
                continue;

            if (histories.Find(pair => !_groups.Contains(pair.Journal) && WantsGroup(pair.Journal)) is { Journal: not null } history)
            {
                if (!smr.GroupsOutsideRegions.Contains(history.Journal))
                    await Connect(history.Journal, history.Region, scopes[_regions.IndexOf(history.Region)]).ConfigureAwait(false);
                IncludeHistory(history.Journal);
                continue;
            }

            _beforeCallPartners = null;
            var plans = _regions.Zip(scopes).ToDictionary(static one => one.First, static one => one.Second.Plan);
            var contents = new BackupManifest(UtcTicks: 0, subject, plans.Remove(subject, out var own) ? own : [], Groups: [])
            {
                OtherPlans = plans.Count > 0 ? plans : null,
                GroupsOutsideRegions = _groups.Count > 0 ? [.. _groups] : null,
                Omitted = _omitted.Count > 0 ? [.. _omitted] : null,
                SilentNodes = _silent.Count > 0 ? [.. _silent] : null,
            };
            return await (Segment?.Write(attempt, contents) ?? attempt.Write(destination, contents)).ConfigureAwait(false);
        }
    }

    private bool MayRepeatCut(SmrRejectedException rejected, TimeSpan started)
    {
        var hasWaitedForPartners = _beforeCallPartners is not null && smr.System.Scheduler.MonotonicClock - started >= PatienceOfSegment;
        return rejected.Reason != SmrRejection.NotHandled && !(Segment is not null && hasWaitedForPartners);
    }

    private static SmrRejectedException Rejected(string cause) => new(SmrRejection.Unavailable, $"Cannot back up the cluster. {cause}");

    private static SmrRejectedException HistoryNotFound(string region, string journal) => new(
        SmrRejection.Unavailable,
        $"Cannot back up the region \"{region}\". Its history is in the journal \"{journal}\", which was not started on this node, and "
        + "no node of the region has reported its members. Try again, or take the backup on a node of the region. To leave the history "
        + "out, name the journal in BackupOptions.Except.");

    private static SmrRejectedException PartnerNotStarted(string region, string partner) => new(
        SmrRejection.Unavailable,
        $"Cannot back up the region \"{region}\". It shares transactions with the region \"{partner}\", and both must be saved together. "
        + $"The region \"{partner}\" was not started on this node: call StartAggregates or StartAggregatesProxy first. If it was removed "
        + "permanently, retire it with RetireRegion.");
}
