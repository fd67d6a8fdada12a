using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Sites.Leases;

/// <summary>Decides whether a promotion may rely on the lease's terms. It is a pure function of the nodes' reports.</summary>
/// <param name="reports">The reports of the nodes of both sites.</param>
internal sealed class AgreementPicture(IReadOnlyList<SiteReport> reports)
{
    public LeaseAgreement Agreement { get; } =
        reports.Aggregate(LeaseAgreement.None, static (all, report) => all.Merge(report.State.Agreement));

    /// <summary>True if a lease is in force, or in the settings of a node.</summary>
    public bool IsLeaseExpected =>
        Agreement.Current is { HasLease: true } || reports.Any(static report => report.LeaseDuration > TimeSpan.Zero);

    /// <summary>Returns the reason why a promotion cannot rely on the current terms, with the remedy; null if it can.</summary>
    /// <param name="standby">The site that would be promoted.</param>
    /// <param name="primary">The other site.</param>
    public string? Obstacle(string standby, string primary)
    {
        if (Agreement.Next is not null)
        {
            return "The lease's terms are being changed. That needs a majority of the nodes of each site, and also either the previous "
                + "third site, or a majority of each previous list of nodes. Start them. If they are lost, "
                + $"call SiteClient.Promote at {primary} with PromotionOptions.OtherSiteIsStopped, then SiteClient.Rejoin at {standby}.";
        }

        if (Agreement.Current is not { HasLease: true } terms)
        {
            return "The sites have not agreed on a lease. They do when a majority of each is up, and all nodes that are up have "
                + "the same akka.smr.site.lease and akka.smr.site.nodes. SiteClient.Status names the differences.";
        }

        var unlisted = reports.Where(report => report.State.Site == standby).SelectMany(static report => report.Replicas)
            .SelectMany(static replica => replica.Unlisted ?? []).Where(address => !terms.Lists(address)).Distinct().ToList();
        if (unlisted.Count > 0)
        {
            return $"Groups have voting members on nodes that the lease's terms do not list: {SitePicture.List(unlisted)}. Add those "
                + $"nodes to akka.smr.site.nodes.{primary} at both sites, or remove the members.";
        }

        var term = reports.Max(static report => report.State.Lease?.Term);
        var observers = reports.Where(report => terms.NodesOf(standby).Contains(report.Address)
                && report.State.Agreement.CurrentVersion == terms.Version && report.State.Lease!.Term == term)
            .ToDictionary(static report => report.Address, report => terms.NodesOf(primary).Except(report.State.Lease!.ObeyedBy).ToList());
        if (!terms.IsMajority(standby, observers.Keys))
        {
            return $"The lease's terms count {terms.NodesOf(standby).Length} nodes of {standby}. A majority must answer with those terms, "
                + $"and {observers.Count} did. Start or reconnect {SitePicture.List(terms.NodesOf(standby).Except(observers.Keys))}.";
        }

        return terms.IsMajority(standby, observers.Where(static one => one.Value.Count == 0).Select(static one => one.Key)) ? null
            : $"These nodes of {primary} have not told a majority of {standby} that they obey the lease's terms: "
                + $"{SitePicture.List(observers.Values.SelectMany(static unknown => unknown).Distinct())}. Start them with "
                + "the same akka.smr.site, or remove them from akka.smr.site.nodes at both sites.";
    }
}
