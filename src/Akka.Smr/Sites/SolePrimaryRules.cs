using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Sites;

/// <summary>
/// Recognizes the situations in which a promotion has no group to found, and only records that this site is the primary and has no
/// standby. Both need the operator's confirmation. It is a pure function of the reports.
/// </summary>
internal static class SolePrimaryRules
{
    /// <summary>Returns the plan of such a promotion; null if the site is in none of them.</summary>
    public static PromotionPlan? PlanOf(SitePicture picture, SiteSettings settings)
    {
        var (own, other) = (settings.Name, settings.OtherName);
        var keepsData = picture.IsWaiting || IsBoundToLostNodes(picture, settings);
        return picture.OwnMinority is not null || !(keepsData || StartsOver(picture, settings)) ? null : new PromotionPlan
        {
            Site = own,
            HasConsistentCut = keepsData,
            IsOtherSiteReachable = picture.Others.Count > 0,
            Warnings =
            [
                keepsData
                    ? $"{own} is the primary, and keeps all its data. It would serve without {(picture.IsWaiting ? other : "the lease")}, "
                        + $"and {other} would halt until it rejoins. If {other} was promoted meanwhile, the commands that it has "
                        + "acknowledged would be lost."
                    : $"{own} has no data. Its groups and regions would start from their restore-from, or else empty. Whatever {other} "
                        + "has would be given up.",
            ],
        };
    }

    /// <summary>True for a primary that gets no lease under the stored terms, or has not been able to change them.</summary>
    private static bool IsBoundToLostNodes(SitePicture picture, SiteSettings settings) =>
        picture is { Role: SiteRole.Primary, Record.IsFinished: true } && !picture.Record.ServesWithoutLease(settings.Name)
        && (picture.Lease.Agreement is { Current.HasLease: true, Next: not null }
            || (picture.OtherMinority is not null && picture.Own.All(static report => report.LacksLease)));

    /// <summary>True for an empty site that is to bootstrap alone, although the other site is recorded as the primary.</summary>
    private static bool StartsOver(SitePicture picture, SiteSettings settings) =>
        settings.BootstrapAlone && picture is { Role: SiteRole.Halted or SiteRole.Standby, Others.Count: 0 } && picture.Own.All(IsEmpty);

    private static bool IsEmpty(SiteReport report) =>
        report.State is { Cut: null, Inventory.Held.Count: 0 } && report.Replicas.All(static replica => replica.Group == default);
}
