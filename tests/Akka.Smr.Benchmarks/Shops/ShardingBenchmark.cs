using Akka.Smr.Benchmarks.Load;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;
using static System.FormattableString;

namespace Akka.Smr.Benchmarks.Shops;

/// <summary>
/// Compares aggregates on slots with Cluster.Sharding and Akka.Persistence.Sql on the same PostgreSQL, and with an earlier build. All sides
/// run at the same time, and are loaded in turn.
/// </summary>
internal sealed class ShardingBenchmark(Options options)
{
    private const string Guide = "guide", Peer = "sharding", Baseline = "baseline";

    // The application of the guide of version 1.4.0, which has DotNetty, on this build and on the baseline.
    private const string DotNetty = "dotnetty", BaselineGuide = "baseline-guide";

    private readonly List<Shop> _shops = [];

    private int[] Clients => options.Numbers("clients", 1, 64, 1024);

    public static async Task Run(string[] words)
    {
        var options = new Options(
            words, "postgres", "baseline", "sides", "rows", "clients", "delays", "with", "compile", "warm-up", "seconds", "runs", "folder");
        NodeProcess.UseCollectorOfTemplate();
        await new ShardingBenchmark(options).Run();
    }

    private static Workload Commands(int clients) => new(Target.Group, clients, Slots: Math.Max(1, ShopNode.Customers / clients));

    private static Workload Reads(int clients) => Commands(clients) with { ReadPercent = 100 };

    private static bool IsOnDotNetty(Shop shop) => shop.Name is DotNetty or BaselineGuide;

    private async Task Run()
    {
        var server = options.Text("postgres") ?? throw new ArgumentException("Pass --postgres with a connection string.");
        string[] known = options.Baseline is null ? [Guide, Peer, DotNetty] : [Guide, Peer, DotNetty, Baseline, BaselineGuide];
        try
        {
            foreach (var side in options.Choices("sides", known))
                _shops.Add(new Shop(side, await Start(side)));

            // Each further delay measures only commands, and reuses the processes.
            foreach (var (index, delay) in options.Numbers("delays", 0).Index())
            {
                if (index > 0)
                    await CloseAll();
                foreach (var shop in _shops)
                    await Prepare(shop, server, delay, isFirst: index == 0);
                Console.WriteLine(Invariant($"With {delay} ms added to each round trip to the database:"));
                await Measure(isFirst: index == 0);
            }
        }
        finally
        {
            foreach (var shop in _shops)
                shop.Dispose();
        }
    }

    private Task<Deployment> Start(string side)
    {
        var sockets = NodeConfiguration.Transport("sockets");
        var (build, settings) = side switch
        {
            Guide => (null, [.. sockets, .. options.Settings("with")]),
            Peer => (null, sockets),
            DotNetty => (null, options.Settings("with")),
            Baseline => (options.Baseline, [.. sockets, NodeConfiguration.TemplateOf(options.Baseline)]),
            _ => (options.Baseline, Array.Empty<string>()),
        };
        return Deployment.Start(build, side == Peer ? NodeKind.ShardedShop : NodeKind.GuideShop, options.Folder, 3, settings);
    }

    private async Task CloseAll()
    {
        foreach (var shop in _shops.FindAll(IsOnDotNetty))
        {
            _shops.Remove(shop);
            shop.Dispose();
        }

        await Task.WhenAll(_shops.Select(static shop => shop.Close()));
    }

    private bool WantsReads(Shop shop, bool isFirst) => isFirst && !IsOnDotNetty(shop) && options.IsWanted("reads");

    /// <summary>Sides are prepared one at a time, because so many cold processes would starve each other into timeouts.</summary>
    private async Task Prepare(Shop shop, string server, int delay, bool isFirst)
    {
        await shop.Open(server, TimeSpan.FromMilliseconds(delay));
        Workload[] loads = [.. Clients.Select(Commands), .. WantsReads(shop, isFirst) ? Clients.Select(Reads) : []];
        await WarmUp.Of(shop.Nodes, loads, options.Seconds("compile", 60) / (isFirst ? 1 : 10), []);
    }

