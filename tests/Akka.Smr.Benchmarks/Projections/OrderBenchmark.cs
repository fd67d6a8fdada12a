using System.Collections.Concurrent;
using System.Data.Common;
using System.Diagnostics;
using Akka.Actor;
using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.Events;
using Akka.Smr.Benchmarks.Load;
using Akka.Smr.Benchmarks.Machine;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;
using Akka.Smr.Calls;
using Akka.Smr.Projections;
using Npgsql;

using static System.FormattableString;

namespace Akka.Smr.Benchmarks.Projections;

/// <summary>
/// Measures what the order of events costs a projection in a proxy's process: its catch-up relative to that of an unordered one, and the
/// time from an acknowledgement to the row while only one shard is busy.
/// </summary>
internal sealed class OrderBenchmark(Options options, Deployment region, Smr proxy, NpgsqlDataSource database)
{
    private const int Clients = 256;
    private const string BusyId = "busy";

    private int _version;

    public static async Task Run(string[] words)
    {
        var options = new Options(words, "postgres", "events", "shards", "runs", "seconds", "folder");
        var server = options.Text("postgres") ?? throw new ArgumentException("Pass --postgres with a connection string.");
        NodeProcess.UseCollectorOfTemplate();
        foreach (var shards in options.Numbers("shards", 1, 30))
        {
            var schema = $"akka_smr_bench_{Guid.NewGuid():N}";
            var connection = new NpgsqlConnectionStringBuilder(server) { SearchPath = schema }.ConnectionString;
            await using var database = NpgsqlDataSource.Create(connection);
            await ProjectionBenchmark.Execute(database, $"create schema {schema}");
            try
            {
                await Measure(options, shards, database);
            }
            finally
            {
                await ProjectionBenchmark.Execute(database, $"drop schema {schema} cascade");
            }
        }
    }

    private static async Task Measure(Options options, int shards, NpgsqlDataSource database)
    {
        string[] settings =
        [
            NodeOptions.WithShards(shards), NodeConfiguration.FixedShards, .. NodeConfiguration.Journal("log"),
            .. NodeConfiguration.Transport("sockets"), NodeConfiguration.Template,
        ];
        using var region = await Deployment.Start(NodeKind.Wallets, options.Folder, 3, settings);
        await region.Reach(AggregateSystems.Probed);
        var own = region.Nodes[0].Options with { Name = "projection", Port = FreePorts.Take(1)[0] };
        using var system = ActorSystem.Create(NodeOptions.SystemName, NodeConfiguration.Of(own));
        Smr.Get(system).StartAggregatesProxy(NodeConfiguration.Region);
        var benchmark = new OrderBenchmark(options, region, Smr.Get(system), database);
        await benchmark.CompareCatchUps(shards, await benchmark.Fill(options.Number("events", 300_000)));
        if (shards > 1)
            await benchmark.MeasureDelay(shards);
        await system.Terminate();
    }

    private async Task<long> Fill(long events)
    {
        await Deployment.StartLoad(region.Nodes, new Workload(Target.Group, Clients, Slots: 10_000 / Clients, Bytes: 16));
        while (await CountEvents() < events)
            await Task.Delay(TimeSpan.FromMilliseconds(200));
        await Deployment.StopLoad(region.Nodes);
        return await CountEvents();
    }

    private async Task<long> CountEvents()
    {
        var feeds = await new ExportSource(proxy, NodeConfiguration.Region, IsRegion: true).Feeds(default);
        return (await Task.WhenAll(feeds.Values.Select(static feed => feed.FeedRange(count: 0, default)))).Sum(static range => range.Last);
    }

    /// <summary>The first round only compiles the code.</summary>
    private async Task CompareCatchUps(int shards, long events)
    {
        var ratios = new List<double>();
        for (var run = 0; run <= options.Number("runs", 5); run++)
        {
            var rates = new Dictionary<bool, double>();
            foreach (var isOrdered in new[] { run % 2 == 0, run % 2 != 0 })
            {
                var clock = Stopwatch.StartNew();
                await Project(new Balances(++_version, isOrdered), static () => Task.CompletedTask);
                rates[isOrdered] = events / clock.Elapsed.TotalSeconds;
            }

            Console.WriteLine(Invariant($"{shards} shards: {rates[true]:n0} events/s in order, and {rates[false]:n0} without."));
            if (run > 0)
                ratios.Add(rates[true] / rates[false]);
        }

        Findings.AtLeast(
            Invariant($"An ordered catch-up of {shards} shards, to an unordered one"), ratios.Order().ElementAt(ratios.Count / 2), 0.9);
    }

    /// <summary>One caller writes to one aggregate. A delay ends after the batch's statement, and so omits the commit.</summary>
    private async Task MeasureDelay(int shards)
    {
        var (timed, acknowledged) = (new TimedBalances(new Balances(_version)), new List<long>());
        await Project(timed, async () =>
        {
            await proxy.Projection(timed.Name).WaitUntilCurrent();
            for (var clock = Stopwatch.StartNew(); clock.Elapsed < options.Seconds("seconds", 20);)
            {
                var result = await proxy.Aggregates(NodeConfiguration.Region).Execute(BusyId, new Write(0, []));
                acknowledged.Add(result.IsDone ? Stopwatch.GetTimestamp() : throw new InvalidOperationException($"{result}"));
            }
        });

        // The first quarter compiles the code.
        List<double> delays =
        [
            .. acknowledged.Select((at, number) => Stopwatch.GetElapsedTime(at, timed.WrittenAt[number + 1]).TotalMilliseconds)
                .Skip(acknowledged.Count / 4).Order(),
        ];
        var (median, p99) = (delays[delays.Count / 2], delays[delays.Count * 99 / 100]);
        Console.WriteLine(Invariant($"{delays.Count:n0} events took {median:0} ms in the median, and {delays[^1]:0} ms at most."));
        Findings.AtMost(Invariant($"p99 from an acknowledgement to the row, with one busy shard of {shards}"), p99, 250, "ms");
    }

    private async Task Project(SqlProjection projection, Func<Task> meanwhile)
    {
        using var stop = new CancellationTokenSource();
        var run = proxy.RunProjection(NodeConfiguration.Region, projection, database, stop.Token);
        await meanwhile();
        await proxy.Projection(projection.Name).WaitUntilCurrent();
        await stop.CancelAsync();
        await run.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private sealed class TimedBalances(Balances balances) : SqlProjection(balances.Name, balances.Version)
    {
        /// <summary>The timestamp at which each event of the busy aggregate was written, by its number.</summary>
        public ConcurrentDictionary<long, long> WrittenAt { get; } = [];

        public override Task Reset(DbTransaction transaction, CancellationToken cancellationToken) =>
            balances.Reset(transaction, cancellationToken);

        public override async Task Apply(
            IReadOnlyList<AggregateEvent> events, DbTransaction transaction, CancellationToken cancellationToken)
        {
            await balances.Apply(events, transaction, cancellationToken);
            foreach (var written in events.Where(static one => one.AggregateId == BusyId))
                WrittenAt[written.Sequence] = Stopwatch.GetTimestamp();
        }
    }
}
