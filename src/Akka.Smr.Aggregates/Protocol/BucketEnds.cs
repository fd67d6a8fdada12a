using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates.Protocol;

/// <summary>
/// The last event that has ended an aggregate, for each bucket of ids. Such an event links to the previous one of its bucket. So an ended
/// aggregate's events can be found without a tombstone, whose number would grow without limit.
/// </summary>
internal sealed class BucketEnds
{
    private const int BucketsPerSlice = Slices.Buckets / Slices.Count;

    private readonly SortedDictionary<int, ShardFeedOffset[]> _slices = [];

    /// <summary>Returns the position for an id's bucket; the default value if none of its aggregates has ended.</summary>
    public ShardFeedOffset Find(string id) =>
        Slices.BucketOf(id) is var bucket && _slices.TryGetValue(bucket % Slices.Count, out var ends)
            ? ends[bucket / Slices.Count]
            : default;

    public void Set(int bucket, ShardFeedOffset lastEvent)
    {
        if (!_slices.TryGetValue(bucket % Slices.Count, out var ends))
            _slices.Add(bucket % Slices.Count, ends = new ShardFeedOffset[BucketsPerSlice]);
        ends[bucket / Slices.Count] = lastEvent;
    }

    public void Add(IEnumerable<BucketEnd> ends)
    {
        foreach (var (bucket, lastEvent) in ends)
            Set(bucket, lastEvent);
    }

    public void Drop(int slice) => _slices.Remove(slice);

    public void Clear() => _slices.Clear();

    /// <summary>Copies the positions of some slices, or of all, in an order that is the same on every replica.</summary>
    public BucketEnd[] View(IEnumerable<int>? slices = null) =>
    [
        .. (slices ?? _slices.Keys).Where(_slices.ContainsKey)
            .SelectMany(slice => _slices[slice].Select((lastEvent, at) => new BucketEnd(slice + (at * Slices.Count), lastEvent)))
            .Where(static end => end.LastEvent != default),
    ];
}

/// <summary>The position of the last event that has ended an aggregate of a bucket. See <see cref="Slices.BucketOf"/>.</summary>
internal readonly record struct BucketEnd(int Bucket, ShardFeedOffset LastEvent);
