using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks.Load;

/// <summary>A group whose clients overwrite all values of its state in turn. Every measurement includes a snapshot.</summary>
internal sealed class FilledGroup(string what, Deployment deployment, int bytes)
{
    /// <summary>The usual number of values.</summary>
    public const int Values = 90_000;

    private static readonly TimeSpan OwnSnapshotWait = TimeSpan.FromSeconds(30);

    private int _values;

    /// <summary>The name of its rows.</summary>
    public string What => what;

    /// <summary>Fills the state, and warms up the code of closed loops, open loops, reads and snapshots.</summary>
    public async Task<FilledGroup> Prepare(TimeSpan maxWarmUp)
    {
        await Fill(Values);
        Workload[] loads = [ClosedLoops(1024), ClosedLoops(1), OpenLoops(6_000), ClosedLoops(64) with { ReadPercent = 20 }];
        await WarmUp.Of(await deployment.LeaderFirst(), loads, maxWarmUp, []);
        return this;
    }

    public async Task Fill(int values)
    {
        for (; _values < values; _values += Values)
        {
            var more = new Workload(Target.Group, 1, FirstSlot: _values, Slots: Values, Bytes: bytes);
            if (!await (await deployment.WaitForLeader()).Ask<bool>(new NodeRequest(Verb.Fill, more)))
                throw new InvalidOperationException("The group did not accept the command that fills its state.");
        }
    }

    /// <summary>Measures closed loops. One client fills the log too slowly to wait for the replicas' own snapshots.</summary>
    public Task<Row> Throughput(Measurement measurement, int clients) => Measure(measurement, ClosedLoops(clients), clients > 1);

    /// <summary>Measures closed loops in a turn that includes a snapshot only if one is due.</summary>
    public async Task<Row> ThroughputOfFixedTurn(Measurement measurement, int clients) =>
        await measurement.Of(what, await deployment.LeaderFirst(), [], ClosedLoops(clients));

    /// <summary>Measures one open-loop client on each node.</summary>
    public Task<Row> Latency(Measurement measurement, double perSecond, bool awaitsOwnSnapshot) =>
        Measure(measurement, OpenLoops(perSecond), awaitsOwnSnapshot);

    private async Task<Row> Measure(Measurement measurement, Workload load, bool awaitsOwnSnapshot) =>
        await (measurement with { SnapshotWait = awaitsOwnSnapshot ? OwnSnapshotWait : TimeSpan.Zero })
            .Of(what, await deployment.LeaderFirst(), [], load);

    private Workload ClosedLoops(int clients) => new(Target.Group, clients, Slots: _values / clients, Bytes: bytes);

    private Workload OpenLoops(double perSecond) =>
        ClosedLoops(deployment.Nodes.Count) with { PerSecond = perSecond / deployment.Nodes.Count };
}
