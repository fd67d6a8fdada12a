using System.Globalization;
using Akka.Smr.Benchmarks.Load;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks;

/// <summary>
/// Compares writes on DotNetty and on the socket transport. A group on each runs at the same time. They are loaded in turn, and the order
/// changes from round to round.
/// </summary>
internal static class TransportsBenchmark
{
    public static async Task Run(string[] words)
    {
        var options = new Options(words, "clients", "compile", "seconds", "runs", "folder");
        using var dotNetty = await Start(options, "dotnetty");
        using var sockets = await Start(options, "sockets");
        (string What, Deployment Group)[] groups = [("writes on DotNetty", dotNetty), ("writes on sockets", sockets)];

        Console.WriteLine(Report.Head);
        var measurement = new Measurement(TimeSpan.FromSeconds(1), options.Seconds("seconds", 2));
        foreach (var clients in options.Numbers("clients", 1, 64, 1024))
        {
            List<Row>[] rows = [[], []];
            for (var turn = 0; turn < 2 * options.Number("runs", 9); turn++)
            {
                var index = (turn + (turn / 2)) % 2;
                var (what, group) = groups[index];

                // A single client runs on the first node.
                var leader = await group.WaitForLeader();
                NodeProcess[] nodes = [leader, .. group.Nodes.Where(node => node != leader)];
                rows[index].Add(await measurement.Of(what, nodes, [], new Workload(Target.Group, clients)));
            }

            Console.WriteLine(Report.LineOf(Row.Median(rows[0])));
            Console.WriteLine(Report.LineOf(Row.Median(rows[1])));
            var ratios = rows[1].Zip(rows[0], static (one, other) => one.PerSecond / other.PerSecond).Order().ToList();
            Findings.AtLeast(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"writes on sockets, to DotNetty's, {clients:N0} clients (rounds from {ratios[0]:0.00} to {ratios[^1]:0.00})"),
                ratios[ratios.Count / 2],
                1);
        }
    }

    private static async Task<Deployment> Start(Options options, string transport)
    {
        string[] settings = [.. NodeConfiguration.Journal("log"), .. NodeConfiguration.Transport(transport)];
        var group = await Deployment.Start(options.Folder, 3, settings);
        try
        {
            await WarmUp.Of(group.Nodes, new Workload(Target.Group, 64), options.Seconds("compile", 90));
            return group;
        }
        catch
        {
            group.Dispose();
            throw;
        }
    }
}
