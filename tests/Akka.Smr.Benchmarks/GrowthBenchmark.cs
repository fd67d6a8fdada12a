using System.Diagnostics;
using System.Globalization;
using Akka.Smr.Benchmarks.Load;
using Akka.Smr.Benchmarks.Nodes;

namespace Akka.Smr.Benchmarks;

/// <summary>
/// Splits one shard on three nodes and merges it again while clients write to all its aggregates. Measures the duration and the command
/// latency during each operation.
/// </summary>
internal static class GrowthBenchmark
{
    public static async Task Run(string[] words)
    {
        var options = new Options(words, "ids", "bytes", "clients", "compile", "runs", "folder");
        Console.WriteLine(
            $"{"",-8}{"bytes",8}{"seconds",9}{"per second",12}{"p50 ms",9}{"p99 ms",9}{"p99.9 ms",10}{"max ms",9}{"failed",8}");
        foreach (var bytes in options.Numbers("bytes", 128, 2048))
        {
            using var region = await Deployment.Start(
                NodeKind.Region,
                options.Folder,
                3,
                [NodeOptions.WithShards(1), NodeConfiguration.FixedShards, .. NodeConfiguration.Journal("log")]);
            var (clients, ids) = (options.Number("clients", 16), options.Number("ids", 10_000));
            await Deployment.StartLoad(region.Nodes, new Workload(Target.Group, clients, Slots: ids / clients, Bytes: bytes));
            for (var written = 0L; written < 2 * ids; written += (await Sample()).Latencies.Total)
                await Task.Delay(options.Seconds("compile", 20));

            // The first split bootstraps the second shard and lets JIT compilation finish.
            await Reshape();
            await Reshape();
            for (var run = 0; run < options.Number("runs", 3); run++)
            {
                await Measure("whole", () => Task.Delay(TimeSpan.FromSeconds(3)));
                await Measure("split", Reshape);
                await Measure("merge", Reshape);
            }

            Task Reshape() => region.Nodes[0].Ask<bool>(new NodeRequest(Verb.Reshape));

            async Task<LoadSample> Sample() => LoadSample.Sum(await Deployment.Samples(region.Nodes));

            async Task Measure(string what, Func<Task> happens)
            {
                await Sample();
                var at = Stopwatch.GetTimestamp();
                await happens();
                var (time, seen) = (Stopwatch.GetElapsedTime(at), await Sample());
                Console.WriteLine(string.Create(
                    CultureInfo.InvariantCulture,
                    $"{what,-8}{bytes,8}{time.TotalSeconds,9:N1}{seen.PerSecond,12:N0}{Ms(0.5),9:N1}{Ms(0.99),9:N1}{Ms(0.999),10:N1}{Ms(1),9:N1}{seen.Failures,8}"));

                double Ms(double part) => seen.Latencies.Quantile(part) / 1000;
            }
        }
    }
}
