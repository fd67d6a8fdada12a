using Akka.Smr.Benchmarks.Load;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks.Comparisons;

/// <summary>
/// Runs a competing .NET library on three processes. The clients run on the leader, because none of these libraries forwards requests.
/// </summary>
internal sealed class RivalDeployment : IRival
{
    private readonly string _what;
    private readonly Deployment _deployment;

    private RivalDeployment(string what, Deployment deployment) => (_what, _deployment) = (what, deployment);

    public static async Task<IRival> Start(NodeKind kind, string what, string folder, TimeSpan warmUp)
    {
        var deployment = await Deployment.Start(kind, folder, 3);
        try
        {
            await WarmUp.Of([await deployment.WaitForLeader()], new Workload(Target.Group, 64), warmUp);
            return new RivalDeployment(what, deployment);
        }
        catch
        {
            deployment.Dispose();
            throw;
        }
    }

    public async Task<Row> Write(Measurement measurement, int clients, int bytes)
    {
        var leader = await _deployment.WaitForLeader();
        NodeProcess[] others = [.. _deployment.Nodes.Where(node => node != leader)];
        return await measurement.Of(_what, [leader], others, new Workload(Target.Group, clients, Bytes: bytes));
    }

    public void Dispose() => _deployment.Dispose();
}
