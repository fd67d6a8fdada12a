using System.Globalization;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks;

/// <summary>
/// Measures the idle cost of three nodes after tiered compilation has finished. A method that runs once per second needs half a minute to
/// reach each higher tier.
/// </summary>
internal static class IdleBenchmark
{
    private const int Links = 3;

    public static async Task Run(string[] words)
    {
        var options = new Options(words, "seconds", "settle", "heartbeat-ms", "folder");
        var time = options.Seconds("seconds", 60);
        var interval = string.Create(CultureInfo.InvariantCulture, $"raft.heartbeat-interval = {options.Number("heartbeat-ms", 100)} ms");
        using var deployment = await Deployment.Start(options.Folder, Links, interval);
        await Task.Delay(options.Seconds("settle", 120));

        var before = deployment.Nodes.Select(node => node.Cpu).ToArray();
        var traffic = await LinkTraffic.Of(deployment.Nodes);
        await Task.Delay(time);
        traffic = (await LinkTraffic.Of(deployment.Nodes) - traffic) / (time.TotalSeconds * Links);
        foreach (var (node, cpu) in deployment.Nodes.Zip(before))
        {
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"{node.Options.Name}: {(node.Cpu - cpu) / time * 100,6:0.00} % of a core, {node.WorkingSet / 1e6,6:0} MB"));
        }

        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"a link, both ways, in a second: {traffic.Bytes:N0} bytes on the wire, {traffic.Payload:N0} of them in "
            + $"{traffic.Packets:0.0} packets"));
        Findings.AtMost(
            "idle: CPU of the busiest node",
            deployment.Nodes.Zip(before, (node, cpu) => (node.Cpu - cpu) / time * 100).Max(),
            1,
            "% of a core");
        Findings.AtMost("idle: memory of the largest node", deployment.Nodes.Max(node => node.WorkingSet) / 1e6, 150, "MB");
        Findings.AtMost("idle: bytes a second on a link, both ways", traffic.Bytes, 2_000);
    }

    /// <summary>
    /// Measures the average extra idle cost of a group's node over the same node without the plugin. Both are in a cluster of three. A node
    /// without a cluster is shown for comparison.
    /// </summary>
    public static async Task Compare(Deployment group, Deployment cluster, Deployment alone, TimeSpan settle, TimeSpan time)
    {
        await Task.Delay(settle);
        (string What, Deployment Nodes)[] kinds =
            [("of the group", group), ("of a cluster without the plugin", cluster), ("in no cluster", alone)];
        var before = Array.ConvertAll(kinds, kind => CpuOf(kind.Nodes));
        await Task.Delay(time);
        var costs = kinds.Zip(before, (kind, cpu) =>
            (kind.What, Percent: (CpuOf(kind.Nodes) - cpu) / time * 100, Memory: MegabytesOf(kind.Nodes))).ToList();
        foreach (var (what, percent, memory) in costs)
            Console.WriteLine(
                string.Create(CultureInfo.InvariantCulture, $"at rest, a node {what}: {percent:0.00} % of a core, {memory:0} MB"));
        Findings.Add(
            [Goal.CpuAtRest.Measured(costs[0].Percent - costs[1].Percent), Goal.MemoryAtRest.Measured(costs[0].Memory - costs[1].Memory)]);
    }

    private static TimeSpan CpuOf(Deployment nodes) =>
        nodes.Nodes.Aggregate(TimeSpan.Zero, (sum, node) => sum + node.Cpu) / nodes.Nodes.Count;

    private static double MegabytesOf(Deployment nodes) => nodes.Nodes.Average(node => node.WorkingSet) / 1e6;
}
