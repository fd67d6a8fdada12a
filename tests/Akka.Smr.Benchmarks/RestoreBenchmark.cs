using System.Diagnostics;
using Akka.Smr.Benchmarks.Reports;
using Akka.Smr.Cli.Tests.Stores;

namespace Akka.Smr.Benchmarks;

/// <summary>
/// Restores two groups from one archive, in a folder and in an S3 bucket on loopback that delays every request. Each time lasts from the
/// start of the node until both groups have executed a command. Options: --segments (2000), --delay-ms (50), --bytes (4096) of a command.
/// </summary>
internal static class RestoreBenchmark
{
    public static async Task Run(string[] args)
    {
        var options = new Options(args, "segments", "delay-ms", "bytes", "folder");
        var (segments, delay, requests) = (options.Number("segments", 2000), options.Number("delay-ms", 50), 0);
        var directory = Directory.CreateDirectory(Path.Combine(options.Folder, $"smr-restore-{Guid.NewGuid():N}")).FullName;
        try
        {
            DateTimeOffset time;
            await using (var source = new CountingNode())
                time = await source.AppendSegments(directory, segments, options.Number("bytes", 4096));
            await using var bucket = new MemoryBucket();
            await bucket.Start();
            var archive = Path.Combine(directory, CountingNode.Archive);
            foreach (var file in Directory.GetFiles(archive))
                bucket.Objects[$"{CountingNode.Archive}/{Path.GetFileName(file)}"] = await File.ReadAllBytesAsync(file);
            bucket.Delay = _ =>
            {
                Interlocked.Increment(ref requests);
                return Task.Delay(delay);
            };

            var (local, remote) = (await Restore(archive, time, segments), await Restore(bucket.Url(CountingNode.Archive), time, segments));
            Console.WriteLine($"{segments} segments: {local:F1} s from a folder, {remote:F1} s and {requests} requests from the bucket");
            Findings.AtMost($"Restore of {segments} segments with {delay} ms for each request", remote, Math.Max(3 * local, 60), "s");
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    private static async Task<double> Restore(string archive, DateTimeOffset time, int commands)
    {
        var watch = Stopwatch.StartNew();
        await using var node = CountingNode.Restoring(archive, time);
        var counts = await node.Count();
        return Array.TrueForAll(counts, count => count == commands + 1)
            ? watch.Elapsed.TotalSeconds
            : throw new InvalidOperationException($"The restored groups count {string.Join(" and ", counts)} instead of {commands + 1}.");
    }
}
