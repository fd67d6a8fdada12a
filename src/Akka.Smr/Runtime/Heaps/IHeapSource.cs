namespace Akka.Smr.Runtime.Heaps;

/// <summary>Reads a managed heap. The test kit replaces the real one. Implementations are thread-safe.</summary>
internal interface IHeapSource
{
    /// <summary>Returns the result of the latest full collection; null if the heap is not measured.</summary>
    HeapSample? Sample();

    /// <summary>Returns a counter of the bytes that the calling thread has allocated.</summary>
    long AllocatedByThread() => 0;

    /// <summary>Returns the bytes of all objects now, including the garbage.</summary>
    long Size() => 0;

    /// <summary>Asks for a new sample if the latest has reached an age.</summary>
    /// <param name="maxAge">The age.</param>
    /// <param name="mayPause">True if a sample is worth a pause of the process, in case the collector cannot run in the background.</param>
    void Renew(TimeSpan maxAge, bool mayPause)
    {
    }
}

/// <summary>The bytes that a full collection has found reachable, and the limit of the heap.</summary>
internal readonly record struct HeapSample(long Collection, long Live, long Limit)
{
    /// <summary>The part of the limit that the collector needs for itself, however small the heap is.</summary>
    public long Overhead { get; init; }
}
