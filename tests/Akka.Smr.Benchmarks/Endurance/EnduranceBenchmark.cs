using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks.Endurance;

/// <summary>
/// Runs all stores on three processes under paced load. Each round has a pause, a kill, a backup and a rolling restart. Every write is
/// checked, and resources must level off.
/// </summary>
/// <remarks>
/// A restart would hide a leak. So the first node is stopped only in the first and the last round, and shows growth within one process.
/// The others show growth across restarts.
/// </remarks>
internal sealed class EnduranceBenchmark
{
    // Two writers for each store make this many writes a second. A higher rate adds writers, because each waits for its answers.
    private const int BaseRate = 24;

    private static readonly TimeSpan SampleInterval = TimeSpan.FromSeconds(10);

    // By then, every retention has been reached.
    private static readonly TimeSpan WarmUp = 5 * EnduranceNode.Retention;

    private readonly RunLog _log = new();
    private readonly ClusterOperator _cluster;
    private readonly ListWriter[] _writers;
    private readonly List<(string Node, ResourceSample Sample)> _samples = [];
    private volatile bool _sparesFirstNode;

    private EnduranceBenchmark(Deployment deployment, int lists)
    {
        _cluster = new ClusterOperator(deployment, _log);
        _writers =
        [
            .. from store in Enum.GetValues<StoreKind>()
               from number in Enumerable.Range(0, lists)
               select new ListWriter(new Call(CallKind.Read, store, number) { Lists = lists }, _cluster.Nodes, _log),
        ];
    }

    public static async Task Run(string[] words)
    {
        var options = new Options(words, "rounds", "seconds", "rate", "with", "folder");
        var (rounds, round, rate) = (options.Number("rounds", 12), options.Seconds("seconds", 300), options.Number("rate", BaseRate));
        if (rounds < 1 || round <= TimeSpan.Zero || rate < 1)
            throw new ArgumentException("--rounds, --seconds and --rate must be positive.");
        var (peers, scale) = (Deployment.NewPeers("n", 3), (rate + BaseRate - 1) / BaseRate);
        using var deployment = await Deployment.Start(
            build: null, NodeKind.Endurance, options.Folder, peers, [.. EnduranceNode.Settings(peers, scale), .. options.Settings("with")]);
        var run = new EnduranceBenchmark(deployment, lists: 2 * scale);
        await run.RunRounds(rounds, round, rate);
        run.Report();
    }

    private async Task RunRounds(int rounds, TimeSpan round, int rate)
    {
        await _cluster.AwaitHealth();
        using var stop = new CancellationTokenSource();
        var interval = TimeSpan.FromSeconds(_writers.Length) / rate;
        var load = Task.WhenAll(_writers.Select(writer => writer.Run(interval, stop.Token)).Append(Sample(stop.Token)));
        await AwaitWrites();
        var due = _log.Elapsed;
        for (var number = 0; number < rounds; number++)
        {
            _sparesFirstNode = number > 0 && number < rounds - 1;
            var stoppable = _cluster.Nodes.Skip(_sparesFirstNode ? 1 : 0);

            // Outages alternate between shorter and longer than the timeouts of connections and sessions.
            var outage = round / (number % 2 == 0 ? 60 : 15);
            await Step(_cluster.Pause(outage), share: 0.15);
            await Step(_cluster.Kill(stoppable, 2 * outage), share: 0.3);
            await Step(_cluster.BackUp(number), share: 0.05);
            await Step(_cluster.RestartInTurn(stoppable), share: 0.5);
        }

        // The last reads can find only what is on the disks.
        await _cluster.KillAll();
        await stop.CancelAsync();
        await load;
        await Task.WhenAll(_writers.Select(writer =>
            _cluster.Await(async () => await writer.Read() ? null : $"{writer.Name} cannot be read: {writer.LastFailure}")));

        async Task Step(Task operation, double share)
        {
            await operation;
            await AwaitWrites();
            due += round * share;
            if (due - _log.Elapsed is { Ticks: > 0 } rest)
                await Task.Delay(rest);
        }
    }

    private Task AwaitWrites()
    {
        var since = _log.Elapsed;
        return _cluster.Await(() => Task.FromResult(Array.Find(_writers, writer => writer.LastAcknowledged < since) is { } stuck
            ? $"{stuck.Name} cannot write: {stuck.LastFailure}"
            : null));
    }

    private async Task Sample(CancellationToken stop)
    {
        _log.Note("Acknowledged writes, and for each node: live heap MiB, resident MiB, threads, handles, disk MiB, files");
        using var timer = new PeriodicTimer(SampleInterval);
        while (!stop.IsCancellationRequested && await timer.WaitForNextTickAsync(CancellationToken.None))
        {
            var line = $"{_writers.Sum(static writer => writer.Acknowledged),8}";
            foreach (var node in _cluster.Nodes)
            {
                var sample = node.IsUp ? (await node.Run(new Call(CallKind.Sample))).Resources : null;
                line += $" | {sample,29}";
                if (sample is { Live: > 0 } && _sparesFirstNode && _log.Elapsed > WarmUp)
                    _samples.Add((node.Name, sample));
            }

            _log.Note(line);
        }
    }

    private void Report()
    {
        Console.WriteLine($"{"store",-18}{"acknowledged",14}{"rejected",10}{"unknown",9}{"longest gap, s",16}");
        foreach (var store in _writers.GroupBy(static writer => writer.Store))
        {
            Console.WriteLine(
                $"{store.Key,-18}{store.Sum(static one => one.Acknowledged),14}{store.Sum(static one => one.Rejected),10}"
                + $"{store.Sum(static one => one.Unknown),9}{store.Max(static one => one.LongestGap).TotalSeconds,16:0}");
        }

        Console.WriteLine($"{_writers.Sum(static writer => writer.Acknowledged) / _log.Elapsed.TotalSeconds:0} writes a second");
        foreach (var (index, node) in _cluster.Nodes.Index())
            Judge(node.Name, index == 0 ? "within one process" : "across restarts");
        Findings.AtMost("endurance: violations", _log.Violations.Count, 0);
        Console.WriteLine($"{_log.Violations.Count} violations");
        Environment.ExitCode = _log.Violations.Count == 0 ? 0 : 1;
    }

    private void Judge(string node, string scope)
    {
        var samples = _samples.Where(one => one.Node == node).Select(static one => one.Sample).ToList();
        if (samples.Count < Growth.MinSamples)
        {
            _log.Note($"Growth on {node} was not judged: it has {samples.Count} of {Growth.MinSamples} samples. Run for 30 minutes.");
            return;
        }

        foreach (var growth in Growth.Of(samples))
        {
            if (growth.IsLevel)
                _log.Note($"{node} levels off {scope}: {growth}");
            else
                _log.Violation($"{node} grows {scope}: {growth}");
        }
    }
}
