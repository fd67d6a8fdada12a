using Akka.Smr.Benchmarks.Load;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks;

/// <summary>Compares writes on DotNetty and on the socket transport, with a group on each.</summary>
internal static class TransportsBenchmark
{
    public static async Task Run(string[] words)
    {
        var options = new Options(words, "clients", "compile", "warm-up", "seconds", "runs", "folder");
        using var dotNetty = await Start(options, "dotnetty");
        using var sockets = await Start(options, "sockets");
        Console.WriteLine(Report.Head);
        var sides = new SideBySide(options, ("writes on DotNetty", dotNetty), ("writes on sockets", sockets));
        foreach (var clients in options.Numbers("clients", 1, 64, 1024))
            await sides.Compare("writes on sockets, to DotNetty's", new Workload(Target.Group, clients), minRatio: 1);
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
