using System.Diagnostics;
using System.Globalization;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks;

/// <summary>
/// Compares ten thousand aggregates on three nodes with Kommander's partitions, and with Cluster.Sharding of persistent actors that share a
/// database. The systems take turns. Measures writes per second, and the time until a sample of aggregates have all replied after a node is
/// killed.
/// </summary>
internal static class AggregatesBenchmark
{
    private const int Probed = AggregateSystems.Probed;

    public static async Task Run(string[] words)
    {
        var options = new Options(
            words, "ids", "shards", "partitions", "clients", "compile", "warm-up", "seconds", "runs", "kills", "rows", "folder", "postgres",
            "transport");
        NodeProcess.UseCollectorOfTemplate();
        var transport = NodeConfiguration.Transport(options.Text("transport") ?? "sockets");
        string[] settings = [.. NodeConfiguration.Journal("log"), .. transport, NodeConfiguration.Template];
        using var systems = await AggregateSystems.Start(
            options.With("rows", options.Text("rows") ?? "three,kommander,sqlite,leaders"), settings, options.Numbers("clients", 64, 1024));
        var report = Report.Of(await systems.Measure());
        report.Print(Console.Out);
        Findings.Add(report.Findings);
        foreach (var system in systems.All)
            await Kill(system, options.Number("kills", 3));
    }

    /// <summary>
    /// Kills a different node each time, starting with the youngest, because a node that has just restarted may lead nothing.
    /// </summary>
    private static async Task Kill((string Name, Deployment Nodes) system, int times)
    {
        for (var time = 0; time < times; time++)
        {
            await system.Nodes.Reach(Probed);
            var killed = system.Nodes.Nodes[^(1 + (time % system.Nodes.Nodes.Count))];
            var at = Stopwatch.GetTimestamp();
            await killed.Kill();
            await system.Nodes.Reach(Probed, killed);
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"{system.Name}: {Probed} aggregates have all answered {Stopwatch.GetElapsedTime(at).TotalSeconds:0.00} s after "
                + $"{killed.Options.Name} was killed"));
            system.Nodes.Restart(killed);
        }

        system.Nodes.Dispose();
    }
}
