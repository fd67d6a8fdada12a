using System.Globalization;
using System.Text.Json.Serialization;
using Akka.Smr.Hosting.Dashboard;

namespace Akka.Smr.Hosting.Sites;

/// <summary>The state of both sites, judged in the same way for the health check, the dashboard and the tool.</summary>
/// <param name="Site">The site of the node that was asked.</param>
/// <param name="Role">The role of that site.</param>
/// <param name="Primary">The site that is the primary, or is becoming it.</param>
/// <param name="Health">"unavailable" if no site is known to take commands, "degraded" if there are problems, or "healthy".</param>
/// <param name="LagEntries">The sum of the groups' lags.</param>
/// <param name="LagSeconds">The greatest lag of any group; null if it is unknown.</param>
/// <param name="CutAt">The primary's time at the standby's last consistent cut.</param>
/// <param name="Nodes">The nodes of both sites.</param>
/// <param name="Groups">The groups that the standby follows.</param>
/// <param name="Problems">Everything that needs an operator.</param>
internal sealed record SitesView(
    string Site, SiteRole Role, string Primary, string Health, long LagEntries, double? LagSeconds, DateTimeOffset? CutAt,
    IReadOnlyList<SiteNodeStatus> Nodes, IReadOnlyList<FollowedGroup> Groups, IReadOnlyList<string> Problems)
{
    private const string Omitted = "A problem is reported, which \"smr site status\" shows to operators.";

    /// <summary>The problems without the texts that nodes and replicas have reported, which can quote the application's data.</summary>
    [JsonIgnore]
    public IReadOnlyList<string> OpenProblems { get; private init; } = [];

    public static SitesView Of(SiteStatus status, TimeSpan maxLag)
    {
        List<string> problems = [.. ProblemsOfNodes(status).Concat(status.Problems).Concat(ProblemsOfLag(status, maxLag)).Distinct()];
        var isOpen = status.Nodes.Any(node => node.Site == status.Primary && node.Role == SiteRole.Primary);
        return new SitesView(
            status.Site,
            status.Role,
            status.Primary,
            !isOpen ? "unavailable" : problems.Count > 0 ? "degraded" : "healthy",
            status.LagEntries,
            SecondsOf(status.Lag),
            status.CutAt,
            [.. status.Nodes.Select(static node => node with { Address = NodeAddress.Shorten(node.Address) })],
            [.. status.Groups.Select(static group => new FollowedGroup(
                group.Group, group.PrimaryIndex, group.StoredIndex, group.AppliedIndex, group.LagEntries, SecondsOf(group.Lag),
                group.IsCopying, group.Replicas))],
            problems.ConvertAll(static problem => Remedies.InCommands(problem)))
        {
            OpenProblems = [.. problems.Select(problem => Remedies.InCommands(WithoutQuotations(problem))).Distinct()],
        };

        string WithoutQuotations(string problem) => status.Quotations.OrderByDescending(static quoted => quoted.Length)
            .Aggregate(problem, static (text, quoted) => text.Replace(quoted, Omitted, StringComparison.Ordinal));
    }

    private static double? SecondsOf(TimeSpan? lag) => lag is { } time ? Math.Round(time.TotalSeconds, 3) : null;

    private static IEnumerable<string> ProblemsOfNodes(SiteStatus status)
    {
        if (!status.Nodes.Any(node => node.Site == status.Primary && node.Role is not null))
        {
            yield return $"No node of the primary site, {status.Primary}, answers. Check the link. If that site is lost permanently, "
                + "promote this one with smr site promote.";
        }

        foreach (var site in status.Nodes.GroupBy(static node => node.Site))
        {
            // The status has a problem of its own for a standby that does not answer at all.
            if (site.Any(static node => node.Role is not null) && NamesOf(site, null) is { Length: > 0 } silent)
                yield return $"No answer from {silent} at site {site.Key}.";
            if (NamesOf(site, SiteRole.Starting) is { Length: > 0 } starting)
                yield return $"Still starting at site {site.Key}: {starting}.";
        }

        static string NamesOf(IEnumerable<SiteNodeStatus> nodes, SiteRole? role) =>
            string.Join(", ", nodes.Where(node => node.Role == role).Select(static node => node.Name));
    }

    private static IEnumerable<string> ProblemsOfLag(SiteStatus status, TimeSpan maxLag)
    {
        if (!status.Nodes.Any(static node => node.Role == SiteRole.Standby))
            yield break;
        if (status.Groups.Count(static group => group.IsCopying) is > 0 and var copying)
            yield return $"The standby is copying a snapshot of {copying} of its {status.Groups.Count} groups.";
        if (status.CutAt is null)
            yield return "The standby has no consistent cut yet.";
        else if (status.Lag is not { } lag)
            yield return "The standby's lag is unknown, because it has not caught up since it started.";
        else if (lag > maxLag)
            yield return string.Create(
                CultureInfo.InvariantCulture, $"The standby lags by {lag.TotalSeconds:0.###} s. The limit is {maxLag.TotalSeconds} s.");
    }
}

/// <summary>A <see cref="StandbyGroupStatus"/> with its lag in seconds.</summary>
internal sealed record FollowedGroup(
    string Group, long PrimaryIndex, long StoredIndex, long AppliedIndex, long LagEntries, double? LagSeconds, bool IsCopying,
    IReadOnlyList<string> Replicas);
