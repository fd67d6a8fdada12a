using System.Globalization;
using Akka.Smr.Benchmarks.Load;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks;

/// <summary>
/// Alternates the same load between one group and many groups, on the same three nodes. Each client always uses the same group, wherever
/// its leader is.
/// </summary>
internal static class SpreadBenchmark
{
    public static async Task Run(string[] words)
    {
        var options = new Options(words, "groups", "clients", "compile", "seconds", "runs", "folder");
        var groups = options.Number("groups", 64);
        using var deployment = await Deployment.Start(
            options.Folder, 3, ["raft.sleep-after = 1 s", "storage-name = shared", .. NodeConfiguration.Journal("log")]);
        var nodes = deployment.Nodes;
        await Task.WhenAll(nodes.Select(node => node.Ask<bool>(new NodeRequest(Verb.Host, Groups: groups))));
        await WarmUp.Of(nodes, new Workload(Target.Group, 256, Groups: groups), options.Seconds("compile", 90));

        // Long enough for the groups of the previous turn to quiesce.
        var measurement = new Measurement(TimeSpan.FromSeconds(2), options.Seconds("seconds", 3));
        Console.WriteLine(Report.Head);
        foreach (var clients in options.Numbers("clients", 64, 1024, 8192))
        {
            List<Row> one = [], many = [];
            for (var run = 0; run < options.Number("runs", 3); run++)
            {
                one.Add(await measurement.Of("one group", nodes, [], new Workload(Target.Group, clients)));
                many.Add(
                    await measurement.Of(
                        string.Create(CultureInfo.InvariantCulture, $"{groups} groups"),
                        nodes,
                        [],
                        new Workload(Target.Group, clients, Groups: groups)));
            }

            var (ofOne, ofMany) = (Row.Median(one), Row.Median(many));
            Console.WriteLine(Report.LineOf(ofOne));
            Console.WriteLine(Report.LineOf(ofMany));
            Findings.AtLeast(
                string.Create(CultureInfo.InvariantCulture, $"writes to {groups} groups, to those to one, {clients:N0} clients"),
                ofMany.PerSecond / ofOne.PerSecond,
                1);
        }
    }
}
