namespace Akka.Smr.Benchmarks.Nodes;

/// <summary>The memory use of a node process.</summary>
/// <param name="Live">The bytes of the reachable managed objects after a full collection.</param>
internal sealed record MemorySample(long Live)
{
    /// <summary>Takes a sample of this process.</summary>
    public static MemorySample Take()
    {
        GC.Collect();
        return new MemorySample(GC.GetTotalMemory(forceFullCollection: false));
    }
}
