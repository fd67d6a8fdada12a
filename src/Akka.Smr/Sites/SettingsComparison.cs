using Akka.Smr.Protocol.Sites;
using Akka.Smr.Runtime.Platforms;

namespace Akka.Smr.Sites;

/// <summary>Compares the keys of <c>akka.smr.site</c> that all nodes of both sites must share, and their cultures.</summary>
internal static class SettingsComparison
{
    /// <summary>Returns a node's values by key. The order within a list does not count.</summary>
    public static Dictionary<string, string> ValuesOf(SiteSettings settings)
    {
        var values = ValuesOf(SiteTerms.Of(settings));
        values["initial-primary"] = settings.InitialPrimary;
        values["local-groups"] = string.Join(", ", settings.LocalGroups.Order(StringComparer.Ordinal));
        return values;
    }

    /// <summary>Returns a sentence for each key on which nodes differ from each other, or from the lease's terms.</summary>
    /// <param name="reports">The reports of the nodes.</param>
    /// <param name="terms">The terms in force; null if there are none.</param>
    public static IEnumerable<string> Differences(IEnumerable<SiteReport> reports, SiteTerms? terms)
    {
        var agreed = terms is { HasLease: true } ? ValuesOf(terms) : [];
        var keys = reports.SelectMany(static report => report.Settings?.Select(one => (one.Key, one.Value, report.Node)) ?? [])
            .GroupBy(static one => one.Key).OrderBy(static key => key.Key, StringComparer.Ordinal);
        foreach (var key in keys)
        {
            var (nodes, inForce) = (key.ToLookup(static one => one.Value, static one => one.Node), agreed.GetValueOrDefault(key.Key));
            if (nodes.Count == 1 && (inForce is null || nodes.Contains(inForce)))
                continue;
            var values = nodes.Select(static one => $"{(one.Key.Length > 0 ? $"\"{one.Key}\"" : "not set")} on {SitePicture.List(one)}");
            yield return $"akka.smr.site.{key.Key} is {string.Join(", and is ", values)}."
                + (nodes.Count > 1 ? " Give all nodes of both sites the same value." : "")
                + (inForce is null ? "" : $" The lease keeps the agreed \"{inForce}\" until both sites have agreed on a change.");
        }
    }

    /// <summary>Describes the cultures of the nodes that run handlers, if they differ; otherwise returns null.</summary>
    public static string? CultureDifference(IEnumerable<SiteReport> reports)
    {
        var nodes = reports.Where(static report => report.Culture is not null && report.Replicas.Any(static one => !one.IsWitness))
            .ToLookup(static report => report.Culture, static report => report.Node);
        var cultures = nodes.Select(static one => $"{one.Key} on {SitePicture.List(one)}");
        return nodes.Count < 2 ? null
            : $"Handlers run under the culture {string.Join(", and under ", cultures)}. A handler that formats, parses or sorts text "
                + "without naming a culture gives different results there. Give all nodes of both sites the same culture, with the LANG "
                + "variable or CultureInfo.DefaultThreadCurrentCulture.";
    }

    /// <summary>Describes the data that some of the nodes that run handlers lack, and others have.</summary>
    public static IEnumerable<string> PlatformDifferences(IEnumerable<SiteReport> reports) =>
        from data in new[] { PlatformData.TimeZones, PlatformData.Icu }
        let lack = reports.Where(static report => report.Replicas.Any(static one => !one.IsWitness))
            .ToLookup(report => report.MissingPlatformData?.HasFlag(data), static report => report.Node)
        where lack.Contains(true) && lack.Contains(false)
        select $"Handlers run without {NodePlatform.NameOf(data)} on {SitePicture.List(lack[true])}, unlike on "
            + $"{SitePicture.List(lack[false])}, and may give other results there. {NodePlatform.RemedyFor(data)}";

    private static Dictionary<string, string> ValuesOf(SiteTerms terms)
    {
        var values = terms.Nodes.ToDictionary(static site => $"nodes.{site.Key}", static site => string.Join(", ", site.Value));
        values["lease.members"] = terms.ThirdSiteAddresses;
        if (!terms.HasLease)
            return values;
        values["lease.group"] = terms.Group;
        values["lease.duration"] = $"{(long)terms.Duration.TotalMilliseconds} ms";
        values["lease.max-drift"] = $"{(long)terms.MaxDrift.TotalMilliseconds} ms";
        return values;
    }
}
