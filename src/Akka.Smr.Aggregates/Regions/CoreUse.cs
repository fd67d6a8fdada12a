using Akka.Actor;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Runtime;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>Tells whether a further shard could use a core that is idle now. It knows only the processor time of this process.</summary>
/// <param name="cores">The cores that the process may use.</param>
/// <param name="readCpuTime">Returns the processor time of the process since its start.</param>
internal sealed class CoreUse(int cores, Func<TimeSpan> readCpuTime)
{
    private TimeSpan _cpuTime;

    /// <summary>A simulated node always has an idle core.</summary>
    public static CoreUse Of(ActorSystem system) => system.Scheduler is ISimulatedScheduler
        ? new CoreUse(1, static () => TimeSpan.Zero)
        : new CoreUse(Environment.ProcessorCount, static () => Environment.CpuUsage.TotalTime);

    /// <summary>Measures the interval since the last call.</summary>
    public bool LacksIdleCore(RegionPlan plan, TimeSpan interval)
    {
        var before = _cpuTime;
        _cpuTime = readCpuTime();

        // Otherwise another node may lack the shard, or lead none, and have more room than this one.
        var areNodesAlike = plan.Nodes.Count <= Math.Min(plan.Replicas, plan.Slices.Distinct().Count());
        return areNodesAlike && _cpuTime - before > interval * (cores - 1);
    }
}
