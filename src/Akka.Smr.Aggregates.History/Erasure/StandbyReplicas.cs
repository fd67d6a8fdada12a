using Akka.Smr.Aggregates.History.Archiving;

namespace Akka.Smr.Aggregates.History.Erasure;

/// <summary>The replicas at the standby site.</summary>
/// <param name="sites">The status of both sites; null if there is no standby.</param>
/// <param name="isComplete">False if a node that may have replicas does not run as a standby.</param>
internal sealed class StandbyReplicas(SiteStatus? sites, bool isComplete)
{
    public bool IsComplete => isComplete;

    /// <summary>Asks the sites, and reports the nodes that may have a replica and do not answer as a standby.</summary>
    public static async Task<StandbyReplicas> Find(RegionArchive archive, PurgeFindings findings, CancellationToken cancellation)
    {
        if (archive.Site.Role == SiteRole.None)
            return new StandbyReplicas(null, isComplete: true);
        var sites = await archive.Smr.Site.Status(cancellation).ConfigureAwait(false);
        var absent = sites.Nodes.Where(node => node.Site != sites.Site && node.Role != SiteRole.Standby).ToList();
        foreach (var node in absent)
            findings.Remains($"The node {node.Name} of the site {node.Site} keeps its old data. Purge again when it runs as a standby.");
        return new StandbyReplicas(sites, absent.Count == 0);
    }

    public IEnumerable<GroupMember> Of(string group)
    {
        var names = sites?.Groups.FirstOrDefault(copy => copy.Group == group)?.FullReplicas ?? [];
        return sites?.Nodes.Where(node => names.Contains(node.Name)).Select(static node => new GroupMember(node.Name, node.Address, ""))
            ?? [];
    }
}
