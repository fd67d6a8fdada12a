using Akka.Actor;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;
using Akka.Smr.Protocol.Records;

namespace Akka.Smr.Aggregates.Regions.Transactions;

/// <summary>The transaction clocks of all shards of a region, and the records of their calls.</summary>
/// <param name="Region">The region's name.</param>
/// <param name="Shards">The clock of each shard, by its number.</param>
/// <param name="Abandoned">The shards whose loss an operator has accepted earlier.</param>
internal sealed record RegionClocks(string Region, IReadOnlyDictionary<int, TransactionClock> Shards, IReadOnlyCollection<int> Abandoned)
{
    /// <summary>The nodes that have answered for restored shards.</summary>
    public IReadOnlyList<ShardHost> Hosts { get; init; } = [];

    /// <summary>The journals that the nodes of the shards name as the region's history.</summary>
    public IReadOnlyList<string> Histories { get; init; } = [];

    /// <summary>The other regions with which it has shared a transaction.</summary>
    public IEnumerable<string> Partners => Shards.Values.SelectMany(static clock => clock.Dependencies.Keys)
        .Select(TransactionClock.RegionOf).Where(region => region != Region).Distinct().Order(StringComparer.Ordinal);

    /// <summary>The calls of each shard that has reported them, by its number.</summary>
    public IReadOnlyDictionary<int, ShardCallStatus> Calls { get; init; } = new Dictionary<int, ShardCallStatus>();

    public IEnumerable<GroupPosition> CallDependencies => Calls.Values.SelectMany(static shard => shard.Records.Dependencies);

    /// <summary>The other regions that it has called, or that have called it.</summary>
    public IEnumerable<string> CalledRegions => OwnersOf(CallDependencies.Where(static position => !position.IsActor));

    /// <summary>The replicated actors that have called it.</summary>
    public IEnumerable<string> CallingActors => OwnersOf(CallDependencies.Where(static position => position.IsActor));

    /// <summary>True if its aggregates may have made calls that version 2.0.0 has not recorded.</summary>
    public bool MayHaveUnrecordedCalls =>
        Calls.Count < Shards.Count || Calls.Values.Any(static shard => shard is { CanCall: true, Records.IsComplete: false });

    /// <summary>Returns true if a resume of this region has accepted the loss of an entry.</summary>
    public bool HasAccepted(GroupPosition lost) => Calls.Values.SelectMany(static shard => shard.Records.Accepted)
        .Any(accepted => accepted.Index >= lost.Index && accepted with { Index = lost.Index } == lost);

    /// <summary>Reads the clocks of a region; null if it was not started on this node, or a group does not answer.</summary>
    public static async Task<RegionClocks?> TryRead(ActorSystem system, string region, CancellationToken cancellationToken)
    {
        try
        {
            return await Read(system, region, cancellationToken).ConfigureAwait(false);
        }
        catch (SmrRejectedException)
        {
            return null;
        }
    }

    /// <summary>Reads the clocks of a region. Throws <see cref="SmrRejectedException"/> if a group does not answer.</summary>
    public static async Task<RegionClocks> Read(ActorSystem system, string region, CancellationToken cancellationToken)
    {
        var plan = await ReadPlan(system, region, cancellationToken).ConfigureAwait(false);
        return await Read(RegionExtension.Of(system).GroupsOf(region), plan, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Reads the current plan of a region that has shards. Throws <see cref="SmrRejectedException"/> otherwise.</summary>
    public static async Task<RegionPlan> ReadPlan(ActorSystem system, string region, CancellationToken cancellationToken)
    {
        if (RegionExtension.Of(system).Find(region) is null)
            throw new SmrRejectedException(SmrRejection.Unavailable, RegionExtension.NotStarted(region));
        var (coordinator, query) = (Smr.Get(system).Client(RegionGroups.NameOf(region, 0)), new ShowPlan());
        var read = await PlanRequest.Ask<RegionPlan>(
            coordinator, new SmrQuery(query, ReadConsistency.Linearizable), MessageKind.Query, cancellationToken).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        return read.Value is { IsFounded: true } plan
            ? plan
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
            if (!result.IsDone)
                throw new SmrRejectedException(SmrRejection.Unavailable, $"{groups.NameOf(number)} cannot be read. {result.Detail}");
            clocks[number] = result.Value?.Transactions ?? TransactionClock.Zero;
        }

        return new RegionClocks(groups.Settings.Name, clocks, [.. plan.AbandonedShards])
        {
            Hosts = [.. results.Select(static result => result.Value?.Host).OfType<ShardHost>().DistinctBy(static host => host.Address)],
            Histories = [.. results.Select(static result => result.Value?.History).OfType<string>().Distinct()],
            Calls = numbers.Zip(results).Where(static shard => shard.Second.Value?.Calls is not null)
                .ToDictionary(static shard => shard.First, static shard => shard.Second.Value!.Calls!),
        };
    }

    private static IEnumerable<string> OwnersOf(IEnumerable<GroupPosition> positions) =>
        positions.Select(CallRecords.OwnerOf).Distinct().Order(StringComparer.Ordinal);
}
