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
    // An actor that persists one event at a time gains no throughput beyond this many clients.
    private const int ClientsOfPersist = 64;

    private static readonly string[] OfGroup = ["alone", "baselines", "writes", "reads", "sizes", "variants"];

    private static readonly (string What, Target Target, string Journal)[] LoneActors =
    [
        (RowNames.PersistAsyncSql, Target.PersistAsync, NodeConfiguration.SqlJournal),
        (RowNames.PersistAsync, Target.PersistAsync, NodeConfiguration.EmbeddedJournal),
        (RowNames.PersistSql, Target.Persist, NodeConfiguration.SqlJournal),
        (RowNames.Persist, Target.Persist, NodeConfiguration.EmbeddedJournal),
    ];

    private readonly Options _options;
    private readonly int[] _clients;
    private readonly int[] _sizes;
    private readonly int[] _nodes;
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
        _sizes = options.Numbers("bytes", 128, 1024, 65_536);
        _nodes = options.Numbers("nodes", 3, 5);
        _settings = settings;
        _measurement = new Measurement(options.Seconds("warm-up", 1), options.Seconds("seconds", 2));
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

    // The row "baselines" is the part of "alone" that the goals need.
    private bool WantsBaselines => _options.IsWanted("alone") || _options.IsWanted("baselines");

    private (string What, Target Target, string Journal)[] WantedLoneActors =>
        _options.IsWanted("alone") ? LoneActors : WantsBaselines ? LoneActors[..1] : [];

    private int Bytes => _sizes[0];

    // Supplementary rows are measured with only one client count.
    private int TypicalClients => _clients[_clients.Length / 2];

    public async Task Run(IReadOnlyList<string> rivals)
    {
        var (deployments, others) = (new List<Deployment>(), new List<FilledGroup>());
        try
        {
            foreach (var (what, settings, build) in OtherGroups)
            {
                deployments.Add(await Deployment.Start(build, NodeKind.Group, _options.Folder, _nodes[0], settings));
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
        using var group = OfGroup.Any(_options.IsWanted) ? await Deployment.Start(_options.Folder, _nodes[0], _settings) : null;
        using var plain = WantsBaselines ? await Deployment.Start(NodeKind.Plain, _options.Folder, 1) : null;
        var filled = group is null ? null : await new FilledGroup(RowNames.Writes, group, Bytes).Prepare(_compile);
        List<FilledGroup> writers = _options.IsWanted("writes") ? [filled!, .. others] : others;
        foreach (var (_, target, journal) in WantedLoneActors)
            await WarmUp.Of(plain!.Nodes, new Workload(target, 64, Journal: journal), _compile);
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

            if (_options.IsWanted("variants"))
                await Variants(nodes);
        }

        if (_options.IsWanted("latency") && _options.IsWanted("writes"))
        {
            var baseline = others.Find(static other => other.What == RowNames.Baseline);
            Latencies = await new LatencyRounds(_options, Report.Of(Rows).Rows, filled!, baseline, rivalSet).Run(Bytes);
        }

        // Large writes run last, because they would make later reads large as well.
        foreach (var bytes in _options.IsWanted("sizes") ? _sizes[1..] : [])
            await Measure(RowNames.Writes, await group!.LeaderFirst(), new Workload(Target.Group, TypicalClients, Bytes: bytes));
    }

    /// <summary>Measures writes to larger groups, each newly started.</summary>
    public async Task Grow()
    {
        foreach (var count in _nodes.Skip(1))
        {
            if (_rounds.Count == 0)
                Begin();
            using var group = await Deployment.Start(_options.Folder, count, _settings);
            var filled = await new FilledGroup(RowNames.WritesOf(count), group, Bytes).Prepare(_compile);
            await TurnOf(filled)(_clients[^Math.Min(2, _clients.Length)]);
        }
    }

    /// <summary>Measures the baselines: the overhead of the clients themselves, a single write, and a round trip between two nodes.</summary>
    private async Task MeasureBaselines(NodeProcess[] nodes)
    {
        if (_options.IsWanted("alone"))
            await Measure(RowNames.ClientsAlone, nodes, new Workload(Target.Echo, TypicalClients, Bytes: Bytes));
        await Measure(RowNames.WritesBetweenSnapshots, nodes, new Workload(Target.Group, 1, Bytes: Bytes));
        await Measure(RowNames.RoundTrip, nodes[..2], new Workload(Target.Echo, 1, Bytes: Bytes, EchoAt: nodes[1].Options.Address));
    }

    private Func<int, Task> TurnOf(FilledGroup group) => async clients =>
    {
        // Of the baseline, only the peak is needed. The verb builds compares the other loads.
        if (group.What != RowNames.Baseline || clients == _clients.Max())
            Add(await group.Throughput(_measurement, clients));
    };

    private IEnumerable<Func<int, Task>> TurnsOf(NodeProcess[] nodes)
    {
        if (_options.IsWanted("reads"))
            yield return clients =>
                Measure(RowNames.Linearizable, nodes, new Workload(Target.Group, clients, Bytes: Bytes, ReadPercent: 100));
    }

    private IEnumerable<Func<int, Task>> TurnsOf(Deployment? plain)
    {
        foreach (var (what, target, journal) in WantedLoneActors)
        {
            yield return clients => target == Target.Persist && clients > ClientsOfPersist
                ? Task.CompletedTask
                : Measure(what, plain!.Nodes, new Workload(target, clients, Bytes: Bytes, Journal: journal));
        }
    }

    private IEnumerable<Func<int, Task>> TurnsOf(RivalSet rivalSet)
    {
        foreach (var name in rivalSet.Names)
        {
            yield return async clients => Add(await rivalSet.Measure(name, rival => rival.Write(_measurement, LoadOf(clients))));
            if (name == RivalSet.Etcd && _options.IsWanted("etcd"))
                yield return async clients =>
                    Add(await rivalSet.Measure(name, rival => ((EtcdCluster)rival).Read(_measurement, LoadOf(clients))));
        }

        Workload LoadOf(int clients) => new(Target.Group, clients, Bytes: Bytes);
    }

    /// <summary>Measures other request patterns on the same group.</summary>
    private async Task Variants(NodeProcess[] nodes)
    {
        await Measure(RowNames.WritesElsewhere, [nodes[1], nodes[0], .. nodes[2..]], new Workload(Target.Group, 1, Bytes: Bytes));
        await Measure(
            RowNames.Local,
            nodes,
            new Workload(Target.Group, TypicalClients, Bytes: Bytes, ReadPercent: 100, Consistency: ReadConsistency.Local));
        await Measure(RowNames.Mixed, nodes, new Workload(Target.Group, TypicalClients, Bytes: Bytes, ReadPercent: 90));
    }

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
