using Akka.Smr.Benchmarks.Load;
using Akka.Smr.Benchmarks.Reports;
using static System.FormattableString;

namespace Akka.Smr.Benchmarks.Standby;

/// <summary>Prints the phases as Markdown tables, and compares them with the goals. A row covers all samples of its phases.</summary>
internal static class StandbyReport
{
    public const string LatencyHead = """
        | Primary | Writes/s | p50 ms | p99 ms | p99.9 ms | Failed | Snapshots | Elections | GC pauses, ms/s | JIT, ms/s | Heap, MB |
        |---|---|---|---|---|---|---|---|---|---|---|
        """;

    // A latency counts as unchanged up to this ratio.
    private const double Tolerance = 1.1;
    private const int Replicas = 3;

    public static string LatencyLine(IReadOnlyList<Phase> phases)
    {
        var all = LoadSample.Sum([.. phases.Select(static phase => phase.Sample)]);
        var seconds = phases.Sum(static phase => phase.Seconds);
        return Invariant($"| {phases[0].What} | {all.PerSecond / phases.Count:N0} | {At(0.5):0.00} | {At(0.99):0.0} | {At(0.999):0.0} | ")
            + Invariant($"{all.Failures} | {Count(NodeCounters.Snapshots)} | {Count(NodeCounters.Elections)} | ")
            + Invariant($"{Count(NodeCounters.PausedMilliseconds) / seconds:0} | {all.Cost.Compiling.TotalMilliseconds / seconds:0} | ")
            + Invariant($"{all.Heap / 1e6:0} |");

        double At(double part) => all.Latencies.Quantile(part) / 1000;
        long Count(string name) => phases.Sum(phase => phase.Counted[name]);
    }

    /// <summary>Prints the latency, the CPU time and the lag, with one row for each name.</summary>
    public static void PrintTables(IEnumerable<Phase> phases)
    {
        var rows = phases.GroupBy(static phase => phase.What).Select(static row => row.ToList()).ToList();
        Console.WriteLine($"\n{LatencyHead}");
        rows.ForEach(static row => Console.WriteLine(LatencyLine(row)));

        Console.WriteLine("\n| CPU µs per write | Each node of the primary | Their sum | Standby | Link | Idle system | Cores in use |");
        Console.WriteLine("|---|---|---|---|---|---|---|");
        rows.ForEach(static row => Console.WriteLine(CpuLine(row)));

        Console.WriteLine("\n| Lag in ms | Observed: median | p99 | Maximum | Samples | Reported: median | p99 | Maximum | Samples |");
        Console.WriteLine("|---|---|---|---|---|---|---|---|---|");
        foreach (var row in rows.Where(static row => row[0].ObservedLags.Count > 0))
        {
            var (observed, reported) = (row.SelectMany(static p => p.ObservedLags), row.SelectMany(static p => p.ReportedLags));
            Console.WriteLine($"| {row[0].What} | {LagCells([.. observed.Order()])} | {LagCells([.. reported.Order()])} |");
        }
    }

    /// <summary>Prints the bytes per event, and adds the findings about them.</summary>
    public static async Task PrintBytes(IReadOnlyList<Phase> phases)
    {
        var (stored, bare) = await Orders.MeanEventBytes();
        var link = PerOrder(static phase => phase.Link.ToStandby);
        var saved = PerOrder(static phase => phase.AllCounted[NodeCounters.PlainBytes] - phase.AllCounted[NodeCounters.CompressedBytes]);
        (string What, double Bytes)[] sizes =
        [
            ("On the link, to the standby", link),
            ("The same, with each compressed message at its plain size", link + saved),
            ("Log entries of one replica", PerOrder(static phase => phase.AllCounted[NodeCounters.JournalBytes]) / Replicas),
            ("The event as stored, with type names", stored),
            ("The event as JSON without type names", bare),
        ];
        Console.WriteLine("\n| Per event | Bytes | Bytes on the link, relative to these |\n|---|---|---|");
        foreach (var (what, bytes) in sizes)
            Console.WriteLine(Invariant($"| {what} | {bytes:0} | {link / bytes:0.00} |"));
        Console.WriteLine(Invariant($"| On the link, to the primary | {PerOrder(static phase => phase.Link.ToPrimary):0.0} | |"));
        var delay = TimeSpan.FromTicks(phases.Sum(static phase => phase.Link.DelayTicks)) / phases.Sum(static phase => phase.Link.Chunks);
        Console.WriteLine(Invariant($"\nThe link's mean delay in one direction was {delay.TotalMilliseconds:0.0} ms.\n"));

        Findings.AtMost("Standby: bytes on the link, relative to those without compression", link / (link + saved), 1d / 3);
        Findings.AtMost("Standby: bytes on the link, relative to the stored events", link / stored, 1d / 3);

        double PerOrder(Func<Phase, long> bytes) => (double)phases.Sum(bytes) / phases.Sum(static phase => phase.AllOrders);
    }

    /// <summary>Adds the findings about latency. A ratio is computed within each round.</summary>
    public static void CompareLatency(string load, IReadOnlyList<(Phase Without, Phase With)> rounds)
    {
        foreach (var (name, part) in new[] { ("p50", 0.5), ("p99", 0.99) })
        {
            var ratios = rounds.Select(round => round.With.Sample.Latencies.Quantile(part) / round.Without.Sample.Latencies.Quantile(part))
                .Order()
                .ToList();
            var finding = new Finding($"Standby: {name} {load}, relative to no standby", Median(ratios), "", Tolerance, IsLimit: true);
            Findings.Add([finding with { Lowest = ratios[0], Highest = ratios[^1] }]);
        }
    }

    private static string CpuLine(List<Phase> row)
    {
        var writes = row.Sum(static phase => phase.Sample.Latencies.Total);
        var nodes = Enumerable.Range(0, row[0].PrimaryCpu.Count).Select(node => PerWrite(phase => phase.PrimaryCpu[node])).ToList();
        var (standby, link, idle) = (PerWrite(static p => p.StandbyCpu), PerWrite(static p => p.LinkCpu), PerWrite(static p => p.IdleCpu));
        var cores = (nodes.Sum() + standby + link + idle) * writes / row.Sum(static phase => phase.Seconds) / 1e6;
        return $"| {row[0].What} | {string.Join(", ", nodes.Select(static cpu => Invariant($"{cpu:0}")))} | "
            + Invariant($"{nodes.Sum():0} | {standby:0} | {link:0} | {idle:0} | {cores:0.00} |");

        double PerWrite(Func<Phase, double> cpu) => row.Sum(cpu) / writes;
    }

    private static string LagCells(List<double> sorted) =>
        Invariant($"{Median(sorted):N0} | {sorted[(int)Math.Ceiling(0.99 * sorted.Count) - 1]:N0} | {sorted[^1]:N0} | {sorted.Count}");

    private static double Median(List<double> sorted) => (sorted[(sorted.Count - 1) / 2] + sorted[sorted.Count / 2]) / 2;
}
