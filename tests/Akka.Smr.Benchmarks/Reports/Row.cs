using Akka.Smr.Benchmarks.Load;

namespace Akka.Smr.Benchmarks.Reports;

/// <summary>One row of the table. Times are in microseconds. An unknown figure is null.</summary>
/// <param name="What">What was measured; see <see cref="RowNames"/>.</param>
/// <param name="Clients">The number of clients, each with one request in flight.</param>
/// <param name="Bytes">The size of a write.</param>
/// <param name="PerSecond">Successful requests per second.</param>
/// <param name="P50">The median latency.</param>
/// <param name="P99">The 99th percentile of the latency.</param>
internal sealed record Row(string What, int Clients, int Bytes, double PerSecond, double P50, double P99)
{
    /// <summary>The 99.9th percentile of the latency.</summary>
    public double? P999 { get; init; }

    /// <summary>The requests per second that open-loop clients sent.</summary>
    public double? Offered { get; init; }

    /// <summary>The length of the measurement in seconds.</summary>
    public double? Seconds { get; init; }

    /// <summary>The percentage of that time for which garbage collections stopped a node, on average.</summary>
    public double? Paused { get; init; }

    /// <summary>The percentage of that time for which a node compiled code, on average.</summary>
    public double? Compiling { get; init; }

    /// <summary>CPU time of all nodes per request, in microseconds, including the clients.</summary>
    public double? Cpu { get; init; }

    /// <summary>Managed bytes allocated on all nodes per request, including the clients.</summary>
    public double? Allocated { get; init; }

    /// <summary>Bytes that all nodes wrote to their disks for one request.</summary>
    public double? Written { get; init; }

    /// <summary>Bytes that a node passed to write system calls per request, on average.</summary>
    public double? Handed { get; init; }

    /// <summary>Flushes of the group's journals on all nodes for one request.</summary>
    public double? Flushes { get; init; }

    public long Failures { get; init; }

    /// <param name="what">What was measured.</param>
    /// <param name="clients">The number of clients on all nodes.</param>
    /// <param name="bytes">The size of a write.</param>
    /// <param name="nodes">The sample of each node.</param>
    public static Row Of(string what, int clients, int bytes, IReadOnlyList<LoadSample> nodes)
    {
        var sample = LoadSample.Sum(nodes);
        var requests = Math.Max(1, sample.Latencies.Total);
        var seconds = requests / Math.Max(1, sample.PerSecond);
        return new Row(what, clients, bytes, sample.PerSecond, sample.Latencies.Quantile(0.5), sample.Latencies.Quantile(0.99))
        {
            P999 = sample.Latencies.Quantile(0.999),
            Seconds = seconds,
            Paused = 100 * sample.Cost.Paused.TotalSeconds / seconds / nodes.Count,
            Compiling = 100 * sample.Cost.Compiling.TotalSeconds / seconds / nodes.Count,
            Cpu = sample.Cost.CpuMicroseconds / requests,
            Allocated = (double)sample.Cost.AllocatedBytes / requests,
            Written = (double)sample.Cost.WrittenBytes / requests,
            Handed = (double)sample.Cost.HandedBytes / requests / nodes.Count,
            Flushes = (double)sample.Cost.Records / requests,
            Failures = sample.Failures,
        };
    }

    /// <summary>Combines the same row of several runs, taking the median of each figure and the sum of the failures.</summary>
    public static Row Median(IReadOnlyList<Row> runs) => runs[0] with
    {
        PerSecond = Median(runs, row => row.PerSecond)!.Value,
        P50 = Median(runs, row => row.P50)!.Value,
        P99 = Median(runs, row => row.P99)!.Value,
        P999 = Median(runs, row => row.P999),
        Seconds = Median(runs, row => row.Seconds),
        Paused = Median(runs, row => row.Paused),
        Compiling = Median(runs, row => row.Compiling),
        Cpu = Median(runs, row => row.Cpu),
        Allocated = Median(runs, row => row.Allocated),
        Written = Median(runs, row => row.Written),
        Handed = Median(runs, row => row.Handed),
        Flushes = Median(runs, row => row.Flushes),
        Failures = runs.Sum(row => row.Failures),
    };

    private static double? Median(IReadOnlyList<Row> runs, Func<Row, double?> figure)
    {
        var known = runs.Select(figure).Where(value => value is not null).Order().ToList();
        return known.Count == 0 ? null : (known[(known.Count - 1) / 2] + known[known.Count / 2]) / 2;
    }
}
