using Akka.Smr.Benchmarks.Load;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks;

/// <summary>
/// A region of aggregates and the systems that it is compared with, all running at the same time: Kommander's partitions, and
/// Cluster.Sharding of persistent actors that share a database. The region starts with one shard, like the template's, and a
/// baseline's with its default number. <c>--shards</c> gives both a fixed number.
/// </summary>
internal sealed class AggregateSystems : IDisposable
{
    /// <summary>The number of aggregates that must answer for a system to count as available.</summary>
    public const int Probed = 100;

    // About ten shards for each node, as Akka.NET advises.
    private const int ShardsOfClusterSharding = 32;

    private readonly Options _options;
    private readonly List<Workload> _loads;
    private readonly Processes _shared;
    private readonly List<(string Name, Deployment Nodes)> _all = [];
    private readonly Dictionary<string, string> _leftOut = new(StringComparer.Ordinal);

    private AggregateSystems(Options options, int[] clients)
    {
        (_options, _shared) = (options, new Processes(options.Folder));
        _loads = [.. clients.Select(count => new Workload(Target.Group, count, Slots: Math.Max(1, options.Number("ids", 10_000) / count)))];
    }

    /// <summary>The running systems. The region is the first.</summary>
    public IReadOnlyList<(string Name, Deployment Nodes)> All => _all;

    /// <summary>The reason, by name, why a system is not measured.</summary>
    public IReadOnlyDictionary<string, string> LeftOut => _leftOut;

    /// <param name="options">The options of the verb.</param>
    /// <param name="settings">The region's settings. Cluster.Sharding gets the same transport.</param>
    /// <param name="clients">The numbers of clients to measure.</param>
    public static async Task<AggregateSystems> Start(Options options, string[] settings, int[] clients)
    {
        var systems = new AggregateSystems(options, clients);
        try
        {
            await systems.StartAll(settings);
            return systems;
        }
        catch
        {
            systems.Dispose();
            throw;
        }
    }

    /// <summary>Loads the systems in turn, in an order that rotates, and returns the rows of each round.</summary>
    public async Task<IReadOnlyList<IReadOnlyList<Row>>> Measure()
    {
        var measurement = new Measurement(_options.Seconds("warm-up", 2), _options.Seconds("seconds", 4))
        {
            SnapshotWait = TimeSpan.Zero,
            NeedsWarmCode = true,
        };
        var rounds = new List<List<Row>>();
        Console.WriteLine(Report.Head);
        for (var round = 0; round < _options.Number("runs", 3); round++)
        {
            rounds.Add([]);
            foreach (var load in _loads)
            {
                for (var turn = 0; turn < _all.Count; turn++)
                {
                    var (name, nodes) = _all[(turn + round) % _all.Count];
                    var writers = await WritersOf(nodes);
                    Add(await measurement.Of(name, writers, [.. nodes.Nodes.Except(writers)], For(nodes, load)));
                }

                // Clients write only to shards that their own node leads, as Kommander's clients must.
                if (_options.IsWanted("leaders"))
                {
                    var ledHere = load with { LedHereOf = load.Clients * load.Slots };
                    var region = _all[Math.Max(0, _all.FindIndex(static system => system.Name == RowNames.AggregatesInThreeShards))];
                    Add(await measurement.Of(RowNames.AggregatesAtLeaders, region.Nodes.Nodes, [], ledHere));
                }
            }
        }

        return rounds;

        void Add(Row row)
        {
            rounds[^1].Add(row);
            Console.WriteLine(Report.LineOf(row));
        }
    }

    public void Dispose()
    {
        foreach (var (_, nodes) in _all)
            nodes.Dispose();
        _shared.Dispose();
    }

    private static Workload For(Deployment system, Workload load) =>
        load with { PlacesOrders = system.Nodes[0].Options.Kind == NodeKind.Orders };

