using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Node;

/// <summary>Lists the groups and regions of which a node knows without having started them.</summary>
internal static class ClusterInventory
{
    private const string Journals = "akka.smr.persistence.journals";

    /// <summary>
    /// Returns the sorted names from the node's configuration, and from the reports of the other nodes of its site. A proxy is not started
    /// for them here, because the application could then no longer start a replica.
    /// </summary>
    public static IEnumerable<string> NotStarted(Smr smr)
    {
        var (config, site) = (smr.System.Settings.Config, SiteContext.Of(smr.System));
        var groups = smr.Settings.Groups.Concat(config.GetStringList(Journals, []))
            .Concat(site.Peers.Values.SelectMany(static hello => hello.Groups))
            .Where(group => !site.Settings.Lease.IsEnabled || group != site.Settings.Lease.Group);
        var regions = SettingsWarnings.ConfiguredRegions(config).Concat(site.Peers.Values.SelectMany(static hello => hello.Regions));
        return groups.Except(smr.Groups.Select(static group => group.Name)).Union(regions.Except(smr.BackupRegions.Keys))
            .Order(StringComparer.Ordinal);
    }
}
