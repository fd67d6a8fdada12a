using System.Globalization;
using Akka.Smr.Benchmarks.Load;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks;

/// <summary>
/// Compares the two formats of the embedded journal. A group on SQLite and a group on segments run at the same time, and are loaded in
/// turn.
/// </summary>
internal static class FormatsBenchmark
{
    public static async Task Run(string[] words)
    {
        var options = new Options(words, "clients", "compile", "seconds", "runs", "folder");
        var loads = options.Numbers("clients", 1, 64, 1024).Select(static clients => new Workload(Target.Group, clients)).ToList();
        using var sqlite = await Deployment.Start(NodeKind.Group, options.Folder, 3, SettingsOf("sqlite"));
        await WarmUp.Of(sqlite.Nodes, loads[^1], options.Seconds("compile", 90));
        using var segments = await Deployment.Start(NodeKind.Group, options.Folder, 3, SettingsOf("segments"));
        await WarmUp.Of(segments.Nodes, loads[^1], options.Seconds("compile", 90));

        Console.WriteLine(Report.Head);
        var measurement = new Measurement(TimeSpan.FromSeconds(1), options.Seconds("seconds", 2));
        foreach (var load in loads)
        {
            List<Row> ofSqlite = [], ofSegments = [];
            for (var run = 0; run < options.Number("runs", 9); run++)
            {
                ofSqlite.Add(await Measure("SQLite", sqlite, load));
                ofSegments.Add(await Measure("segments", segments, load));
            }

            Console.WriteLine(Report.LineOf(Row.Median(ofSqlite)));
            Console.WriteLine(Report.LineOf(Row.Median(ofSegments)));
            var ratios = ofSegments.Zip(ofSqlite, static (one, other) => one.PerSecond / other.PerSecond).Order().ToList();
            Findings.AtLeast(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"writes on segments, to SQLite, {load.Clients:N0} clients (rounds from {ratios[0]:0.00} to {ratios[^1]:0.00})"),
                ratios[ratios.Count / 2],
                1);
        }

        // A single client runs on the first node.
        async Task<Row> Measure(string format, Deployment group, Workload load)
        {
            var leader = await group.WaitForLeader();
            return await measurement.Of($"one group, {format}", [leader, .. group.Nodes.Where(node => node != leader)], [], load);
        }
    }

    private static string[] SettingsOf(string format) => [.. NodeConfiguration.Journal("log"), $"akka.persistence.log.format = {format}"];
}
