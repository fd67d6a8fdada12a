namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// Buffers requests whose shard is not known yet. They are forwarded in the order in which the region received them, or rejected at their
/// deadline.
/// </summary>
internal sealed class PendingRequestBuffer
{
    private readonly SortedSet<RoutedRequest> _requests = new(
        Comparer<RoutedRequest>.Create(static (one, other) => one.Number.CompareTo(other.Number)));

    public int Count => _requests.Count;

    /// <summary>The deadline of the oldest request; null if the buffer is empty.</summary>
    public TimeSpan? NextDue => _requests.Min?.Deadline;

    public void Add(RoutedRequest request) => _requests.Add(request);

    public bool HasAnyFor(int slice) => _requests.Any(request => request.Slice == slice);

    /// <summary>Removes and returns the matching requests, in order.</summary>
    public List<RoutedRequest> RemoveWhere(Func<RoutedRequest, bool> predicate)
    {
        var removed = _requests.Where(predicate).ToList();
        removed.ForEach(request => _requests.Remove(request));
        return removed;
    }
}
