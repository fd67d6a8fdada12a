using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// Buffers requests whose shard is not known yet. They are forwarded in the order in which the region received them, or rejected at their
/// deadline.
/// </summary>
internal sealed class PendingRequestBuffer
{
    private readonly SortedSet<RoutedRequest> _requests = new(
        Comparer<RoutedRequest>.Create(static (one, other) => one.Number.CompareTo(other.Number)));

    private readonly int[] _countsBySlice = new int[Slices.Count];

    public int Count => _requests.Count;

    /// <summary>The deadline of the oldest request; null if the buffer is empty.</summary>
    public TimeSpan? NextDue => _requests.Min?.Deadline;

    public void Add(RoutedRequest request) => _countsBySlice[request.Slice] += _requests.Add(request) ? 1 : 0;

    public bool HasAnyFor(int slice) => _countsBySlice[slice] > 0;

    /// <summary>Removes and returns the matching requests, in order.</summary>
    public List<RoutedRequest> RemoveWhere(Func<RoutedRequest, bool> predicate)
    {
        var removed = _requests.Where(predicate).ToList();
        foreach (var request in removed)
        {
            _requests.Remove(request);
            _countsBySlice[request.Slice]--;
        }

        return removed;
    }
}
