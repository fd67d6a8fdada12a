using System.Diagnostics.Metrics;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Sites;

/// <summary>The gauge of a site's role.</summary>
internal sealed class SiteMetrics(SiteContext site, string node)
{
    private static readonly GaugeSet<SiteMetrics> Nodes = new();

    static SiteMetrics() => Nodes.Define(
        "smr.site.role", "{role}", "The value of the SiteRole of the node's site: 2 primary, 3 standby, 7 halted.",
        static nodes => nodes.Select(static one => one.Role));

    private Measurement<long> Role => new((long)site.View.Role, new("smr.site", site.Settings.Name), new("smr.node", node));

    public void Start() => Nodes.Add(this);

    public void Stop() => Nodes.Remove(this);
}
