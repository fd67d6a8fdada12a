using System.Diagnostics;

namespace Akka.Smr.Benchmarks.Aging;

/// <summary>Starts three nodes of each published template with aggregates in turn, and counts the deposits of their first 30 s.</summary>
internal static class WarmUpBenchmark
{
    private const int Step = 5000;

    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(30);

    public static async Task Run(string[] args)
    {
        var options = new Options(args, "published", "baseline", "heap-mib", "folder", "log");
        var folders = options.Text("published") ?? throw new ArgumentException("--published must name the folders of published templates.");
        foreach (var folder in folders.Split(','))
        {
            var load = AgingCase.All.Single(static one => one.Name == "events");
            using var cluster = new AgingCluster(load, options) { Members = 3, Published = Path.GetFullPath(folder) };
            var progress = await Measure(cluster);
            var firstReply = progress[0].At;
            Console.WriteLine(
                $"{folder}: first reply after {firstReply.TotalSeconds:F1} s; deposits a second in the 30 s from the launch: "
                + $"{RateUntil(progress, Duration):N0}, and from the first reply: {RateUntil(progress, firstReply + Duration):N0}");
        }
    }

    /// <summary>Returns the number of acknowledged deposits at several times since the launch.</summary>
    private static async Task<List<(TimeSpan At, int Count)>> Measure(AgingCluster cluster)
    {
        var clock = Stopwatch.StartNew();
        for (var node = 1; node <= cluster.Members; node++)
            cluster.Start(node);
        await cluster.Ask("plain", 0, 1);
        List<(TimeSpan At, int Count)> progress = [(clock.Elapsed, 1)];
        while (progress[^1].At < progress[0].At + Duration)
        {
            var count = progress[^1].Count;
            await cluster.Ask("plain", count, count + Step);
            progress.Add((clock.Elapsed, count + Step));
        }

        return progress;
    }

    /// <summary>Interpolates the count at the end of the duration, and returns it per second.</summary>
    private static double RateUntil(List<(TimeSpan At, int Count)> progress, TimeSpan end)
    {
        var next = progress.FindIndex(point => point.At >= end);
        if (next == 0)
            return 0;
        var (at, count) = progress[next - 1];
        return (count + (Step * ((end - at) / (progress[next].At - at)))) / Duration.TotalSeconds;
    }
}
