using System.Diagnostics;
using System.Globalization;
using Akka.Smr.Benchmarks.Load;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks;

/// <summary>
/// Measures the time to serve again after a restart: of one node and of all nodes with a long log, and of one node after a single slow
/// client has written for any length of time. <see cref="FreshMemberBenchmark"/> measures recovery from empty storage.
/// </summary>
internal static class RecoveryBenchmark
{
    private const int WritingClients = 64;

    // Snapshots are disabled, because the benchmark measures replaying a long log.
    private static readonly string[] NoSnapshots =
        ["snapshot-after-records = 100000000", "raft.snapshot-after-entries = 100000000", "raft.snapshot-after-bytes = 2 GiB",
            "raft.max-log-bytes = 2 GiB"];

    public static async Task Run(string[] words)
    {
        var options = new Options(words, "commands", "records", "megabytes", "folder");
        if (options.Number("commands", 1_000_000) is > 0 and var commands)
            await FromLongLog(options.Folder, commands);
        if (options.Number("records", 50_000) is > 0 and var records)
            await FromOneClient(options.Folder, records);
        if (options.Number("megabytes", 500) is > 0 and var megabytes)
            await FreshMemberBenchmark.Run(options.Folder, megabytes);
    }

    private static async Task FromLongLog(string folder, long commands)
    {
        using var deployment = await Deployment.Start(folder, 3, NoSnapshots);
        var leader = await deployment.WaitForLeader();
        await Deployment.StartLoad(deployment.Nodes, new Workload(Target.Group, WritingClients));
        await Deployment.WaitFor(leader, status => status.Commit >= commands);
        await Deployment.StopLoad(deployment.Nodes);
        leader = await deployment.WaitForLeader();
        var one = deployment.Nodes.First(node => node != leader);
        var records = (await Deployment.Samples([one]))[0].Cost.Records;
        var end = (await leader.Status()).Commit;
        var (_, time) = await Restart(
            deployment, one, end, string.Create(CultureInfo.InvariantCulture, $"one node, {end:N0} entries in {records:N0} records"));
        Findings.AtMost(
            string.Create(CultureInfo.InvariantCulture, $"restart after {commands:N0} commands of {WritingClients} clients"),
            time.TotalSeconds,
            10,
            "s");

        foreach (var node in deployment.Nodes)
            await node.Kill();
        var start = Stopwatch.GetTimestamp();
        foreach (var node in deployment.Nodes.ToList())
            deployment.Restart(node);
        await Deployment.WaitFor(deployment.Nodes[0], status => status.IsHealthy && status.Leader is not null && status.Applied >= end);
        PrintResult("all nodes at once, the same log,", Stopwatch.GetElapsedTime(start), deployment.Nodes[0]);
    }

    /// <summary>
    /// With a single client, every command is its own journal record. A snapshot is due after a fixed number of records, so the worst time
    /// to restart is just before it, however long the client has been writing. Finally, waits to confirm that the snapshot is taken.
    /// </summary>
    private static async Task FromOneClient(string folder, int due)
    {
        using var deployment = await Deployment.Start(
            folder, 3, string.Create(CultureInfo.InvariantCulture, $"snapshot-after-records = {due}"));
        var leader = await deployment.WaitForLeader();
        var one = deployment.Nodes.First(node => node != leader);
        await Deployment.Samples([one]);
        await Deployment.StartLoad(deployment.Nodes, new Workload(Target.Group, 1));
        await Deployment.WaitFor(leader, status => status.Commit >= due - (due / 50));
        await Deployment.StopLoad(deployment.Nodes);
        leader = await deployment.WaitForLeader();
        var records = (await Deployment.Samples([one]))[0].Cost.Records;
        var status = await leader.Status();
        (one, var time) = await Restart(
            deployment, one, status.Commit,
            string.Create(
                CultureInfo.InvariantCulture,
                $"one node, {records:N0} records of one client since the last snapshot, at {status.Snapshot},"));
        Findings.AtMost("restart after any time of a single client", time.TotalSeconds, 5, "s");

        await Deployment.StartLoad(deployment.Nodes, new Workload(Target.Group, 1));
        status = await Deployment.WaitFor(one, status => status.Snapshot > 0);
        await Deployment.StopLoad(deployment.Nodes);
        Console.WriteLine(
            string.Create(CultureInfo.InvariantCulture, $"  no restart reads more: its next snapshot came at entry {status.Snapshot:N0}"));
    }

    private static async Task<(NodeProcess Node, TimeSpan Time)> Restart(Deployment deployment, NodeProcess node, long end, string what)
    {
        await node.Kill();
        var start = Stopwatch.GetTimestamp();
        var restarted = deployment.Restart(node);
        await Deployment.WaitFor(restarted, status => status.IsHealthy && status.Applied >= end);
        var time = Stopwatch.GetElapsedTime(start);
        PrintResult(what, time, restarted);
        return (restarted, time);
    }

    private static void PrintResult(string what, TimeSpan time, NodeProcess node) => Console.WriteLine(string.Create(
        CultureInfo.InvariantCulture,
        $"{what} serve{(what.StartsWith("one", StringComparison.Ordinal) ? "s" : "")} after {time.TotalSeconds:0.0} s, "
        + $"{node.Cpu.TotalSeconds:0.0} s of CPU in one process"));
}
