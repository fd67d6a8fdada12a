using System.Diagnostics;
using System.Globalization;
using Akka.Smr.Benchmarks.Load;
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
    private const int Probed = 100;
    private const string LedHere = "Aggregates, clients at the leaders";

    public static async Task Run(string[] words)
    {
        var options = new Options(words, "ids", "shards", "clients", "compile", "seconds", "runs", "kills", "rows", "folder", "postgres");
        var loads = options.Numbers("clients", 64, 1024)
            .Select(clients => new Workload(Target.Group, clients, Slots: Math.Max(1, options.Number("ids", 10_000) / clients))).ToList();
        using var shared = new Processes(options.Folder);
        var systems = new List<SystemUnderTest>();
        try
        {
            await Start("Akka.Smr.Aggregates", NodeKind.Region, [NodeConfiguration.FixedShards, .. NodeConfiguration.Journal("log")]);
            if (options.IsWanted("kommander"))
                await Start("Kommander", NodeKind.Kommander, []);
            if (options.IsWanted("sqlite"))
                await Start("Cluster.Sharding on SQLite", NodeKind.ClusterSharding, NodeConfiguration.SharedSqlite(shared.Folder));
            if (options.Text("postgres") is { } connection)
                await Start("Cluster.Sharding on PostgreSQL", NodeKind.ClusterSharding, NodeConfiguration.SharedPostgres(connection));

            Console.WriteLine(Report.Head);
            foreach (var load in loads)
                await Write(
                    systems, load, new Measurement(TimeSpan.FromSeconds(2), options.Seconds("seconds", 4)), options.Number("runs", 3));
            foreach (var system in systems)
                await Kill(system, options.Number("kills", 3));
        }
        finally
        {
            foreach (var system in systems)
                system.Nodes.Dispose();
        }

        // The warm-up activates every aggregate and lets JIT compilation finish.
        async Task Start(string name, NodeKind kind, string[] settings)
        {
            var nodes = await Deployment.Start(
                kind, options.Folder, 3, [NodeOptions.WithShards(options.Number("shards", 32)), .. settings]);
            systems.Add(new SystemUnderTest(name, nodes));
            await nodes.Reach(Probed);
            await WarmUp.Of(nodes.Nodes, loads[0], options.Seconds("compile", 90));
        }
    }

    private static async Task Write(List<SystemUnderTest> systems, Workload load, Measurement measurement, int runs)
    {
        var rows = new List<Row>();
        for (var run = 0; run < runs; run++)
        {
            foreach (var system in systems)
                rows.Add(await measurement.Of(system.Name, system.Nodes.Nodes, [], load));

            // Clients write only to shards that their own node leads, as Kommander's clients must.
            rows.Add(await measurement.Of(LedHere, systems[0].Nodes.Nodes, [], load with { LedHereOf = load.Clients * load.Slots }));
        }

        var medians = rows.GroupBy(row => row.What).Select(same => Row.Median([.. same])).ToList();
        foreach (var row in medians)
            Console.WriteLine(Report.LineOf(row));
        foreach (var rival in medians.Skip(1).Where(static row => row.What != LedHere))
            Findings.AtLeast(
                string.Create(CultureInfo.InvariantCulture, $"writes to aggregates, to those of {rival.What}, {load.Clients:N0} clients"),
                medians[0].PerSecond / rival.PerSecond,
                1);
    }

    /// <summary>
    /// Kills a different node each time, starting with the youngest, because a node that has just restarted may lead nothing.
    /// </summary>
    private static async Task Kill(SystemUnderTest system, int times)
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

    private sealed record SystemUnderTest(string Name, Deployment Nodes);
}
