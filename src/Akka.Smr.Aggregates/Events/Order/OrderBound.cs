using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol.Stamps;

namespace Akka.Smr.Aggregates.Events.Order;

/// <summary>States that every event up to a stamp, of all regions of a reader, is at or before the given end of its feed.</summary>
/// <param name="Stamp">The stamp.</param>
/// <param name="Ends">For each region, the last such offset of each shard. A reader without an order has none.</param>
internal sealed record OrderBound(long Stamp, IReadOnlyList<IReadOnlyDictionary<int, long>> Ends)
{
    /// <summary>Lets no event pass.</summary>
    public static OrderBound None { get; } = new(0, []);

    /// <summary>Lets every event pass as soon as it is read.</summary>
    public static OrderBound Unlimited { get; } = new(long.MaxValue, []);

    public static OrderBound Of(IReadOnlyList<SliceBounds> regions) =>
        new(regions.Min(static region => region.Least), [.. regions.Select(static region => region.Ends)]);
}

/// <summary>
/// Collects the promises of a region's shards by slice. A slice takes its shard's clock and the end of that feed along when it moves. So no
/// split, merge or outdated replica hides an event, and a shard without slices need not answer.
/// </summary>
internal sealed class SliceBounds
{
    private const long Unknown = -1;

    private readonly long[] _closed = [.. Enumerable.Repeat(Unknown, Slices.Count)];
    private readonly Dictionary<int, long> _ends = [];

    /// <summary>The stamp that all slices have closed; zero while one is missing.</summary>
    public long Least => Math.Max(0, _closed.Min());

    public long Greatest => _closed.Max();

    public IReadOnlyDictionary<int, long> Ends => _ends;

    public IEnumerable<int> Below(long stamp) => Enumerable.Range(0, Slices.Count).Where(slice => _closed[slice] < stamp);

    /// <summary>Adds a shard's reply. One without feed ends promises nothing.</summary>
    public void Add(ShardStamp reply)
    {
        if (reply.FeedEnds is not { } ends)
            return;
        foreach (var (shard, offset) in ends)
            _ends[shard] = Math.Max(offset, _ends.GetValueOrDefault(shard));
        for (var slice = 0; slice < Slices.Count; slice++)
        {
            if (reply.Serves(slice))
                _closed[slice] = Math.Max(_closed[slice], reply.Stamp);
        }
    }
}
