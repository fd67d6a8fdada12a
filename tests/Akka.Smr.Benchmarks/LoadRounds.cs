using Akka.Smr.Benchmarks.Comparisons;
using Akka.Smr.Benchmarks.Load;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks;

/// <summary>
/// Measures the group, one unreplicated actor and the competing systems in turns of a few seconds. All run at the same time on one machine
/// and one disk. Background load affects them equally, and their order rotates from round to round.
/// </summary>
internal sealed class LoadRounds
{
    private const int Nodes = 3;
    private const int Bytes = 128;

    private static readonly string[] OfGroup = ["baselines", "writes", "reads"];

    private readonly Options _options;
    private readonly int[] _clients;
    private readonly string[] _settings;
    private readonly Measurement _measurement;
    private readonly TimeSpan _compile;
    private readonly List<List<Row>> _rounds = [];

    /// <param name="options">The options of the verb.</param>
    /// <param name="settings">The settings that select the nodes' journal and transport.</param>
    public LoadRounds(Options options, string[] settings)
    {
        _options = options;
        _clients = options.Numbers("clients", 1, 64, 256, 1024);
        _settings = settings;
        _measurement = new Measurement(options.Seconds("warm-up", 1), options.Seconds("seconds", 2)) { NeedsWarmCode = true };
        _compile = options.Seconds("compile", 90);
    }

    /// <summary>The rows of each round.</summary>
    public IReadOnlyList<IReadOnlyList<Row>> Rows => _rounds;

    /// <summary>The reason, by name, why a requested competing system was not measured.</summary>
    public IReadOnlyDictionary<string, string> LeftOut { get; private set; } = new Dictionary<string, string>();

    /// <summary>The rows of each round with open-loop clients.</summary>
    public IReadOnlyList<IReadOnlyList<Row>> Latencies { get; private set; } = [];

    /// <summary>Further groups whose writes are measured, each with the name of its rows, its settings and its build.</summary>
    public IReadOnlyList<(string What, string[] Settings, string? Build)> OtherGroups { get; init; } = [];

    private bool WantsBaselines => _options.IsWanted("baselines");

    public async Task Run(IReadOnlyList<string> rivals)
    {
        var (deployments, others) = (new List<Deployment>(), new List<FilledGroup>());
        try
        {
            foreach (var (what, settings, build) in OtherGroups)
            {
                deployments.Add(await Deployment.Start(build, NodeKind.Group, _options.Folder, Nodes, settings));
                others.Add(await new FilledGroup(what, deployments[^1], Bytes).Prepare(_compile));
            }

            await Run(rivals, others);
        }
        finally
        {
            deployments.ForEach(static deployment => deployment.Dispose());
        }
    }

    private async Task Run(IReadOnlyList<string> rivals, List<FilledGroup> others)
    {
        using var group = OfGroup.Any(_options.IsWanted) ? await Deployment.Start(_options.Folder, Nodes, _settings) : null;
        using var plain = WantsBaselines ? await Deployment.Start(NodeKind.Plain, _options.Folder, 1) : null;
        var filled = group is null ? null : await new FilledGroup(RowNames.Writes, group, Bytes).Prepare(_compile);
        List<FilledGroup> writers = _options.IsWanted("writes") ? [filled!, .. others] : others;
        if (plain is not null)
            await WarmUp.Of(plain.Nodes, LoneActorLoad(64), _compile);
        using var rivalSet = await RivalSet.Start(_options.Folder, rivals, _compile);
        LeftOut = rivalSet.LeftOut;

        var rounds = _options.Number("runs", 3);
        for (var round = 0; round < rounds; round++)
        {
            Begin();
            if (_options.IsWanted("disk"))
                Add(DiskFlush.Measure(_options.Folder, _measurement.Time));
            var nodes = group is null ? [] : await group.LeaderFirst();
            if (WantsBaselines)
                await MeasureBaselines(nodes);
            Func<int, Task>[] turns = [.. writers.Select(TurnOf), .. TurnsOf(nodes), .. TurnsOf(plain), .. TurnsOf(rivalSet)];
            foreach (var clients in _clients)
            {
                for (var turn = 0; turn < turns.Length; turn++)
                    await turns[(turn + round) % turns.Length](clients);
            }
        }

        if (_options.IsWanted("latency") && _options.IsWanted("writes"))
        {
            var baseline = others.Find(static other => other.What == RowNames.Baseline);
            Latencies = await new LatencyRounds(_options, Report.Of(Rows).Rows, filled!, baseline, rivalSet).Run(Bytes);
        }
    }

    /// <summary>Measures the baselines: a single write, and a round trip between two nodes.</summary>
    private async Task MeasureBaselines(NodeProcess[] nodes)
    {
        await Measure(RowNames.WritesBetweenSnapshots, nodes, new Workload(Target.Group, 1, Bytes: Bytes));
        await Measure(RowNames.RoundTrip, nodes[..2], new Workload(Target.Echo, 1, Bytes: Bytes, EchoAt: nodes[1].Options.Address));
    }

    private Func<int, Task> TurnOf(FilledGroup group) => async clients => Add(await (_options.Text("snapshots") == "unawaited"
        ? group.ThroughputOfFixedTurn(_measurement, clients)
        : group.Throughput(_measurement, clients)));

    private IEnumerable<Func<int, Task>> TurnsOf(NodeProcess[] nodes)
    {
        if (_options.IsWanted("reads"))
            yield return clients =>
                Measure(RowNames.Linearizable, nodes, new Workload(Target.Group, clients, Bytes: Bytes, ReadPercent: 100));
    }

    private IEnumerable<Func<int, Task>> TurnsOf(Deployment? plain)
    {
        if (plain is not null)
            yield return clients => Measure(RowNames.PersistAsyncSql, plain.Nodes, LoneActorLoad(clients));
    }

    private IEnumerable<Func<int, Task>> TurnsOf(RivalSet rivalSet)
    {
        foreach (var name in rivalSet.Names)
            yield return async clients => Add(await rivalSet.Measure(name, rival => rival.Write(_measurement, LoadOf(clients))));

        static Workload LoadOf(int clients) => new(Target.Group, clients, Bytes: Bytes);
    }

    private static Workload LoneActorLoad(int clients) =>
        new(Target.PersistAsync, clients, Bytes: Bytes, Journal: NodeConfiguration.SqlJournal);

    private async Task Measure(string what, IReadOnlyList<NodeProcess> nodes, Workload workload) =>
        Add(await _measurement.Of(what, nodes, [], workload));

    private void Begin()
    {
        _rounds.Add([]);
        Console.WriteLine();
        Console.WriteLine(Report.Head);
    }

    private void Add(Row? row)
    {
        if (row is null)
            return;
        _rounds[^1].Add(row);
        Console.WriteLine(Report.LineOf(row));
    }
}
