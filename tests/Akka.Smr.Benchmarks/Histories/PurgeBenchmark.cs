using System.Diagnostics;
using Akka.Smr.Benchmarks.Reports;

using static System.FormattableString;

namespace Akka.Smr.Benchmarks.Histories;

/// <summary>Measures purges of one aggregate and of 1,000 while a region grows, and the rate of commands meanwhile.</summary>
internal sealed class PurgeBenchmark(FilledRegion region)
{
    private const int Callers = 64;
    private const int Many = 1000;

    private static readonly TimeSpan BaselineTime = TimeSpan.FromSeconds(3);

    private long _commands;

    public static async Task Run(string[] words)
    {
        var options = new Options(words, "events", "keep", "settings", "folder");
        var folder = Path.Combine(options.Folder, options.Text("keep") ?? $"akka_smr_bench_{Guid.NewGuid():N}");
        try
        {
            await using var region = await FilledRegion.Start(folder, options.Settings("settings"));
            await new PurgeBenchmark(region).Measure([.. options.Numbers("events", 1_000_000, 10_000_000)]);
        }
        finally
        {
            if (options.Text("keep") is null)
                Directory.Delete(folder, recursive: true);
        }
    }

    private async Task Measure(List<int> sizes)
    {
        List<double> perEvent = [];
        foreach (var size in sizes)
        {
            var from = await region.CountEvents();
            await region.Fill(from, size);

            // The spread aggregates have an event in nearly every chunk.
            var ids = Enumerable.Range(0, FilledRegion.SpreadAggregates).Select(number => FilledRegion.SpreadId(size, number)).ToList();
            await foreach (var id in region.Client.Ids())
            {
                if (id.StartsWith("other", StringComparison.Ordinal) && ids.Count < Many + 2)
                    ids.Add(id);
            }

            await Purge(ids[..1]);
            perEvent.Add((await Purge(ids[2..])).TotalSeconds / size);
            await PurgeUnderLoad(ids[1]);
        }

        if (perEvent.Count > 1)
            Findings.AtMost("A purge's time per event in the largest region, to the smallest", perEvent[^1] / perEvent[0], 1.5);
    }

    private async Task<TimeSpan> Purge(List<string> ids)
    {
        await Task.WhenAll(ids.Select(id => region.Client.Erase(id)));
        var events = await region.CountEvents();
        var clock = Stopwatch.StartNew();
        if (await region.Client.Purge() is { IsComplete: false } report)
            throw new InvalidOperationException(string.Join(' ', report.Remaining));
        Console.WriteLine(Invariant($"{events:n0} events: a purge of {ids.Count:n0} takes {clock.Elapsed.TotalSeconds:0.00} s."));
        return clock.Elapsed;
    }

    private async Task PurgeUnderLoad(string id)
    {
        using var stop = new CancellationTokenSource();
        var callers = Enumerable.Range(0, Callers).Select(number => Call(Invariant($"caller-{number}"), stop.Token)).ToList();
        await Task.Delay(BaselineTime);
        var before = await RateDuring(Task.Delay(BaselineTime));
        var during = await RateDuring(Purge([id]));
        var after = await RateDuring(Task.Delay(BaselineTime));
        await stop.CancelAsync();
        await Task.WhenAll(callers);
        Console.WriteLine(Invariant($"Commands per second: {before:n0} before that purge, {during:n0} during it, and {after:n0} after."));
        Findings.AtLeast("Commands during a purge, to those before and after", 2 * during / (before + after), 0.7);
    }

    private async Task<double> RateDuring(Task work)
    {
        var first = Interlocked.Read(ref _commands);
        var clock = Stopwatch.StartNew();
        await work;
        return (Interlocked.Read(ref _commands) - first) / clock.Elapsed.TotalSeconds;
    }

    private async Task Call(string id, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            (await region.Client.Execute<long>(id, new Save(1), cancellationToken: CancellationToken.None)).ValueOrThrow();
            Interlocked.Increment(ref _commands);
        }
    }
}
