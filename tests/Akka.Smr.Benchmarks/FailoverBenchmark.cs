using System.Diagnostics;
using Akka.Smr.Benchmarks.Load;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks;

/// <summary>
/// Measures how long no write succeeds under load when the leader's process is killed, and when it shuts down gracefully. Only the clients
/// on the other nodes count, because the leader's clients stop with it.
/// </summary>
internal static class FailoverBenchmark
{
    public static async Task Run(string[] words)
    {
        var options = new Options(words, "times", "clients", "seconds", "folder");
        var (times, clients, watched) = (options.Number("times", 20), options.Number("clients", 64), options.Seconds("seconds", 5));
        using var deployment = await Deployment.Start(options.Folder);
        var killed = await Kill(deployment, times, clients, watched);
        Findings.AtMost($"no write after the leader was killed, longest of {times}", killed[^1], 1500, "ms");
        var left = await Repeat(deployment, "leaves", times, clients, watched, node => node.Leave());
        Findings.AtMost("no write after the leader leaves, median", left[left.Count / 2], 50, "ms");
    }

    /// <summary>Kills the leader repeatedly, and returns the periods without a successful write in milliseconds, shortest first.</summary>
    public static async Task<List<double>> Kill(Deployment deployment, int times, int clients, TimeSpan watched)
    {
        var gaps = await Repeat(deployment, "was killed", times, clients, watched, node => node.Kill());
        Findings.Add([Goal.NoWriteAfterKill.Measured(gaps[gaps.Count / 2])]);
        return gaps;
    }

    private static async Task<List<double>> Repeat(
        Deployment deployment, string what, int times, int clients, TimeSpan watched, Func<NodeProcess, Task> end)
    {
        var gaps = new List<double>();
        for (var time = 0; time < times; time++)
            gaps.Add(await Once(deployment, clients, watched, end));
        gaps.Sort();
        Console.WriteLine(
            $"the leader {what} {times} times; nobody wrote for {gaps[0]:N0} ms at best, {gaps[gaps.Count / 2]:N0} ms in the median, "
            + $"{gaps[^1]:N0} ms at worst");
        Console.WriteLine($"  all, in ms: {string.Join(' ', gaps.Select(gap => $"{gap:0}"))}");
        return gaps;
    }

    private static async Task<double> Once(Deployment deployment, int clients, TimeSpan watched, Func<NodeProcess, Task> end)
    {
        var leader = await deployment.WaitForLeader();
        await Deployment.StartLoad(deployment.Nodes, new Workload(Target.Group, clients));
        var others = deployment.Nodes.Where(node => node != leader).ToList();
        await Task.Delay(TimeSpan.FromSeconds(2));
        await Deployment.Samples(others);

        var endedAt = Stopwatch.GetTimestamp();
        await end(leader);
        await Task.Delay(watched);
        var samples = await Deployment.Samples(others);
        await Deployment.StopLoad(others);
        deployment.Restart(leader);
        return QuietTime.LongestCommon([.. samples.Select(sample => sample.Quiet)], endedAt);
    }
}