    private async Task Measure(bool isFirst)
    {
        Console.WriteLine(Report.Head);
        var peersHighest = 0.0;
        foreach (var count in options.IsWanted("commands") ? Clients : [])
        {
            var rows = await Compare("commands", _shops, Commands(count));
            peersHighest = Math.Max(peersHighest, rows.TryGetValue(Peer, out var peer) ? Row.Median(peer).PerSecond : 0);
        }

        var readers = _shops.FindAll(shop => WantsReads(shop, isFirst));
        foreach (var count in readers.Count > 0 ? Clients : [])
            await Compare("reads", readers, Reads(count));
        if (options.IsWanted("latency") && peersHighest > 0)
        {
            var atHalf = Commands(3) with { PerSecond = peersHighest / 2 / 3 };
            await Compare("at half", _shops.FindAll(static shop => !IsOnDotNetty(shop)), atHalf);
        }
    }

    /// <summary>Prints each side's medians, and the ratios within the rounds. Returns each side's turns.</summary>
    private async Task<Dictionary<string, List<Row>>> Compare(string what, List<Shop> shops, Workload load)
    {
        var turns = shops.ToDictionary(static shop => shop.Name, static _ => new List<Row[]>());
        for (var turn = 0; turn < shops.Count * options.Number("runs", 5); turn++)
        {
            var shop = shops[(turn + (turn / shops.Count)) % shops.Count];
            turns[shop.Name].Add(await Turn($"{what}, {shop.Name}", shop, load));
        }

        var rows = turns.ToDictionary(static side => side.Key, static side => side.Value.ConvertAll(ThroughAllNodes));
        Print(rows);
        if (load.Clients == 1)
            Print(turns.ToDictionary(static side => side.Key, static side => side.Value.ConvertAll(AtBestNode)));
        return rows;

        // A load balancer gives each node the same number of requests, so the rate is the harmonic mean.
        static Row ThroughAllNodes(Row[] parts) =>
            Row.Median(parts) with { PerSecond = parts.Length / parts.Sum(static part => 1 / part.PerSecond) };

        static Row AtBestNode(Row[] parts) => parts.MaxBy(static part => part.PerSecond)! with { What = $"{parts[0].What}, best node" };
    }

    /// <summary>Measures one turn. A lone caller spends a part of it on each node, because a leader's callers are faster.</summary>
    private async Task<Row[]> Turn(string what, Shop shop, Workload load)
    {
        var parts = load.Clients == 1 ? shop.Nodes.Count : 1;
        var measurement = new Measurement(options.Seconds("warm-up", 0.5) / parts, options.Seconds("seconds", 2) / parts);
        var rows = new Row[parts];
        for (var part = 0; part < parts; part++)
            rows[part] = await measurement.Of(what, [.. shop.Nodes.Skip(part), .. shop.Nodes.Take(part)], [], load) with { Bytes = 0 };
        return rows;
    }

    private static void Print(Dictionary<string, List<Row>> rows)
    {
        foreach (var side in rows.Values)
            Console.WriteLine(Report.LineOf(Row.Median(side)));
        foreach (var (own, other) in new[] { (Guide, Peer), (Guide, Baseline), (Guide, BaselineGuide), (DotNetty, BaselineGuide) })
        {
            if (!rows.TryGetValue(own, out var ours) || !rows.TryGetValue(other, out var theirs))
                continue;
            var isLatency = ours[0].Offered is not null;
            var ratios = ours.Zip(theirs, (one, two) => isLatency ? one.P99 / two.P99 : one.PerSecond / two.PerSecond).Order().ToList();
            var median = (ratios[(ratios.Count - 1) / 2] + ratios[ratios.Count / 2]) / 2;
            Console.WriteLine(
                Invariant($"  {(isLatency ? "p99" : "rate")} of {own} / {other}: {median:0.00} ({ratios[0]:0.00} to {ratios[^1]:0.00})"));
        }
    }
}
