namespace Akka.Smr.Aggregates.Regions;

/// <summary>Letters whose shard is to be found. They go on in the order in which they came to the region, or are given back when their time is over.</summary>
internal sealed class PendingRequestBuffer
{
    private readonly SortedSet<RoutedRequest> _letters = new(Comparer<RoutedRequest>.Create(static (one, other) => one.Number.CompareTo(other.Number)));

    public int Count => _letters.Count;

    /// <summary>When the first one's time is over; null for nobody.</summary>
    public TimeSpan? NextDue => _letters.Min?.Until;

    public void Add(RoutedRequest letter) => _letters.Add(letter);

    public bool HasAnyFor(int slice) => _letters.Any(letter => letter.Slice == slice);

    /// <summary>Some of them, in order. They wait no more.</summary>
    public List<RoutedRequest> Take(Func<RoutedRequest, bool> which)
    {
        var taken = _letters.Where(which).ToList();
        taken.ForEach(letter => _letters.Remove(letter));
        return taken;
    }
}
