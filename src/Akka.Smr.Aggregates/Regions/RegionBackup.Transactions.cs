using Akka.Event;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Regions.Transactions;

namespace Akka.Smr.Aggregates.Regions;

/// <content>Keeps transactions whole across the restores of several regions.</content>
internal sealed partial class RegionBackup
{
    private string Region => groups.Settings.Name;

    /// <summary>
    /// Compares a restored region with the others, and lets it take part in transactions. Throws if one is partly applied.
    /// </summary>
    private async Task VerifyTransactions(RegionPlan plan, bool acceptsLoss, CancellationToken cancellationToken)
    {
        var comparison = new RestoreComparison(coordinator.System, groups, plan, cancellationToken);
        var (own, findings) = await comparison.WithAllRegions().ConfigureAwait(false);
        if (findings.Problem() is { } problem)
        {
            if (!acceptsLoss)
                throw Rejected("resume", $"{problem} {RestoreComparison.Remedy(Region)}");
            Logging.GetLogger(coordinator.System, typeof(RegionBackup)).Warning("Region {0} resumes, as requested. {1}", Region, problem);
        }

        await comparison.Confirm(own, findings).ConfigureAwait(false);
    }
}
