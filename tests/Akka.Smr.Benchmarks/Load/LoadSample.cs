namespace Akka.Smr.Benchmarks.Load;

/// <summary>The results and resource use of one or more nodes during an interval.</summary>
/// <param name="PerSecond">Successful requests per second.</param>
/// <param name="Latencies">The latencies of the successful requests.</param>
/// <param name="Failures">Requests that did not succeed.</param>
/// <param name="Cost">The resources that the processes used.</param>
/// <param name="Heap">The largest managed heap of a process after its last collection, in bytes.</param>
/// <param name="Quiet">The periods without a successful request. Set only for a single node.</param>
internal sealed record LoadSample(
    double PerSecond, Histogram Latencies, long Failures, ProcessCost Cost, long Heap, IReadOnlyList<QuietTime> Quiet)
{
    /// <summary>Combines the samples of several nodes.</summary>
    public static LoadSample Sum(IReadOnlyList<LoadSample> samples)
    {
        var latencies = new Histogram();
        foreach (var sample in samples)
            latencies.Add(sample.Latencies);
        return new LoadSample(
            samples.Sum(sample => sample.PerSecond),
            latencies,
            samples.Sum(sample => sample.Failures),
            samples.Aggregate(default(ProcessCost), (sum, sample) => sum + sample.Cost),
            samples.Max(sample => sample.Heap),
            []);
    }
}
