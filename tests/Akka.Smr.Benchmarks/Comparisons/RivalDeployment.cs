using Akka.Smr.Benchmarks.Load;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks.Comparisons;

/// <summary>
/// Runs a competing .NET library on three processes. The clients run on the leader, because none of these libraries forwards requests.
/// </summary>
internal sealed class RivalDeployment : IRival
{
    private readonly Deployment _deployment;

    private RivalDeployment(string what, Deployment deployment) => (What, _deployment) = (what, deployment);

    public string What { get; }

    public static async Task<IRival> Start(NodeKind kind, string what, string folder, TimeSpan warmUp)
    {
        var deployment = await Deployment.Start(kind, folder, 3);
        try
        {
            var nodes = await deployment.LeaderFirst();
            await WarmUp.Of(nodes[..1], [new(Target.Group, 1024), new(Target.Group, 3, PerSecond: 500)], warmUp, nodes[1..]);
            return new RivalDeployment(what, deployment);
        }
        catch
        {
            deployment.Dispose();
            throw;
        }
    }

    public async Task<Row> Write(Measurement measurement, Workload workload)
    {
        var leader = await _deployment.WaitForLeader();
        NodeProcess[] others = [.. _deployment.Nodes.Where(node => node != leader)];
        return await measurement.Of(What, [leader], others, workload);
    }

    public void Dispose() => _deployment.Dispose();
}
