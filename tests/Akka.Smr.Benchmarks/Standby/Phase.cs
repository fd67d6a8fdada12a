using System.Diagnostics;
using Akka.Smr.Benchmarks.Load;
using Akka.Smr.Benchmarks.Nodes;

namespace Akka.Smr.Benchmarks.Standby;

/// <summary>The results of one period of load on one system. Lags are in milliseconds, and CPU times in microseconds.</summary>
/// <param name="What">The name of the system and its condition.</param>
/// <param name="Sample">The results of the primary's clients in the measured time.</param>
/// <param name="Seconds">The measured time.</param>
internal sealed record Phase(string What, LoadSample Sample, double Seconds)
{
    // The load continues for at most this long after the measurement, until the standby has the last marker.
    private static readonly TimeSpan Overrun = TimeSpan.FromSeconds(3);

    public required IReadOnlyList<double> ObservedLags { get; init; }

    public required IReadOnlyList<double> ReportedLags { get; init; }

    /// <summary>The CPU time of each node of the primary.</summary>
    public required IReadOnlyList<double> PrimaryCpu { get; init; }

    public required double StandbyCpu { get; init; }

    /// <summary>The CPU time of the benchmark's own process, which runs the link.</summary>
    public required double LinkCpu { get; init; }

    /// <summary>The CPU time of the system that is not loaded.</summary>
    public required double IdleCpu { get; init; }

    /// <summary>The increase of the primary's <see cref="NodeCounters"/> in the measured time.</summary>
    public required IReadOnlyDictionary<string, long> Counted { get; init; }

    /// <summary>
    /// The acknowledged orders from the start of the load until the standby had all of them. The bytes are counted over this longer time,
    /// so that a standby cannot lower them by lagging.
    /// </summary>
    public required long AllOrders { get; init; }

    /// <summary>The traffic on the link for <see cref="AllOrders"/>.</summary>
    public required LinkCounts Link { get; init; }

    /// <summary>The increase of the primary's <see cref="NodeCounters"/> for <see cref="AllOrders"/>.</summary>
    public required IReadOnlyDictionary<string, long> AllCounted { get; init; }

    /// <summary>Loads one system while the other is idle. The standby has caught up before and afterwards.</summary>
    public static async Task<Phase> Run(string what, Sites sites, Sites idle, Workload load, Measurement measurement)
    {
        await sites.AwaitStandby();
        var (linkBefore, before) = (sites.Link, await sites.Counters());
        await Deployment.StartLoad(sites.Primary, load);
        await Task.Delay(measurement.WarmUp);

        var (atStart, cpuAtStart, start) = (await sites.Counters(), Cpu(), Stopwatch.GetTimestamp());
        var lead = await Sampled();
        var (observed, reported) = (LagProbe.Observe(sites, measurement.Time), LagProbe.Ask(sites, measurement.Time));
        await Task.Delay(measurement.Time);
        var sample = await Sampled();
        var cpu = Cpu().Zip(cpuAtStart, static (to, from) => to - from).ToArray();
        var seconds = Stopwatch.GetElapsedTime(start).TotalSeconds;
        var counted = Increase(atStart, await sites.Counters());

        await ((Task)observed).WaitAsync(Overrun).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Deployment.StopLoad(sites.Primary);
        var (observedLags, reportedLags, tail) = (await observed, await reported, await Sampled());
        await sites.AwaitStandby();
        return new Phase(what, sample, seconds)
        {
            ObservedLags = observedLags,
            ReportedLags = reportedLags,
            StandbyCpu = cpu[0],
            LinkCpu = cpu[1],
            IdleCpu = cpu[2],
            PrimaryCpu = cpu[3..],
            Counted = counted,
            AllOrders = lead.Latencies.Total + sample.Latencies.Total + tail.Latencies.Total,
            Link = sites.Link - linkBefore,
            AllCounted = Increase(before, await sites.Counters()),
        };

        async Task<LoadSample> Sampled() => LoadSample.Sum(await Deployment.Samples(sites.Primary));

        double[] Cpu() =>
        [
            sites.Standby?.Cpu.TotalMicroseconds ?? 0,
            Environment.CpuUsage.TotalTime.TotalMicroseconds,
            idle.Nodes.Sum(static node => node.Cpu.TotalMicroseconds),
            .. sites.Primary.Select(static node => node.Cpu.TotalMicroseconds),
        ];
    }

    private static Dictionary<string, long> Increase(Dictionary<string, long> from, Dictionary<string, long> to) =>
        to.ToDictionary(static counter => counter.Key, counter => counter.Value - from[counter.Key]);
}
