using Akka.Smr.Runtime.Heaps;

namespace Akka.Smr.TestKit;

/// <summary>The heap of a simulated node. A run must not depend on the real one, so it is not measured until a test sets it.</summary>
internal sealed class SimulatedHeap : IHeapSource
{
    private HeapSample? _sample;
    private long _allocated;

    /// <summary>The bytes that seem to be allocated between two calls of <see cref="AllocatedByThread"/>.</summary>
    public long AllocationStep { get; set; }

    /// <summary>The result of <see cref="Size"/>.</summary>
    public long SizeWithGarbage { get; set; }

    /// <summary>Simulates a full collection with this result.</summary>
    public void Collect(long live, long limit) => _sample = new HeapSample((_sample?.Collection ?? 0) + 1, live, limit);

    public HeapSample? Sample() => _sample;

    public long AllocatedByThread() => _allocated += AllocationStep;

    public long Size() => SizeWithGarbage;
}
