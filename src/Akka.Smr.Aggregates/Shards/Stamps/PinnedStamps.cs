namespace Akka.Smr.Aggregates.Shards.Stamps;

/// <summary>The stamps that were closed for a reader. A replica that is short of memory keeps their states longest.</summary>
internal sealed class PinnedStamps
{
    // Beyond this number, the oldest becomes an ordinary stamp.
    private const int MaxCount = 4096;

    private readonly List<long> _sorted = [];

    public bool Contains(long stamp) => _sorted.BinarySearch(stamp) >= 0;

    /// <summary>Returns true if a stamp is at least <paramref name="from"/>, and less than <paramref name="until"/>.</summary>
    public bool HasAny(long from, long until) => CountBefore(until) > CountBefore(from);

    public void Add(long stamp)
    {
        if (_sorted.BinarySearch(stamp) is < 0 and var missing)
            _sorted.Insert(~missing, stamp);
        if (_sorted.Count > MaxCount)
            _sorted.RemoveAt(0);
    }

    public void RemoveBefore(long stamp) => _sorted.RemoveRange(0, CountBefore(stamp));

    private int CountBefore(long stamp) => _sorted.BinarySearch(stamp) is var found && found < 0 ? ~found : found;
}
