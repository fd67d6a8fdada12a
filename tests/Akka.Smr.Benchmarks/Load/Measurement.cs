using System.Diagnostics;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks.Load;

/// <summary>The durations for running each workload.</summary>
/// <param name="WarmUp">The time before measuring starts.</param>
/// <param name="Time">The minimum time that is measured.</param>
internal sealed record Measurement(TimeSpan WarmUp, TimeSpan Time)
{
    private const double MaxCompilingPercent = 5;
    private const int MaxTurns = 6;

    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan SnapshotTimeout = TimeSpan.FromMinutes(2);

    /// <summary>
    /// If set, the load and the measurement continue until every replica has stored a snapshot that it began meanwhile. A group's replicas
    /// get this much longer to do so by themselves, and are then asked. Those of a region or a journal are always asked.
    /// </summary>
    public TimeSpan? SnapshotWait { get; init; }

    /// <summary>If true, a turn in which the JIT compiler ran for more than 5% of the time is discarded and repeated.</summary>
    public bool NeedsWarmCode { get; init; }

    /// <summary>Runs and measures a workload, with its clients spread over the given nodes.</summary>
    /// <param name="what">The name of the row.</param>
    /// <param name="nodes">The nodes that run clients, filled in order.</param>
    /// <param name="others">Nodes without clients whose cost also counts.</param>
    /// <param name="workload">The combined workload of all clients.</param>
    public async Task<Row> Of(string what, IReadOnlyList<NodeProcess> nodes, IReadOnlyList<NodeProcess> others, Workload workload)
    {
        for (var turn = 1; ; turn++)
        {
            var row = await Turn(what, nodes, others, workload);
            var isCold = NeedsWarmCode && row.Compiling > MaxCompilingPercent;
            if (!isCold)
                return row;
            if (turn == MaxTurns)
            {
                Console.WriteLine($"The next row is not warm, although {MaxTurns - 1} turns were discarded; see --compile.");
                return row;
            }

            Console.WriteLine($"{Report.LineOf(row)} discarded");
        }
    }

    private async Task<Row> Turn(string what, IReadOnlyList<NodeProcess> nodes, IReadOnlyList<NodeProcess> others, Workload workload)
    {
        NodeProcess[] all = [.. nodes, .. others];
        var kind = SnapshotWait is null ? NodeKind.Plain : all[0].Options.Kind;
        await Deployment.StartLoad(nodes, workload);
        await Task.Delay(WarmUp);
        await Deployment.Samples(all);
        var first = kind == NodeKind.Group ? (await all[0].Status()).Commit : 0;
        await Task.Delay(Time);
        if (kind == NodeKind.Group)
            await Task.WhenAll(all.Select(node => AwaitSnapshot(node, first)));
        else if (kind is NodeKind.Region or NodeKind.Journal)
            await Deployment.TakeSnapshots(all);
        var samples = await Deployment.Samples(all);
        await Deployment.StopLoad(nodes);
        return Row.Of(what, workload.Clients, workload.Bytes, samples) with { Offered = workload.Offered };
    }

    private async Task AwaitSnapshot(NodeProcess node, long after)
    {
        var (clock, isAsked) = (Stopwatch.StartNew(), false);
        while ((await node.Status()).Snapshot <= after)
        {
            if (clock.Elapsed > SnapshotTimeout)
                throw new TimeoutException($"Node {node.Options.Name} has stored no snapshot after index {after}.");
            isAsked = isAsked || (clock.Elapsed >= SnapshotWait && await node.Ask<bool>(new NodeRequest(Verb.TakeSnapshot)));
            await Task.Delay(Poll);
        }
    }
}
