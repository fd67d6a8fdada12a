using Akka.Smr.Benchmarks.Nodes;

namespace Akka.Smr.Benchmarks.Load;

/// <summary>
/// Runs a workload on new processes until throughput stops rising and JIT compilation has stopped, so that no measurement includes those
/// costs. Throughput alone is not a sufficient signal: it stays level, or falls, for many seconds while .NET collects profile data.
/// </summary>
internal static class WarmUp
{
    private const int CalmSeconds = 4;
    private const double Gain = 1.03;
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LittleCompiling = Second / 10;

    /// <param name="nodes">The nodes that run clients.</param>
    /// <param name="workload">The workload of the clients.</param>
    /// <param name="maxDuration">The maximum duration of the warm-up.</param>
    /// <param name="standby">A node without clients whose compilation must also have stopped.</param>
    public static async Task Of(IReadOnlyList<NodeProcess> nodes, Workload workload, TimeSpan maxDuration, NodeProcess? standby = null)
    {
        IReadOnlyList<NodeProcess> all = standby is null ? nodes : [.. nodes, standby];
        await Deployment.StartLoad(nodes, workload);
        await Deployment.Samples(all);
        var (best, calm) = (0d, 0);
        for (var time = Second; time <= maxDuration && calm < CalmSeconds; time += Second)
        {
            await Task.Delay(Second);
            var samples = await Deployment.Samples(all);
            var perSecond = samples.Sum(sample => sample.PerSecond);
            calm = perSecond > best * Gain || samples.Any(sample => sample.Cost.Compiling > LittleCompiling) ? 0 : calm + 1;
            best = Math.Max(best, perSecond);
        }

        if (calm < CalmSeconds)
            Console.WriteLine($"The warm-up of {nodes[0].Options.Kind} nodes ended at its limit, before they had settled; see --compile.");
        await Deployment.StopLoad(nodes);
    }
}
