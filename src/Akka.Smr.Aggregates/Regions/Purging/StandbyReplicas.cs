namespace Akka.Smr.Aggregates.Regions.Purging;

/// <summary>The replicas at the standby site.</summary>
/// <param name="sites">The status of both sites; null if there is no standby.</param>
/// <param name="isComplete">False if a node that may have replicas does not run as a standby.</param>
internal sealed class StandbyReplicas(SiteStatus? sites, bool isComplete)
{
    /// <summary>Asks the sites, and reports the nodes that may have a replica and do not answer as a standby.</summary>
    public static async Task<StandbyReplicas> Find(PurgeScope region, PurgeFindings findings)
    {
        var view = region.Groups.Site;
        if (view.Role == SiteRole.None)
            return new StandbyReplicas(null, isComplete: true);
        var sites = await region.Smr.Site.Status(region.Cancellation).ConfigureAwait(false);
        var absent = sites.Nodes.Where(node => node.Site != sites.Site && node.Role != SiteRole.Standby).ToList();
        foreach (var node in absent)
            findings.Remains($"The node {node.Name} of the site {node.Site} keeps its old data. Purge again when it runs as a standby.");
        foreach (var site in sites.Nodes.Select(static node => node.Site).Where(site => view.Record.DiscardEpochOf(site) > 0))
            findings.AddRejoinedSite(site);
        return new StandbyReplicas(sites, absent.Count == 0);
    }

    /// <summary>Reports the groups with a replica that does not run although its node answers, as after a start or a rejoin.</summary>
    public void ReportAbsent(IEnumerable<string> groups, PurgeFindings findings)
    {
        if (sites is null || !isComplete)
            return;
        var running = sites.Groups.Where(static copy => copy.FullReplicas.Count >= Math.Max(1, copy.ExpectedReplicas));
        foreach (var group in groups.Except(running.Select(static copy => copy.Group)))
        {
            findings.Remains(
                $"The standby does not run all its replicas of {group}, which may keep their old data. Purge again when they run. If the "
                + "standby has no copy, list the region and any history of it in akka.smr.site.local-groups.");
        }

        var nodes = sites.Nodes.Where(node => node.Site != sites.Site).Select(static node => node.Name).ToList();
        foreach (var copy in running.Where(copy => copy.ExpectedReplicas == 0 && groups.Contains(copy.Group)))
        {
            if (nodes.Except(copy.FullReplicas).ToList() is [_, ..] unlisted)
                findings.AddUnlistedReplicas(copy.Group, unlisted);
        }
    }

    public IEnumerable<GroupMember> Of(string group)
    {
        var names = sites?.Groups.FirstOrDefault(copy => copy.Group == group)?.FullReplicas ?? [];
        return sites?.Nodes.Where(node => names.Contains(node.Name)).Select(static node => new GroupMember(node.Name, node.Address, ""))
            ?? [];
    }
}
