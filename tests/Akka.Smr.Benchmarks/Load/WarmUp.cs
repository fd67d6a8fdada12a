using System.Diagnostics;
using Akka.Smr.Benchmarks.Nodes;

namespace Akka.Smr.Benchmarks.Load;

/// <summary>
/// Runs workloads on new processes until JIT compilation has stopped, so that no measurement includes it. The load comes in short bursts,
/// because the compiler's one thread gets little time on a saturated machine.
/// </summary>
internal static class WarmUp
{
    private const int CalmCycles = 2;

    // The share of a cycle's load for which a warm node may still compile.
    private const double LittleCompiling = 0.1;

    private static readonly TimeSpan Cycle = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(150);

    /// <inheritdoc cref="Of(IReadOnlyList{NodeProcess}, IReadOnlyList{Workload}, TimeSpan, IReadOnlyList{NodeProcess})"/>
    public static Task Of(IReadOnlyList<NodeProcess> nodes, Workload workload, TimeSpan maxDuration, NodeProcess? standby = null) =>
        Of(nodes, [workload], maxDuration, standby is null ? [] : [standby]);

    /// <summary>Warms the nodes up.</summary>
    /// <param name="nodes">The nodes that run clients.</param>
    /// <param name="workloads">The workloads, which take turns.</param>
    /// <param name="maxDuration">The maximum duration of the warm-up.</param>
    /// <param name="others">Nodes without clients whose compilation must also have stopped.</param>
    public static async Task Of(
        IReadOnlyList<NodeProcess> nodes, IReadOnlyList<Workload> workloads, TimeSpan maxDuration, IReadOnlyList<NodeProcess> others)
    {
        IReadOnlyList<NodeProcess> all = [.. nodes, .. others];
        var (clock, calm) = (Stopwatch.StartNew(), 0);
        while (clock.Elapsed < maxDuration && calm < CalmCycles)
        {
            foreach (var workload in workloads)
            {
                await Deployment.StartLoad(nodes, workload);
                await Task.Delay(Cycle / workloads.Count);
            }

            await Deployment.StopLoad(nodes);
            if (nodes[0].Options.Kind is NodeKind.Group or NodeKind.Region or NodeKind.Journal)
                await Deployment.TakeSnapshots(all);
            calm = await AwaitCompiler(all) > Cycle * LittleCompiling ? 0 : calm + 1;
        }

        Console.WriteLine(calm < CalmCycles
            ? $"The warm-up of {nodes[0].Options.Kind} nodes ended at its limit, before they had settled; see --compile."
            : $"{nodes[0].Options.Kind} nodes are warm after {(int)clock.Elapsed.TotalSeconds} s.");
    }

    /// <summary>Waits until the nodes' compilers rest. Returns the time for which they have run since the last sample.</summary>
    private static async Task<TimeSpan> AwaitCompiler(IReadOnlyList<NodeProcess> nodes)
    {
        TimeSpan total = default, latest;
        do
        {
            await Task.Delay(Poll);
            total += latest = (await Deployment.Samples(nodes)).Max(static sample => sample.Cost.Compiling);
        }
        while (latest > Poll / 4);

        return total;
    }
}
