using System.Diagnostics;
using System.Globalization;
using Akka.Smr.Benchmarks.Load;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks;

/// <summary>
/// Kills all nodes of a group with short logs at once, restarts them, and measures the time until the first successful write. Compares that
/// with restarting a single plain node until its persistent actor has stored an event in the same kind of journal.
/// </summary>
internal static class RestartBenchmark
{
    public static async Task Compare(Deployment group, Deployment plain, int times)
    {
        var (together, alone) = (new List<double>(), new List<double>());
        for (var time = 0; time < times; time++)
        {
            together.Add(await FirstWrite(group, Target.Group));
            alone.Add(await FirstWrite(plain, Target.PersistAsync));
            await group.WaitForLeader();
        }

        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"first write after a start, in ms: three nodes {Shown(together)}; a plain one {Shown(alone)}"));
        Findings.Add([Goal.Restart.Measured(Median(together) / Median(alone))]);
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

    private static double Median(List<double> times) => times.Order().ElementAt(times.Count / 2);

    private static string Shown(List<double> times) =>
        string.Join(' ', times.Select(time => time.ToString("0", CultureInfo.InvariantCulture)));
}
