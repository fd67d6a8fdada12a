using System.Diagnostics;
using System.Globalization;
using Akka.Smr.Benchmarks.Load;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks.Repairs;

/// <summary>Compares the write throughput while all members scrub at once with the throughput without a scrub.</summary>
internal sealed class ScrubTurns(Deployment deployment, Workload load, TimeSpan maxTime)
{
    private const double MinRatio = 0.9;
    private static readonly TimeSpan Settling = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(200);

    // A turn with scrubs ends with the first of them. A turn without them lasts as long as the latest such turn.
    private TimeSpan _scrubTime;

    public async Task Run(int runs)
    {
        Console.WriteLine(Report.Head);
        await Turn("warm-up", scrubs: true);
        List<double> ratios = [];
        for (var round = 0; round < runs; round++)
        {
            double? without = round % 2 == 0 ? await Turn("no scrub", scrubs: false) : null;
            ratios.Add(await Turn("scrub", scrubs: true) / (without ?? await Turn("no scrub", scrubs: false)));
        }

        var (what, median) = RepairBenchmark.Summarize("writes during a scrub, to those without one", ratios);
        Findings.AtLeast(what, median, MinRatio);
    }

    private async Task<double> Turn(string name, bool scrubs)
    {
        // Every turn starts with a trimmed log.
        var nodes = await deployment.LeaderFirst();
        await Task.WhenAll(nodes.Select(LargeState.TakeSnapshot));
        await Deployment.StartLoad(nodes, load);
        await Task.Delay(Settling);
        if (scrubs)
            await Task.WhenAll(nodes.Select(static node => node.Ask<bool>(new NodeRequest(Verb.Scrub))));
        await Deployment.Samples(nodes);

        var clock = Stopwatch.StartNew();
        SmrScrubStatus[] latest;
        do
            latest = await NextStatuses();
        while (scrubs ? clock.Elapsed < maxTime && latest.All(static scrub => scrub.IsRunning) : clock.Elapsed < _scrubTime);

        var samples = await Deployment.Samples(nodes);
        if (scrubs)
        {
            _scrubTime = clock.Elapsed;
            var (megabytes, percent) = (latest.Average(static one => one.Bytes) / 1e6, latest.Average(static one => one.Percent));
            name += string.Create(
                CultureInfo.InvariantCulture, $", {megabytes:0} MB each ({percent:0} %) in {_scrubTime.TotalSeconds:0.0} s");
        }

        await Deployment.StopLoad(nodes);
        while (latest.Any(static scrub => scrub.IsRunning))
            latest = await NextStatuses();
        if (latest.SelectMany(static scrub => scrub.Findings.Append(scrub.Failure)).OfType<string>().FirstOrDefault() is { } problem)
            throw new InvalidOperationException($"A scrub of intact storage has failed: {problem}");

        var row = Row.Of(name, load.Clients, load.Bytes, samples);
        Console.WriteLine(Report.LineOf(row));
        return row.PerSecond;
    }

    private async Task<SmrScrubStatus[]> NextStatuses()
    {
        await Task.Delay(Poll);
        return await Task.WhenAll(deployment.Nodes.Select(static async node => (await node.Storage()).Scrub!));
    }
}
