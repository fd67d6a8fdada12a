using System.Diagnostics;
using System.Threading.Channels;
using Akka.Smr.Benchmarks.Nodes;

namespace Akka.Smr.Benchmarks.Standby;

/// <summary>
/// Samples the lag in two ways. The observed lag is the time from the acknowledgement of a marker until a local read at the standby finds
/// it; <see cref="Stopwatch"/> is the same clock in all processes. The reported lag is <see cref="SiteStatus.Lag"/>. A primary without a
/// standby gets the same markers.
/// </summary>
internal static class LagProbe
{
    // No multiple of it is close to the default cut-interval, so that the markers fall on all parts of that interval.
    private static readonly TimeSpan MarkerInterval = TimeSpan.FromMilliseconds(155);
    private static readonly TimeSpan StatusInterval = TimeSpan.FromMilliseconds(310);

    /// <summary>Writes markers for a time. Returns the lag of each in milliseconds, when the standby has the last one.</summary>
    public static async Task<List<double>> Observe(Sites sites, TimeSpan time)
    {
        var written = Channel.CreateUnbounded<(long Number, long At)>();
        var lags = new List<double>();
        await Task.WhenAll(Write(), Read());
        return lags;

        async Task Write()
        {
            try
            {
                await Repeat(MarkerInterval, time, async () => await written.Writer.WriteAsync(await sites.WriteMarker()));
            }
            finally
            {
                written.Writer.Complete();
            }
        }

        async Task Read()
        {
            await foreach (var (number, writtenAt) in written.Reader.ReadAllAsync())
            {
                if (await sites.AwaitMarker(number) is { } seenAt)
                    lags.Add(Stopwatch.GetElapsedTime(writtenAt, seenAt).TotalMilliseconds);
            }
        }
    }

    /// <summary>Asks a node of the primary for a time. Returns the lags in milliseconds, with infinity for an unknown lag.</summary>
    public static async Task<List<double>> Ask(Sites sites, TimeSpan time)
    {
        var lags = new List<double>();
        if (sites.Standby is not null)
        {
            await Repeat(StatusInterval, time, async () => lags.Add(
                await sites.Primary[1].Ask<double>(new NodeRequest(Verb.Lag)) is >= 0 and var lag ? lag : double.PositiveInfinity));
        }

        return lags;
    }

    private static async Task Repeat(TimeSpan interval, TimeSpan time, Func<Task> step)
    {
        var start = Stopwatch.GetTimestamp();
        using var timer = new PeriodicTimer(interval);
        do
            await step();
        while (await timer.WaitForNextTickAsync() && Stopwatch.GetElapsedTime(start) < time);
    }
}
