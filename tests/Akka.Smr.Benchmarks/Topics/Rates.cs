using System.Diagnostics;

namespace Akka.Smr.Benchmarks.Topics;

/// <summary>The load that all systems of the topics benchmark get: closed-loop clients that wait for each batch.</summary>
internal static class Rates
{
    public const int RecordBytes = 128, BatchRecords = 100;

    /// <summary>Different random values, so that compression between nodes gains nothing.</summary>
    private static readonly byte[][] Values = [.. Enumerable.Range(0, 1 << 14).Select(static i => Load.Workload.BytesOf(i, RecordBytes))];

    private static uint _next;

    public static byte[] NextValue() => Values[Interlocked.Increment(ref _next) % Values.Length];

    /// <summary>Returns the records per second of clients that send each record of a batch with its own call.</summary>
    public static Task<double> OfRecords(int clients, int batch, TimeSpan time, Func<int, byte[], Task> send) =>
        OfBatches(clients, batch, time, client => Task.WhenAll(Enumerable.Range(0, batch).Select(_ => send(client, NextValue()))));

    public static async Task<double> OfBatches(int clients, int batch, TimeSpan time, Func<int, Task> send)
    {
        var (clock, records) = (Stopwatch.StartNew(), 0L);
        await Task.WhenAll(Enumerable.Range(0, clients).Select(client => Task.Run(async () =>
        {
            for (; clock.Elapsed < time; Interlocked.Add(ref records, batch))
                await send(client);
        })));
        return records / clock.Elapsed.TotalSeconds;
    }
}
