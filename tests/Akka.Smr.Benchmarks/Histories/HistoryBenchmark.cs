using System.Diagnostics;
using System.Globalization;
using Akka.Smr.Aggregates;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Projections;
using Akka.Smr.Benchmarks.Reports;
using Npgsql;

using static System.FormattableString;

namespace Akka.Smr.Benchmarks.Histories;

/// <summary>Measures the read of one aggregate's events beside Marten's, and a rebuild of all states, while a region grows.</summary>
internal sealed class HistoryBenchmark(Options options, FilledRegion region, string? postgres)
{
    private const string MartenProject = "Akka.Smr.Benchmarks.Marten";

    private static readonly TimeSpan MartenTimeout = TimeSpan.FromMinutes(20);
    private static readonly TimeSpan WarmUpTime = TimeSpan.FromSeconds(3);

    public static async Task Run(string[] words)
    {
        var options = new Options(words, "events", "from", "rows", "postgres", "keep", "settings", "folder");
        var name = options.Text("keep") ?? $"akka_smr_bench_{Guid.NewGuid():N}";
        var folder = Path.Combine(options.Folder, name);
        var connection = options.Text("postgres") is { } server
            ? new NpgsqlConnectionStringBuilder(server) { SearchPath = name, CommandTimeout = 0 }.ConnectionString
            : null;
        try
        {
            await using var region = await FilledRegion.Start(folder, options.Settings("settings"));
            await new HistoryBenchmark(options, region, connection).Measure();
        }
        finally
        {
            if (options.Text("keep") is null)
                await Remove(folder, connection, name);
        }
    }

    private static async Task Remove(string folder, string? connection, string schema)
    {
        Directory.Delete(folder, recursive: true);
        if (connection is null)
            return;
        await using var database = NpgsqlDataSource.Create(connection);
        await ProjectionBenchmark.Execute(database, $"drop schema if exists {schema} cascade");
    }

    private async Task Measure()
    {
        var (from, reads, rebuilds) = ((long)options.Number("from", 0), new List<double>(), new List<double>());
        foreach (var size in options.Numbers("events", 1_000_000, 10_000_000))
        {
            await region.Fill(from, size);
            if (options.IsWanted("events"))
                reads.Add(await ReadEvents(from, size));
            if (options.IsWanted("rebuild"))
                rebuilds.Add(await Rebuild());
            from = size;
        }

        if (reads.Count > 1)
            Findings.AtMost("An aggregate's events in the largest region, to the smallest", reads[^1] / reads[0], 2);
        if (rebuilds.Count > 1)
            Findings.AtMost("A rebuild's time per event in the largest region, to the smallest", rebuilds[^1] / rebuilds[0], 2);
    }

    /// <summary>Returns the median in milliseconds. Half of the aggregates warm the code up, so each measured one is read first.</summary>
    private async Task<double> ReadEvents(long from, long size)
    {
        var ids = Enumerable.Range(0, FilledRegion.SpreadAggregates).Select(number => FilledRegion.SpreadId(size, number)).ToList();
        var (others, measured) = (ids[..(ids.Count / 2)], ids[(ids.Count / 2)..]);
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < WarmUpTime;)
            await Median(others, Read);
        var first = await Median(measured, Read);
        var again = await Median(measured, Read);
        await Median(others, Query);
        var past = await Median(measured, Query);
        Console.WriteLine(
            Invariant($"{size:n0} events: Events takes {first:0.00} ms, and {again:0.00} ms again. QueryAt takes {past:0.00} ms."));
        if (postgres is not null)
            Findings.AtLeast(Invariant($"Events among {size:n0}, to Marten's FetchStreamAsync"), await Marten(from, size) / first, 2);
        return first;

        async Task<long> Read(string id)
        {
            var deposits = 0;
            await foreach (var happened in region.Client.Events(id))
                deposits += happened.Event is Deposited ? 1 : 0;
            return deposits;
        }

        async Task<long> Query(string id) =>
            (await region.Client.QueryAt<long>(id, new GetBalance(), FilledRegion.EventsPerAggregate)).Value;
    }

    private static async Task<double> Median(List<string> ids, Func<string, Task<long>> count)
    {
        var times = new List<double>();
        foreach (var id in ids)
        {
            var start = Stopwatch.GetTimestamp();
            if (await count(id) is not FilledRegion.EventsPerAggregate and var events)
                throw new InvalidOperationException($"{id} has {events} events.");
            times.Add(Stopwatch.GetElapsedTime(start).TotalMilliseconds);
        }

        return times.Order().ElementAt(times.Count / 2);
    }

    private async Task<double> Marten(long from, long size)
    {
        using var processes = new Processes(options.Folder);
        string[] arguments = [OtherPrograms.Find(MartenProject), "fetch", postgres!, Invariant($"{from}"), Invariant($"{size}")];
        var line = await processes.Start(new ProcessLauncher("dotnet", arguments)).WaitForLine(" ms", MartenTimeout);
        Console.WriteLine($"Marten: {line}");
        return double.Parse(line.Split(' ')[0], CultureInfo.InvariantCulture);
    }

    /// <summary>Returns the microseconds for each event.</summary>
    private async Task<double> Rebuild()
    {
        var (events, aggregates) = (await region.CountEvents(), 0);
        var (processorTime, clock) = (Environment.CpuUsage.TotalTime, Stopwatch.StartNew());
        await foreach (var result in region.Client.Rebuild(version: 1))
            aggregates += result.Outcome == RebuildOutcome.Unchanged ? 1 : throw new InvalidOperationException($"{result}");
        var (time, cost) = (clock.Elapsed, (Environment.CpuUsage.TotalTime - processorTime) / events);
        Console.WriteLine(
            Invariant($"{events:n0} events: a rebuild of {aggregates:n0} aggregates takes {time.TotalSeconds:0.0} s. ")
            + Invariant($"That is {time.TotalMicroseconds / events:0.0} µs per event, with {cost.TotalMicroseconds:0.0} µs of CPU time."));
        return time.TotalMicroseconds / events;
    }
}
