using Akka.Actor;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Routing;

namespace Akka.Smr.Aggregates.Regions.Transactions;

/// <summary>
/// Finds the shards that a restore or a recovery has left without their part of a transaction. Each shard records the greatest stamp of
/// every other shard on which it has acted: the home on a lock, a participant on the commit, and the home again on the participant's
/// receipt. Stamps increase along a log, so a shard whose clock is below such a record has lost that entry.
/// </summary>
internal sealed class TransactionAudit
{
    private readonly List<RegionClocks> _regions;

    private TransactionAudit(List<RegionClocks> regions, string? obstacle) => (_regions, Obstacle) = (regions, obstacle);

    /// <summary>Names a region that shares transactions with this one and cannot be read, with the cause; null if there is none.</summary>
    public string? Obstacle { get; }

    /// <summary>This region, and then the others that have answered.</summary>
    public IReadOnlyList<RegionClocks> Regions => _regions;

    /// <inheritdoc cref="AuditFindings.Unread" />
    public IReadOnlyList<string> Unread { get; private init; } = [];

    /// <summary>
    /// Reads the other regions of this node. One of them may remember a transaction of which this region has lost every trace.
    /// </summary>
    public static Task<TransactionAudit> Of(ActorSystem system, RegionClocks own, CancellationToken cancellationToken) =>
        Of(system, own, [.. own.Partners], RegionExtension.Of(system).Names, cancellationToken);

    /// <summary>Reads the given partners, and those of the optional regions that answer.</summary>
    public static async Task<TransactionAudit> Of(
        ActorSystem system, RegionClocks own, IReadOnlyList<string> partners, IReadOnlyList<string> optional,
        CancellationToken cancellationToken)
    {
        var (regions, obstacle) = (new List<RegionClocks> { own }, (string?)null);
        foreach (var other in partners.Union(optional).Where(name => name != own.Region))
        {
            try
            {
                regions.Add(await RegionClocks.Read(system, other, cancellationToken).ConfigureAwait(false));
            }
            catch (SmrRejectedException unreadable)
            {
                obstacle ??= partners.Contains(other)
                    ? $"It shares transactions with the region \"{other}\", with which it cannot be compared. {unreadable.Message} "
                        + "If that region was removed permanently, retire it with RetireRegion."
                    : null;
            }
        }

        return new TransactionAudit(regions, obstacle)
        {
            Unread = [.. optional.Except(partners).Except(regions.Select(static read => read.Region))],
        };
    }

    /// <summary>Returns each shard that lacks an entry on which a shard relies, where at least one of the two is in this region.</summary>
    /// <param name="later">The same regions, read after this audit. A shard that is in service may have advanced meanwhile.</param>
    public List<TransactionLoss> Losses(TransactionAudit later)
    {
        var own = _regions[0].Region;
        var losses =
            from region in _regions
            from shard in region.Shards
            from dependency in shard.Value.Dependencies
            let target = later._regions.Find(other => other.Region == TransactionClock.RegionOf(dependency.Key))
            let number = TransactionClock.ShardOf(dependency.Key)
            where target is not null && number > 0 && (region.Region == own || target.Region == own) && !target.Abandoned.Contains(number)
            let clock = target.Shards.GetValueOrDefault(number) ?? TransactionClock.Zero
            where (target.Region == region.Region ? clock.Stamp : clock.StampFor(region.Region)) < dependency.Value
            select new TransactionLoss(target.Region, number, dependency.Value, RegionGroups.NameOf(region.Region, shard.Key));
        return
        [
            .. losses.GroupBy(static loss => (loss.Region, loss.Shard, TransactionClock.RegionOf(loss.Witness)))
                .Select(static same => same.MaxBy(static loss => loss.Stamp)!),
        ];
    }
}
