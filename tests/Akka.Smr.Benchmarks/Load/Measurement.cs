using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks.Load;

/// <summary>The durations for running each workload.</summary>
/// <param name="WarmUp">The time before measuring starts.</param>
/// <param name="Time">The time that is measured.</param>
internal sealed record Measurement(TimeSpan WarmUp, TimeSpan Time)
{
    /// <summary>Runs and measures a workload, with its clients spread over the given nodes.</summary>
    /// <param name="what">The name of the row.</param>
    /// <param name="nodes">The nodes that run clients, filled in order.</param>
    /// <param name="others">Nodes without clients whose cost also counts.</param>
    /// <param name="workload">The combined workload of all clients.</param>
    public async Task<Row> Of(string what, IReadOnlyList<NodeProcess> nodes, IReadOnlyList<NodeProcess> others, Workload workload)
    {
        NodeProcess[] all = [.. nodes, .. others];
        await Deployment.StartLoad(nodes, workload);
        await Task.Delay(WarmUp);
        await Deployment.Samples(all);
        await Task.Delay(Time);
        var samples = await Deployment.Samples(all);
        await Deployment.StopLoad(nodes);
        return Row.Of(what, workload.Clients, workload.Bytes, samples);
    }
}
