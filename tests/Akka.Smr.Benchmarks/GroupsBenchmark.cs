using System.Diagnostics;
using System.Globalization;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks;

/// <summary>
/// Measures the time from launching three nodes until a thousand new groups have each applied one command, and then their idle cost
/// relative to one group. <c>--seconds 0</c> skips the idle cost. Measures the same for Kommander's partitions and for the shards of
/// Cluster.Sharding, each of which is on only one node.
/// </summary>
internal static class GroupsBenchmark
{
    public static async Task Run(string[] words)
    {
        var options = new Options(words, "groups", "seconds", "settle", "rows", "folder", "journal", "transport", "with");
        NodeProcess.UseCollectorOfTemplate();
        string[] common =
        [
            .. NodeConfiguration.Journal(options.Text("journal") ?? "log"),
            .. NodeConfiguration.Transport(options.Text("transport") ?? "sockets"),
        ];
        string[] settings = [.. common, NodeConfiguration.Template, .. options.Settings("with")];
        TimeSpan? own = options.IsWanted("groups") ? await Measure("Akka.Smr", NodeKind.Group, settings, options) : null;
        if (options.IsWanted("sharding"))
            await Measure("Cluster.Sharding", NodeKind.ClusterSharding, common, options);
        if (options.IsWanted("kommander") && own / await Measure("Kommander", NodeKind.Kommander, [], options) is { } ratio)
            Findings.Add([Goal.StartOfGroups.Measured(ratio)]);
    }

    /// <summary>Returns the start time. No other deployment runs during it.</summary>
    private static async Task<TimeSpan> Measure(string name, NodeKind kind, string[] settings, Options options)
    {
        var groups = options.Number("groups", 1000);
        var started = Stopwatch.GetTimestamp();
        using var many = await Deployment.Start(kind, options.Folder, 3, [NodeOptions.WithShards(groups), .. settings]);
        await (kind == NodeKind.Group
            ? Task.WhenAll(many.Nodes.Select(node => node.Ask<bool>(new NodeRequest(Verb.Host, Groups: groups))))
            : many.Reach(groups));
        var elapsed = Stopwatch.GetElapsedTime(started);
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture, $"{name}: {groups} have started and done a command after {elapsed.TotalSeconds:0.0} s"));
        if (IdleTime(options) == TimeSpan.Zero)
            return elapsed;

        using var one = await Deployment.Start(kind, options.Folder, 3, settings);
        await one.Reach(slots: 1);
        var (cpu, memory) = await CompareIdle(name, one, many, options);
        if (kind == NodeKind.Group)
            Findings.Add([Goal.CpuOfGroups.Measured(cpu), Goal.MemoryOfGroups.Measured(memory)]);
        return elapsed;
    }

    private static TimeSpan IdleTime(Options options) => options.Seconds("seconds", 30);

    /// <summary>Returns the additional cost per node of many groups over one group.</summary>
    private static async Task<(double Percent, double Megabytes)> CompareIdle(string name, Deployment one, Deployment many, Options options)
    {
        var (groups, time) = (many.Nodes[0].Options.Shards, IdleTime(options));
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
