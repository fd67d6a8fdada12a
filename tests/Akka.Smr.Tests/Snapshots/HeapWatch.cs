using Xunit;

namespace Akka.Smr.Tests.Snapshots;

/// <summary>
/// Measures heap growth since construction. Each sample follows a full collection and counts only live objects, so the result does not
/// depend on the amount of garbage, the machine's speed or GC timing.
/// </summary>
internal sealed class HeapWatch
{
    private readonly long _before = Live();

    /// <summary>The number of samples taken.</summary>
    public int SampleCount { get; private set; }

    /// <summary>The largest growth observed, in bytes.</summary>
    public long Peak { get; private set; }

    /// <summary>Takes a sample.</summary>
    public void Sample()
    {
        SampleCount++;
        Peak = Math.Max(Peak, Live() - _before);
    }

    private static long Live()
    {
        GC.Collect();
        return GC.GetTotalMemory(forceFullCollection: false);
    }
}

/// <summary>Tests that measure the heap run one at a time, after all other tests.</summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class HeapCollection
{
    /// <summary>The name of the collection.</summary>
    public const string Name = "Heap";
}
