using Akka.Configuration;

namespace Akka.Smr.Hosting;

/// <summary>
/// The options of a deployment with a primary and a standby site. A null option keeps the value from HOCON, <c>akka.smr.site</c>, which
/// has more settings. Apart from <see cref="Name"/> and <see cref="DataFolder"/>, use the same options on all nodes of both sites.
/// </summary>
public sealed class SiteOptions
{
    /// <summary>The site of this node: one of the keys of <see cref="Nodes"/>.</summary>
    public string? Name { get; set; }

    /// <summary>The site that is the primary at first. Switch-overs and promotions are stored, so never change it.</summary>
    public string? InitialPrimary { get; set; }

    /// <summary>
    /// Lets a primary with empty storage bootstrap its groups before it has reached the other site. Set it only for a first start or a
    /// restore while that site does not exist: a site that has lost its data would otherwise become a second primary. The default is false.
    /// </summary>
    public bool? BootstrapAlone { get; set; }

    /// <summary>
    /// The nodes of each of the two sites, by the site's name, in the format of a group's members:
    /// <c>"e1=akka.tcp://bank@10.0.0.1:4051"</c>. List every node that runs replicas. No name may appear in both sites.
    /// </summary>
    public IDictionary<string, string[]> Nodes { get; } = new Dictionary<string, string[]>(StringComparer.Ordinal);

    /// <summary>The groups and regions that each site runs for itself. The standby does not follow them.</summary>
    public string[]? LocalGroups { get; set; }

    /// <summary>
    /// The folder in which this node stores the role of its site, normally its groups' data folder. Null uses the snapshot store
    /// named in HOCON.
    /// </summary>
    public string? DataFolder { get; set; }

    /// <summary>The time between two consistent cuts, which is part of the lag; 20 ms to 10 min. The default is 250 ms.</summary>
    public TimeSpan? CutInterval { get; set; }

    /// <summary>
    /// The lag above which the health check, the dashboard and <c>smr site status</c> show the sites as degraded. The default is 10 s
    /// more than the cut interval.
    /// </summary>
    public TimeSpan? MaxLag { get; set; }

    /// <summary>
    /// Enables the health check <c>akka.smr.site</c>, tagged "site". It is degraded if the standby lags or has a problem, or if a node of
    /// either site is down. It is never unhealthy. The default is true.
    /// </summary>
    public bool HealthChecks { get; set; } = true;

    /// <summary>Converts the options to HOCON.</summary>
    internal Config ToConfig()
    {
        var section = new HoconSection("akka.smr.site");
        section.Add("name", Name);
        section.Add("initial-primary", InitialPrimary);
        section.Add("bootstrap-alone", BootstrapAlone);
        foreach (var (site, nodes) in Nodes)
            section.Add($"nodes.{HoconSection.Quote(site)}", nodes);
        section.Add("local-groups", LocalGroups);
        section.Add("cut-interval", CutInterval);
        if (DataFolder is null)
            return section.ToConfig();

        section.Add("snapshot-plugin-id", "akka.persistence.snapshot-store.files");
        var store = new HoconSection("akka.persistence.smr.smr-site.snapshot-store");
        store.Add("folder", DataFolder);
        return section.ToConfig().WithFallback(store.ToConfig());
    }
}
