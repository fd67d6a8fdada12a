using System.Globalization;
using Akka.Smr.Benchmarks.Load;
using Akka.Smr.Benchmarks.Nodes;

namespace Akka.Smr.Benchmarks.Repairs;

/// <summary>Runs <see cref="ScrubTurns"/> and <see cref="RefillTurns"/> on one warm group with the embedded journal.</summary>
internal static class RepairBenchmark
{
    public static async Task Run(string[] words)
    {
        var options = new Options(words, "rows", "clients", "megabytes", "compile", "seconds", "runs", "with", "folder");

        // Without a cluster to leave, a member stops at once.
        string[] settings =
        [
            .. NodeConfiguration.Journal("log"), .. NodeConfiguration.Transport("sockets"), "akka.actor.provider = remote",
            "scrub-interval = 0 s", .. options.Settings("with"),
        ];
        using var deployment = await Deployment.Start(options.Folder, 3, settings);
        var (clients, runs) = (options.Number("clients", 64), options.Number("runs", 5));
        var load = new Workload(Target.Group, clients, Slots: FilledGroup.Values / clients);
        await WarmUp.Of(deployment.Nodes, load, options.Seconds("compile", 60));
        if (options.IsWanted("scrub"))
            await new ScrubTurns(deployment, load, options.Seconds("seconds", 10)).Run(runs);
        if (options.IsWanted("repair"))
            await new RefillTurns(deployment).Run(options.Number("megabytes", 100), runs);
    }

    /// <summary>Returns the median of the rounds' ratios, and a name with their range.</summary>
    public static (string What, double Median) Summarize(string what, List<double> ratios) => (
        string.Create(CultureInfo.InvariantCulture, $"{what} (rounds from {ratios.Min():0.00} to {ratios.Max():0.00})"),
        ratios.Order().ElementAt(ratios.Count / 2));

    public static Task<SmrStorageStatus> Storage(this NodeProcess node) => node.Ask<SmrStorageStatus>(new NodeRequest(Verb.Storage));
}
