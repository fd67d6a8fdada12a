using System.Diagnostics;
using System.Globalization;
using Akka.Smr.Benchmarks.Load;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks;

/// <summary>
/// Kills all nodes of a group with short logs at once, restarts them, and measures the time until the first successful write. Compares that
/// with restarting a cluster of three plain nodes until a persistent actor on one has stored an event in the same kind of journal.
/// </summary>
internal static class RestartBenchmark
{
    /// <summary>Returns a line with all times.</summary>
    public static async Task<string> Compare(Deployment group, Deployment plain, int times)
    {
        var (together, alone) = (new List<double>(), new List<double>());
        for (var time = 0; time < times; time++)
        {
            together.Add(await FirstWrite(group, Target.Group));
            alone.Add(await FirstWrite(plain, Target.PersistAsync));
            await group.WaitForLeader();
        }

        var line = $"first write after a start, in ms: the group {Shown(together)}; plain nodes {Shown(alone)}";
        Console.WriteLine(line);
        Findings.Add([Aims.Median(together.Zip(alone, static (one, other) => Goal.Restart.Measured(one / other)))]);
        return line;
    }

    private static async Task<double> FirstWrite(Deployment deployment, Target target)
    {
        await Task.WhenAll(deployment.Nodes.Select(node => node.Kill()));
        var start = Stopwatch.GetTimestamp();
        var writes = deployment.Nodes.ToList()
            .Select(deployment.Restart)
            .Select(node => node.Ask<bool>(new NodeRequest(Verb.Write, new Workload(target, 1))))
            .ToList();
        await await Task.WhenAny(writes);
        var first = Stopwatch.GetElapsedTime(start).TotalMilliseconds;
        await Task.WhenAll(writes);
        return first;
    }

    private static string Shown(List<double> times) =>
        string.Join(' ', times.Select(time => time.ToString("0", CultureInfo.InvariantCulture)));
}
