using System.Diagnostics;
using System.Globalization;
using Akka.Actor;
using Akka.Streams;
using Akka.Streams.Dsl;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.Topics.Tests;

[Trait("Category", "Slow")]
public sealed class LargeTopicTests(ITestOutputHelper output)
{
    private const int HeapBytes = 64 << 20;

    [SoakFact("It writes over 1 GiB.")]
    public async Task Topic_of_ten_times_the_heap_limit_is_written_compacted_and_read()
    {
        using var folder = new TemporaryFolder();
        var result = await new ProcessLauncher("dotnet", [typeof(LargeTopicTests).Assembly.Location, folder.Path, "1024"])
        {
            Environment = { ["DOTNET_GCHeapHardLimit"] = $"{HeapBytes:x}" },
        }.Run(TimeSpan.FromMinutes(8));
        output.WriteLine(result.Output);
        Assert.Equal(0, result.ExitCode);
    }

    /// <summary>Writes each key twice, and compacts only then. The arguments are a folder and the size of a value.</summary>
    internal static async Task Main(string[] arguments)
    {
        var (valueBytes, clock) = (int.Parse(arguments[1], CultureInfo.InvariantCulture), Stopwatch.StartNew());
        var (keys, options) = (5 * HeapBytes / valueBytes, new TopicOptions { Compact = true, CompactionLag = TimeSpan.FromDays(1) });
        using var system = ActorSystem.Create("large", $"""
            akka.loglevel = WARNING
            akka.extensions = ["Akka.Smr.Topics.ReplicatedTopicsProvider, Akka.Smr.Topics"]
            akka.persistence.log.folder = "{arguments[0].Replace('\\', '/')}"
            akka.smr.groups.topics.request-timeout = 1 m
            akka.smr.groups.topics.max-command-bytes = 256 KiB
            """);
        var client = ReplicatedTopics.Get(system).Client();
        await client.Create("t", partitions: 4, options);
        for (var version = 0; version < 2; version++)
        {
            var value = new byte[valueBytes];
            new Random(version).NextBytes(value);
            value[0] = (byte)version;
            await Source.From(Enumerable.Range(0, keys)).Select(key => new TopicRecord("t", BitConverter.GetBytes(key), value))
                .RunWith(client.Sink(), system.Materializer());
            await Report("written");
        }

        Assert.True(await Size() >= 10 * GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);
        await client.Alter("t", options: options with { CompactionLag = TimeSpan.Zero });
        foreach (var partition in (await client.Describe("t")).Partitions)
        {
            Protos.PartitionPosition[] end = [new() { Topic = "t", Partition = partition.Partition, Offset = partition.End }];
            while ((await client.Gateway.Records.Fetch(end, 1, 1, TimeSpan.Zero))[0].CompactedTo < partition.End)
            {
                await Task.Delay(2000);
                Console.WriteLine($"compacting: topic {await Size() >> 20} MiB, heap with garbage {GC.GetTotalMemory(false) >> 20} MiB");
            }
        }

        await Report("compacted");
        var read = await client.ReadCurrent("t").RunAggregate(
            (Records: 0, Latest: 0), static (sum, record) => (sum.Records + 1, sum.Latest + record.Value![0]), system.Materializer());
        Assert.Equal((keys, keys), read);
        await Report("read");

        async Task<long> Size() => (await client.Describe("t")).Partitions.Sum(static partition => partition.Bytes);

        async Task Report(string phase) => Console.WriteLine(
            $"{clock.Elapsed.TotalSeconds:0.0} s, {phase}: topic {await Size() >> 20} MiB, heap {GC.GetTotalMemory(true) >> 20} MiB, "
            + $"resident {Environment.WorkingSet >> 20} MiB");
    }
}
