using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks.Load;

/// <summary>
/// Measures the latency of a group at half of its peak throughput, with one <see cref="OpenLoopClient"/> on each node. Every replica takes
/// a snapshot of the whole state during the measurement, in addition to any that the size of the log causes.
/// </summary>
internal static class HalfLoad
{
    /// <summary>The number of values in the group's state.</summary>
    public const int Slots = 90_000;

    /// <param name="peak">The group's row with the highest throughput.</param>
    /// <param name="group">The group.</param>
    /// <param name="measurement">The durations.</param>
    public static async Task<Row> Measure(Row peak, Deployment group, Measurement measurement)
    {
        var nodes = await group.LeaderFirst();
        if (!await nodes[0].Ask<bool>(new NodeRequest(Verb.Fill, new Workload(Target.Group, 1, Slots: Slots, Bytes: peak.Bytes))))
            throw new InvalidOperationException("The group did not accept the command that fills its state.");
        var before = await nodes[0].Status();
        var offered = peak.PerSecond / 2;
        var load = new Workload(
            Target.Group, nodes.Length, Slots: Slots / nodes.Length, Bytes: peak.Bytes, PerSecond: offered / nodes.Length);

        var row = measurement.Of(RowNames.AtHalfLoad(peak.What), nodes, [], load);
        await Task.Delay(measurement.WarmUp + (measurement.Time / 4));
        await Task.WhenAll(nodes.Select(node => node.Ask<bool>(new NodeRequest(Verb.TakeSnapshot))));
        var measured = await row;
        var after = await Task.WhenAll(nodes.Select(node => node.Status()));
        return measured with { Offered = offered, Snapshotted = after.Count(status => status.Snapshot > before.Commit) };
    }
}
