using System.Collections.Immutable;

namespace Akka.Smr.Aggregates.Protocol.Transactions;

/// <summary>
/// Records where a restore has cut off a shard's stamps. The backup may predate the first transaction with another region, so the shard
/// cannot know which regions rely on its lost entries, and its own transactions soon move its clock past them. It therefore shares no
/// transaction with a region until the two were compared. Until then, a greater stamp on which that region relies is a lost one.
/// A recovery has the same effect, except for the regions with which it has compared the shard.
/// </summary>
/// <param name="Limit">The last stamp that the restore has kept, for all regions that <see cref="Limits"/> does not name.</param>
internal sealed record RestoredStamps(long Limit)
{
    /// <summary>By region, the limit from a later restore, or <see cref="long.MaxValue"/> once the two were compared.</summary>
    public ImmutableSortedDictionary<string, long> Limits { get; init => field = value.WithComparers(StringComparer.Ordinal); } =
        ImmutableSortedDictionary.Create<string, long>(StringComparer.Ordinal);

    /// <summary>Returns the record of a shard that has lost no stamp itself, and has received the slices of a restored one.</summary>
    public static RestoredStamps OfNewShard(IEnumerable<string> compared) =>
        new RestoredStamps(long.MaxValue - 1).AfterComparison(compared, accepted: 0);

    public long LimitFor(string region) => Limits.GetValueOrDefault(region, Limit);

    public List<string> ComparedRegions() => [.. Limits.Where(static one => one.Value == long.MaxValue).Select(static one => one.Key)];

    /// <summary>Returns the record after a further restore. A region that was never compared keeps the earlier limit.</summary>
    public RestoredStamps AfterRestore(long stamp) => WithLimits(limit => Math.Min(limit, stamp));

    /// <summary>Returns the record after a recovery. The regions that it has compared keep their limits.</summary>
    public RestoredStamps AfterRecovery(long stamp, IEnumerable<string> compared)
    {
        var lowered = AfterRestore(stamp);
        return lowered with { Limits = lowered.Limits.SetItems(compared.Select(name => KeyValuePair.Create(name, LimitFor(name)))) };
    }

    /// <summary>Returns the record after a comparison with some regions, at which the loss of the stamps up to one was accepted.</summary>
    public RestoredStamps AfterComparison(IEnumerable<string> regions, long accepted)
    {
        var raised = WithLimits(limit => Math.Max(limit, accepted));
        return raised with { Limits = raised.Limits.SetItems(regions.Select(static name => KeyValuePair.Create(name, long.MaxValue))) };
    }

    private RestoredStamps WithLimits(Func<long, long> change) => new(change(Limit))
    {
        Limits = Limits.SetItems(Limits.Select(one => KeyValuePair.Create(one.Key, change(one.Value)))),
    };
}
