using Akka.Event;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Regions.Transactions;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;

namespace Akka.Smr.Aggregates.Regions;

/// <content>Keeps transactions whole across the backups and restores of several regions.</content>
internal sealed partial class RegionBackup
{
    private string Region => groups.Settings.Name;

    /// <summary>Returns the backup of a region with which this one shares transactions.</summary>
    private RegionBackup PartnerOf(string region)
    {
        var regions = RegionExtension.Of(coordinator.System);
        return regions.Find(region) is not null
            ? new RegionBackup(Smr.Get(coordinator.System).Client(RegionGroups.NameOf(region, 0)), regions.GroupsOf(region))
            : throw Rejected(
                "back up",
                $"It shares transactions with another region, and both must be saved together. {RegionExtension.NotStarted(region)}");
    }

    /// <summary>Returns the regions with which this one has shared a transaction. After a cut, they include all that it concerns.</summary>
    private async Task<IEnumerable<string>> ReadPartners(RegionPlan plan, CancellationToken cancellationToken) =>
        (await RegionClocks.Read(groups, plan, cancellationToken).ConfigureAwait(false)).Partners;

    /// <summary>
    /// Compares a restored region with the others, and lets it take part in transactions. Throws if one is partly applied.
    /// </summary>
    private async Task VerifyTransactions(RegionPlan plan, bool acceptsLoss, CancellationToken cancellationToken)
    {
        var (own, first) = await Audit().ConfigureAwait(false);
        var (_, second) = await Audit().ConfigureAwait(false);
        var losses = first.Losses(second);
        var problem = losses.Count > 0
            ? $"Some transactions are only partly applied: {string.Join("; ", losses)}."
            : first.Obstacle ?? second.Obstacle;
        if (problem is not null && !acceptsLoss)
        {
            throw Rejected(
                "resume",
                $"{problem} Restore all regions that share transactions from the same backup, and call again. To go on without those "
                + "parts, call ResumeWithPartialTransactions and correct the aggregates yourself.");
        }

        if (problem is not null)
            Logging.GetLogger(coordinator.System, typeof(RegionBackup)).Warning("Region {0} resumes, as requested. {1}", Region, problem);
        foreach (var (number, clock) in own.Shards)
        {
            var stamp = losses.Find(loss => (loss.Region, loss.Shard) == (Region, number))?.Stamp ?? 0;
            if (!clock.IsUnverified && stamp == 0)
                continue;
            var (proxy, caller, confirmed) = groups.ClientOf(number, plan).NewCall<bool>(cancellationToken);
            proxy.Submit(ProxyApi.Idempotent(new ConfirmTransactions(stamp)), MessageKind.Command, caller);
            if (await confirmed.ConfigureAwait(false) is { IsDone: false } failed)
                throw Rejected("resume", $"{groups.NameOf(number)} has not answered, so call again. {failed.Detail}");
        }

        async Task<(RegionClocks Own, TransactionAudit Audit)> Audit()
        {
            var clocks = await RegionClocks.Read(groups, plan, cancellationToken).ConfigureAwait(false);
            return (clocks, await TransactionAudit.Of(coordinator.System, clocks, cancellationToken).ConfigureAwait(false));
        }
    }
}
