using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Routing;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// The shards that can have aggregates. Unlike <see cref="RestoredPlan.ShardsOf"/>, it omits the new shard of a split until the source has
/// offered slices to it. The source does so only after that shard has answered, so all these groups are bootstrapped.
/// </summary>
/// <param name="Shards">The shards, sorted by number.</param>
/// <param name="Omitted">
/// The position of the source of each omitted shard. If two reads agree on it, the source has offered no slice in between.
/// </param>
internal sealed record ShardsWithData(IReadOnlyList<RegionGroup> Shards, IReadOnlyList<HandoverPosition> Omitted)
{
    /// <summary>Throws <see cref="SmrRejectedException"/> if the source of a split does not answer.</summary>
    public static async Task<ShardsWithData> Read(RegionGroups groups, RegionPlan plan, CancellationToken cancellationToken)
    {
        var (shards, omitted) = (new List<RegionGroup>(), new List<HandoverPosition>());
        foreach (var shard in RestoredPlan.ShardsOf(plan))
        {
            if (shard.IsUnused && plan.Handovers.FirstOrDefault(handover => handover.To == shard.Number) is { From: var source }
                && await HoldingsOf(source).ConfigureAwait(false) is { OutgoingSlices: [] } held && !held.Owners.Contains(shard.Number))
                omitted.Add(held.Position);
            else
                shards.Add(shard);
        }

        return new ShardsWithData(shards, omitted);

        async Task<Holdings> HoldingsOf(int source)
        {
            var result = await groups.ClientOf(source, plan)
                .Query<Holdings>(new GetHoldings(), ReadConsistency.Linearizable, cancellationToken).ConfigureAwait(false);
            cancellationToken.ThrowIfCancellationRequested();
            return result.Value
                ?? throw new SmrRejectedException(SmrRejection.Unavailable, $"{groups.NameOf(source)} cannot be read. {result.Detail}");
        }
    }
}
