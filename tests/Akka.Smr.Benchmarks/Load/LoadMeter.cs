namespace Akka.Smr.Benchmarks.Load;

/// <summary>Measures the results of this process's clients, and its resource use, between samples.</summary>
internal sealed class LoadMeter
{
    private ProcessCost _costSoFar;

    /// <summary>The sampler to which clients report their requests.</summary>
    public Sampler Sampler { get; private set; } = new();

    /// <summary>Creates a sampler for new clients. Replies that are still in flight are reported to the previous sampler.</summary>
    public Sampler Renew() => Sampler = new Sampler();

    /// <summary>Returns the measurements since the last sample.</summary>
    /// <param name="records">The total number of records that this process has written to the group's journal.</param>
    public LoadSample Take(long records)
    {
        var (latencies, failures, seconds, quiet) = Sampler.Take();
        var cost = ProcessCost.Now(records);
        var used = cost - _costSoFar;
        _costSoFar = cost;
        return new LoadSample(latencies.Total / seconds, latencies, failures, used, GC.GetGCMemoryInfo().HeapSizeBytes, quiet);
    }
}
