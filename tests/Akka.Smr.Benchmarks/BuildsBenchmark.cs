using System.Globalization;
using Akka.Smr.Benchmarks.Load;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks;

/// <summary>
/// Measures the cost of a change. The nodes of this build and those of a baseline build run at the same time, and are loaded in turn.
/// <c>--baseline</c> names the other build's <c>Akka.Smr.Benchmarks.dll</c>.
/// </summary>
internal static class BuildsBenchmark
{
    private const int Aggregates = 10_000;

    public static async Task Run(string[] words)
    {
        var options = new Options(words, "baseline", "rows", "shards", "clients", "compile", "seconds", "runs", "folder");
        var baseline = options.Text("baseline") is { } file && File.Exists(file)
            ? Path.GetFullPath(file)
            : throw new ArgumentException("Pass --baseline with the path of another build's Akka.Smr.Benchmarks.dll.");
        var journal = NodeConfiguration.Journal("log");
        Console.WriteLine(Report.Head);
        if (options.IsWanted("actors"))
            await Compare(options, baseline, NodeKind.Group, [.. journal], minRatio: 0.97);
        if (options.IsWanted("aggregates"))
        {
            string[] settings = [NodeOptions.WithShards(options.Number("shards", 32)), NodeConfiguration.FixedShards, .. journal];
            await Compare(options, baseline, NodeKind.Region, settings, minRatio: 0.85);
        }
    }

    private static async Task Compare(Options options, string baseline, NodeKind kind, string[] settings, double minRatio)
    {
        var what = kind == NodeKind.Region ? "aggregates" : "one actor";
        var loads = options.Numbers("clients", 64, 1024).Select(clients => kind == NodeKind.Region
            ? new Workload(Target.Group, clients, Slots: Math.Max(1, Aggregates / clients))
            : new Workload(Target.Group, clients)).ToList();
        using var before = await Deployment.Start(baseline, kind, options.Folder, 3, settings);
        await WarmUp.Of(before.Nodes, loads[^1], options.Seconds("compile", 90));
        using var after = await Deployment.Start(kind, options.Folder, 3, settings);
        await WarmUp.Of(after.Nodes, loads[^1], options.Seconds("compile", 90));

        var measurement = new Measurement(TimeSpan.FromSeconds(1), options.Seconds("seconds", 2));
        foreach (var load in loads)
        {
            List<Row> ofBefore = [], ofAfter = [];
            for (var run = 0; run < options.Number("runs", 9); run++)
            {
                ofBefore.Add(await measurement.Of($"{what}, baseline", before.Nodes, [], load));
                ofAfter.Add(await measurement.Of($"{what}, this build", after.Nodes, [], load));
            }

            Console.WriteLine(Report.LineOf(Row.Median(ofBefore)));
            Console.WriteLine(Report.LineOf(Row.Median(ofAfter)));
            var ratios = ofAfter.Zip(ofBefore, static (one, other) => one.PerSecond / other.PerSecond).Order().ToList();
            Findings.AtLeast(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"writes to {what}, to the baseline's, {load.Clients:N0} clients (rounds from {ratios[0]:0.00} to {ratios[^1]:0.00})"),
                ratios[ratios.Count / 2],
                minRatio);
        }
    }
}
