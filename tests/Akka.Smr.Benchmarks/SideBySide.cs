using Akka.Smr.Benchmarks.Load;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;
using static System.FormattableString;

namespace Akka.Smr.Benchmarks;

/// <summary>Compares two deployments that run at the same time. They are loaded in turn, in an order that alternates.</summary>
internal sealed class SideBySide(Options options, (string Name, Deployment Nodes) baseline, (string Name, Deployment Nodes) candidate)
{
    private const double MaxCpuRatio = 0.75, MaxAllocationRatio = 0.5;

    private readonly Measurement _measurement = new(options.Seconds("warm-up", 1), options.Seconds("seconds", 2));

    /// <summary>Prints the medians of both. The findings get the median ratio of the rates, or at a fixed rate of the costs.</summary>
    public async Task Compare(string what, Workload load, double minRatio)
    {
        List<Row>[] rows = [[], []];
        for (var turn = 0; turn < 2 * options.Number("runs", 9); turn++)
        {
            var index = (turn + (turn / 2)) % 2;
            var (name, nodes) = index == 0 ? baseline : candidate;
            rows[index].Add(await _measurement.Of(name, await nodes.LeaderFirst(), [], load));
        }

        Console.WriteLine(Report.LineOf(Row.Median(rows[0])));
        Console.WriteLine(Report.LineOf(Row.Median(rows[1])));
        if (load.Offered is null)
        {
            var (rounds, median) = RatioOf(static row => row.PerSecond);
            Findings.AtLeast(Invariant($"{what}, {load.Clients:N0} clients {rounds}"), median, minRatio);
            return;
        }

        var (cpu, allocated) = (RatioOf(static row => row.Cpu), RatioOf(static row => row.Allocated));
        Findings.AtMost(Invariant($"CPU time of {what}, {load.Offered:N0} a second {cpu.Rounds}"), cpu.Median, MaxCpuRatio);
        Findings.AtMost(
            Invariant($"allocation of {what}, {load.Offered:N0} a second {allocated.Rounds}"), allocated.Median, MaxAllocationRatio);

        (string Rounds, double Median) RatioOf(Func<Row, double?> read)
        {
            var ratios = rows[1].Zip(rows[0], (one, other) => read(one) / read(other) ?? double.NaN).Order().ToList();
            return (Invariant($"(rounds from {ratios[0]:0.00} to {ratios[^1]:0.00})"), ratios[ratios.Count / 2]);
        }
    }
}