    /// <summary>Returns the nodes on which clients can run. A node of Kommander that leads no partition accepts no writes.</summary>
    private static async Task<IReadOnlyList<NodeProcess>> WritersOf(Deployment system)
    {
        if (system.Nodes[0].Options.Kind != NodeKind.Kommander)
            return system.Nodes;
        var leads = await Task.WhenAll(system.Nodes.Select(node => node.Ask<bool>(new NodeRequest(Verb.LeadsAny))));
        return [.. system.Nodes.Where((_, place) => leads[place])];
    }

    private async Task StartAll(string[] settings)
    {
        var areFixed = _options.Text("shards") is not null;
        string[] shards = areFixed
            ? [NodeOptions.WithShards(_options.Number("shards", 0)), NodeConfiguration.FixedShards]
            : [NodeOptions.WithShards(1)];
        await Add(RowNames.Aggregates, NodeKind.Region, [.. shards, .. settings]);
        if (_options.IsWanted("three"))
            await Add(RowNames.AggregatesInThreeShards, NodeKind.Region, [NodeOptions.WithShards(3), .. settings]);
        if (_options.IsWanted("disk"))
            await Add(RowNames.AggregatesOnDisk, NodeKind.Region, [.. shards, .. settings, "akka.smr.region.state = disk"]);
        if (_options.IsWanted("orders"))
            await Add(RowNames.AggregatesWithJson, NodeKind.Orders, [.. shards, .. settings]);
        if (_options.Baseline is { } baseline)
        {
            string[] own = [.. settings.Except([NodeConfiguration.Template]), NodeConfiguration.TemplateOf(baseline)];
            await Add(RowNames.AggregatesOfBaseline, NodeKind.Region, areFixed ? [.. shards, .. own] : own, baseline);
        }

        foreach (var partitions in _options.IsWanted("kommander") ? _options.Numbers("partitions", [.. Goal.Partitions]) : [])
            await AddRival(RowNames.KommanderWith(partitions), NodeKind.Kommander, [NodeOptions.WithShards(partitions)]);

        string[] sharding =
        [
            NodeOptions.WithShards(ShardsOfClusterSharding),
            .. settings.Where(static setting => setting.StartsWith("akka.remote.", StringComparison.Ordinal)),
        ];
        if (_options.IsWanted("sqlite"))
            await AddRival(
                RowNames.ShardingOnSqlite, NodeKind.ClusterSharding, [.. sharding, .. NodeConfiguration.SharedSqlite(_shared.Folder)]);
        if (_options.Text("postgres") is { } connection)
            await AddRival(
                RowNames.ShardingOnPostgres, NodeKind.ClusterSharding, [.. sharding, .. NodeConfiguration.SharedPostgres(connection)]);
        else
            _leftOut[RowNames.ShardingOnPostgres] = "pass --postgres with a connection string";
    }

    /// <summary>Starts a competing system. If that fails, the others are still measured.</summary>
    private async Task AddRival(string name, NodeKind kind, string[] settings)
    {
        try
        {
            await Add(name, kind, settings);
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            _leftOut[name] = failure.Message;
            Console.WriteLine($"{name} is left out: {failure.Message}");
        }
    }

    private async Task Add(string name, NodeKind kind, string[] settings, string? build = null)
    {
        var nodes = await Deployment.Start(build, kind, _options.Folder, 3, settings);
        try
        {
            // Every aggregate and persistent actor is active before it is measured, however short the warm-up is.
            var loads = _loads.ConvertAll(load => For(nodes, load));
            if (kind != NodeKind.Orders)
                await nodes.Reach(Probed);
            if (kind != NodeKind.Kommander)
                await nodes.Nodes[0].Ask<bool>(new NodeRequest(Verb.Activate, loads.MaxBy(static load => load.Clients * load.Slots)));
            var writers = await WritersOf(nodes);
            await WarmUp.Of(writers, loads, _options.Seconds("compile", 90), [.. nodes.Nodes.Except(writers)]);
            _all.Add((name, nodes));
        }
        catch
        {
            nodes.Dispose();
            throw;
        }
    }
}
