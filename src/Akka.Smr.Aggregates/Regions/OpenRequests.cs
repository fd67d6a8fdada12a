using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// Counts, for each slice, the requests that a shard's proxy may still send or return to the region. It is thread-safe, because proxies
/// complete requests without the region.
/// </summary>
internal sealed class OpenRequests
{
    private readonly int[] _counts = new int[Slices.Count];

    public bool HasAnyFor(int slice) => Volatile.Read(ref _counts[slice]) > 0;

    public void Add(int slice) => Interlocked.Increment(ref _counts[slice]);

    public void Remove(int slice) => Interlocked.Decrement(ref _counts[slice]);
}
