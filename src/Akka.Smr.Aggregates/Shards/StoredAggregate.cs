namespace Akka.Smr.Aggregates.Shards;

/// <summary>An aggregate as a scan finds it.</summary>
/// <param name="Key">See <see cref="Disk.ShardTable.SortKeyOf"/>.</param>
/// <param name="Id">The aggregate's id.</param>
/// <param name="Read">Returns its record without activating it.</param>
internal readonly record struct StoredAggregate(byte[] Key, string Id, Func<AggregateRecord?> Read)
{
    /// <summary>Returns the aggregates after a key, sorted by their keys.</summary>
    public static List<StoredAggregate> InOrder(IEnumerable<StoredAggregate> aggregates, ReadOnlyMemory<byte> after)
    {
        var sorted = aggregates.Where(one => one.Key.AsSpan().SequenceCompareTo(after.Span) > 0).ToList();
        sorted.Sort(static (one, other) => one.Key.AsSpan().SequenceCompareTo(other.Key));
        return sorted;
    }
}
