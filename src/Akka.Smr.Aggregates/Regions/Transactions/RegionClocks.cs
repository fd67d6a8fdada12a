using Akka.Actor;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;

namespace Akka.Smr.Aggregates.Regions.Transactions;

/// <summary>The transaction clocks of all shards of a region.</summary>
/// <param name="Region">The region's name.</param>
/// <param name="Shards">The clock of each shard, by its number.</param>
/// <param name="Abandoned">The shards whose loss an operator has accepted earlier.</param>
internal sealed record RegionClocks(string Region, IReadOnlyDictionary<int, TransactionClock> Shards, IReadOnlyCollection<int> Abandoned)
{
    /// <summary>The other regions with which it has shared a transaction.</summary>
    public IEnumerable<string> Partners => Shards.Values.SelectMany(static clock => clock.Dependencies.Keys)
        .Select(TransactionClock.RegionOf).Where(region => region != Region).Distinct().Order(StringComparer.Ordinal);

    /// <summary>Reads the clocks of a region. Throws <see cref="SmrRejectedException"/> if a group does not answer.</summary>
    public static async Task<RegionClocks> Read(ActorSystem system, string region, CancellationToken cancellationToken)
    {
        var regions = RegionExtension.Of(system);
        if (regions.Find(region) is null)
            throw new SmrRejectedException(SmrRejection.Unavailable, RegionExtension.NotStarted(region));
        var (coordinator, query) = (Smr.Get(system).Client(RegionGroups.NameOf(region, 0)), new ShowPlan());
        var read = await PlanRequest.Ask<RegionPlan>(
            coordinator, new SmrQuery(query, ReadConsistency.Linearizable), MessageKind.Query, cancellationToken).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        return read.Value is { IsFounded: true } plan
            ? await Read(regions.GroupsOf(region), plan, cancellationToken).ConfigureAwait(false)
            : throw new SmrRejectedException(
                SmrRejection.Unavailable,
                $"The plan of the region \"{region}\" cannot be read. {read.Detail ?? "It has not started yet."}");
    }

    /// <inheritdoc cref="Read(ActorSystem, string, CancellationToken)" />
    public static async Task<RegionClocks> Read(RegionGroups groups, RegionPlan plan, CancellationToken cancellationToken)
    {
        // The new shard of an interrupted split may not exist at a site that was promoted.
        var shards = plan.IsRecovering && groups.Standby is not null
            ? (await ShardsWithData.Read(groups, plan, cancellationToken).ConfigureAwait(false)).Shards
            : RestoredPlan.ShardsOf(plan);
        var numbers = shards.Select(static shard => shard.Number).ToList();
        var results = await Task.WhenAll(numbers.Select(
            number => groups.ClientOf(number, plan).Query<Holdings>(new GetHoldings(), ReadConsistency.Linearizable, cancellationToken)))
            .ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        var clocks = new SortedDictionary<int, TransactionClock>();
        foreach (var (number, result) in numbers.Zip(results))
        {
            // A version that does not know the query has no transactions.
            if (!result.IsDone && result is not { Outcome: SmrOutcome.Rejected, Rejection: SmrRejection.NotHandled })
                throw new SmrRejectedException(SmrRejection.Unavailable, $"{groups.NameOf(number)} cannot be read. {result.Detail}");
            clocks[number] = result.Value?.Transactions ?? TransactionClock.Zero;
        }

        return new RegionClocks(groups.Settings.Name, clocks, [.. plan.AbandonedShards]);
    }
}
