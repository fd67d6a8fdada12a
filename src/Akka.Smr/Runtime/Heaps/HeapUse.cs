namespace Akka.Smr.Runtime.Heaps;

/// <summary>The use of a process's managed heap, in bytes.</summary>
/// <param name="Live">An estimate of all reachable objects.</param>
/// <param name="Limit">The size at which allocations fail.</param>
/// <param name="Retained">The part of <paramref name="Live"/> that replicas retain, and whose growth a leader can stop.</param>
/// <param name="Work">The part that their timers, effects and lists of event chunks take.</param>
internal sealed record HeapUse(long Live, long Limit, long Retained, long Work)
{
    // The rest is for the MemoryBudget, and for the collector.
    private const int FullPercent = 80;
    private const int LowPercent = 70;
    private const int HysteresisPercent = 2;

    /// <summary>The number of the collection on which the estimate is based.</summary>
    public long Collection { get; init; }

    /// <inheritdoc cref="HeapSample.Overhead" />
    public long Overhead { get; init; }

    /// <summary>The part of <see cref="Work"/> that the lists of event chunks take.</summary>
    public long Chunks { get; init; }

    /// <summary>A rough estimate of the part of <see cref="Live"/> that the states of actors and of active aggregates take.</summary>
    public long Objects { get; init; }

    /// <summary>Judges the live bytes. Leaving a condition takes a little more room than entering it, so that it does not flap.</summary>
    /// <param name="before">The last verdict.</param>
    /// <param name="reserved">The bytes that the next snapshot needs.</param>
    public HeapCondition Judge(HeapCondition before, long reserved)
    {
        var fullPercent = Math.Max(LowPercent, FullPercent - (100.0 * Overhead / Limit));
        return Reaches(HeapCondition.Full, fullPercent) ? HeapCondition.Full
            : Reaches(HeapCondition.Low, LowPercent) ? HeapCondition.Low
            : HeapCondition.Healthy;

        bool Reaches(HeapCondition condition, double percent) =>
            100.0 * (Live + reserved) / Limit >= percent - (before >= condition ? HysteresisPercent : 0);
    }

    /// <summary>Returns true if so many bytes share the blame for a shortage. Less is no reason to reject a command.</summary>
    public bool IsLarge(long bytes) => bytes >= Limit / 10;
}

/// <summary>The conditions of a heap, in ascending order of urgency.</summary>
internal enum HeapCondition
{
    Healthy,
    Low,
    Full,
}
