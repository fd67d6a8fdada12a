using System.Globalization;
using Akka.Smr.Benchmarks.Load;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks;

/// <summary>Compares two deployments that run at the same time. They are loaded in turn, in an order that alternates.</summary>
internal sealed class SideBySide(Options options, (string Name, Deployment Nodes) baseline, (string Name, Deployment Nodes) candidate)
{
    private readonly Measurement _measurement = new(options.Seconds("warm-up", 1), options.Seconds("seconds", 2));

    /// <summary>Prints the medians of both, and adds the median ratio of the rounds to the findings.</summary>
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
        var ratios = rows[1].Zip(rows[0], static (one, other) => one.PerSecond / other.PerSecond).Order().ToList();
        Findings.AtLeast(
            string.Create(
                CultureInfo.InvariantCulture, $"{what}, {load.Clients:N0} clients (rounds from {ratios[0]:0.00} to {ratios[^1]:0.00})"),
            ratios[ratios.Count / 2],
            minRatio);
    }
}
