namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// Buffers requests whose shard is not known yet. They are forwarded in the order in which the region received them, or rejected at their
/// deadline.
/// </summary>
internal sealed class PendingRequestBuffer
{
    private readonly SortedSet<RoutedRequest> _letters = new(Comparer<RoutedRequest>.Create(static (one, other) => one.Number.CompareTo(other.Number)));

    public int Count => _letters.Count;

    /// <summary>The deadline of the oldest request; null if the buffer is empty.</summary>
    public TimeSpan? NextDue => _letters.Min?.Until;

    public void Add(RoutedRequest letter) => _letters.Add(letter);

    public bool HasAnyFor(int slice) => _letters.Any(letter => letter.Slice == slice);

    /// <summary>Removes and returns the matching requests, in order.</summary>
    public List<RoutedRequest> Take(Func<RoutedRequest, bool> which)
    {
        var taken = _letters.Where(which).ToList();
        taken.ForEach(letter => _letters.Remove(letter));
        return taken;
    }
}
