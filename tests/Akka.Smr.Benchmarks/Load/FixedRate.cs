using System.Diagnostics;

namespace Akka.Smr.Benchmarks.Load;

/// <summary>
/// The schedule of an open-loop client, which sends whether or not earlier requests are answered. A latency counts from the time at which
/// the request was due, so a pause of the system or of this process shows in every request that it delays.
/// </summary>
/// <remarks>The thread wakes about once per millisecond, which adds up to that much to a latency.</remarks>
internal static class FixedRate
{
    /// <summary>Calls <paramref name="send"/> on a thread of its own, with each request's due timestamp, until it is stopped.</summary>
    public static Task Run(double perSecond, Action<long> send, Func<bool> isStopped) => Task.Factory.StartNew(
        () =>
        {
            var (start, ticksApart) = (Stopwatch.GetTimestamp(), Stopwatch.Frequency / perSecond);
            for (var sent = 0L; !isStopped(); sent++)
            {
                var due = start + (long)(sent * ticksApart);
                while (Stopwatch.GetTimestamp() < due)
                    Thread.Sleep(1);
                send(due);
            }
        },
        CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
}
