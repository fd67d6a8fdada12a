namespace Akka.Smr.Benchmarks.Nodes;

/// <summary>The memory use of a node process, in bytes.</summary>
/// <param name="Live">The size of the reachable managed objects after a full collection.</param>
/// <param name="State">The part of the live objects that is the state machine's state.</param>
/// <param name="LogEntries">The number of entries that the replica keeps in memory.</param>
/// <param name="WorkingSet">All memory of the process, garbage and code included.</param>
internal sealed record MemorySample(long Live, long State, long LogEntries, long WorkingSet)
{
    /// <summary>The live bytes other than the state, including the log.</summary>
    public long Beside => Live - State;

    /// <summary>Takes a sample of this process.</summary>
    public static MemorySample Take(long state, GroupStatus? status)
    {
        var workingSet = Environment.WorkingSet;
        GC.Collect();
        var entries = status is null ? 0 : status.LastLogIndex - status.FirstLogIndex + 1;
        return new MemorySample(GC.GetTotalMemory(forceFullCollection: false), state, entries, workingSet);
    }
}
