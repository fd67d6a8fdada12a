using System.Diagnostics;
using System.Globalization;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks;

/// <summary>
/// Measures the idle cost of three nodes with a thousand groups each, relative to one group. Then measures the same for Kommander's
/// partitions and for the shards of Cluster.Sharding, each of which is on only one node. Every group has applied one command.
/// </summary>
internal static class GroupsBenchmark
{
    public static async Task Run(string[] words)
    {
        var options = new Options(words, "groups", "seconds", "settle", "rows", "folder", "sleep-ms", "journal", "storage");
        var journal = NodeConfiguration.Journal(options.Text("journal") ?? "log");
        string[] settings =
        [
            string.Create(CultureInfo.InvariantCulture, $"raft.sleep-after = {options.Number("sleep-ms", 3000)} ms"),
            $"storage-name = \"{options.Text("storage") ?? "shared"}\"",
            .. journal,
        ];
        if (options.IsWanted("groups"))
        {
            var (cpu, memory) = await Compare("Akka.Smr", NodeKind.Group, settings, options);
            Findings.Add([Goal.CpuOfGroups.Measured(cpu), Goal.MemoryOfGroups.Measured(memory)]);
        }

        if (options.IsWanted("sharding"))
            await Compare("Cluster.Sharding", NodeKind.ClusterSharding, journal, options);
        if (options.IsWanted("kommander"))
            await Compare("Kommander", NodeKind.Kommander, [], options);
    }

    /// <summary>Returns the additional cost per node of many groups over one group.</summary>
    private static async Task<(double Percent, double Megabytes)> Compare(string name, NodeKind kind, string[] settings, Options options)
    {
        var (groups, time) = (options.Number("groups", 1000), options.Seconds("seconds", 30));
        using var one = await Deployment.Start(kind, options.Folder, 3, settings);
        await one.Reach(slots: 1);
        var started = Stopwatch.GetTimestamp();
        using var many = await Deployment.Start(kind, options.Folder, 3, [NodeOptions.WithShards(groups), .. settings]);
        await (kind == NodeKind.Group
            ? Task.WhenAll(many.Nodes.Select(node => node.Ask<bool>(new NodeRequest(Verb.Host, Groups: groups))))
            : many.Reach(groups));
        Console.WriteLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"{name}: {groups} have started and done a command after {Stopwatch.GetElapsedTime(started).TotalSeconds:0.0} s"));

        await Task.Delay(options.Seconds("settle", 60));
        var before = (One: CpuOf(one), Many: CpuOf(many));
        await Task.Delay(time);
        var (cpu, ofOne) = ((CpuOf(many) - before.Many) / time * 100, (CpuOf(one) - before.One) / time * 100);
        var (memory, withOne) = (await MegabytesOf(many), await MegabytesOf(one));
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{name} at rest, a node with {groups}: {cpu:0.00} % of a core, {memory.All:0} MB, {memory.Live:0} of them live objects; with "
            + $"one: {ofOne:0.00} %, {withOne.All:0} MB, {withOne.Live:0}"));
        return (cpu - ofOne, memory.All - withOne.All);
    }

    private static TimeSpan CpuOf(Deployment nodes) =>
        nodes.Nodes.Aggregate(TimeSpan.Zero, (sum, node) => sum + node.Cpu) / nodes.Nodes.Count;

    private static async Task<(double All, double Live)> MegabytesOf(Deployment nodes)
    {
        // Runs a full collection first, because garbage from startup is not an idle cost.
        var samples = await Task.WhenAll(nodes.Nodes.Select(node => node.Ask<MemorySample>(new NodeRequest(Verb.Memory))));
        return (nodes.Nodes.Average(node => node.WorkingSet) / 1e6, samples.Average(sample => sample.Live) / 1e6);
    }
}
