using System.Diagnostics.Metrics;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Sites;

/// <summary>The gauge of a site's role.</summary>
internal static class SiteMetrics
{
    private static readonly GaugeSet<Source> Sources = new();

    static SiteMetrics() => Sources.Define(
        "smr.site.role", "{role}", "The value of the SiteRole of the node's site: 2 primary, 3 standby, 7 halted.",
        static sources => sources.Select(static source => new Measurement<long>(
            (long)source.Site.View.Role, new("smr.site", source.Site.Settings.Name), new("smr.node", source.Node))));

    public static void Add(SiteContext site, string node) => Sources.Add(new Source(site, node));

    public static void Remove(SiteContext site)
    {
        foreach (var source in Sources.Sources.Where(source => source.Site == site))
            Sources.Remove(source);
    }

    private sealed record Source(SiteContext Site, string Node);
}
