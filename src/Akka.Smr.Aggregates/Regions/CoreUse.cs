using Akka.Actor;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// Completes the loads of a node's shards with what only that node knows: whether a state machine has stayed at its limit, and whether a
/// further shard could use a core that is idle now.
/// </summary>
/// <param name="cores">The cores that the process may use.</param>
/// <param name="read">Reads the processor time.</param>
internal sealed class CoreUse(int cores, Func<ProcessorSample> read)
{
    // While the JIT compiler runs for more of the time than this, handlers are slower than they will be.
    private const double WarmUpShare = 0.1;

    // Beside one saturated state machine, a node with two cores has a little less than one left.
    private const double UsefulCores = 0.5;

    private ProcessorSample _sample;
    private double _idleCores;
    private bool _isHostContended;
    private bool _isWarmingUp;

    // The shards whose state machines were at their limit in the previous interval, and in the last one.
    private HashSet<int> _wereBusy = [];
    private HashSet<int> _areBusy = [];

    /// <summary>A simulated node always has an idle core.</summary>
    public static CoreUse Of(ActorSystem system) => system.Scheduler is ISimulatedScheduler
        ? new CoreUse(1, static () => default)
        : new CoreUse(Environment.ProcessorCount, ProcessorSample.Read);

    /// <summary>Measures the interval since the last call.</summary>
    public void EndInterval(TimeSpan interval)
    {
        var before = _sample;
        _sample = read();
        var ownCores = (_sample.Process - before.Process) / interval;
        var host = _sample.Host;
        var idleOnHost = host.Total > before.Host.Total
            ? (double)host.Cores * (host.Idle - before.Host.Idle) / (host.Total - before.Host.Total)
            : double.PositiveInfinity;
        _idleCores = Math.Min(cores - ownCores, idleOnHost);
        _isHostContended = idleOnHost < UsefulCores && host.Cores - idleOnHost - ownCores >= UsefulCores;
        _isWarmingUp = _sample.Compiler - before.Compiler > interval * WarmUpShare;
        _wereBusy = _areBusy;
        _areBusy = [];
    }

    /// <summary>Completes a shard's load in that interval. The reasons against a split are set only if there is one for it.</summary>
    public ShardLoad Assess(ShardLoad load, RegionPlan plan, GrowthSettings limits)
    {
        var isBusy = load.BusyPercent >= ShardLoad.SaturatedPercent && !_isWarmingUp;
        if (isBusy)
            _areBusy.Add(load.Shard);
        var isSaturated = isBusy && _wereBusy.Contains(load.Shard);
        var hasHighRate = load.Commands > limits.SplitAboveCommands;
        var isOverloaded = limits.IsOverloaded(isSaturated, load.Commands);
        var hasRoom = (hasHighRate && HasRoomForCommands(plan)) || (isSaturated && HasRoomForHandlers(plan));
        return load with
        {
            IsSaturated = isSaturated,
            HasHotSlice = isOverloaded && load.HasHotSlice,
            LacksIdleCore = isOverloaded && !hasRoom,
        };
    }

    // All replicas log and apply a command, so a node without the shard can take over some of that work.
    private bool HasRoomForCommands(RegionPlan plan) => plan.Nodes.Count > plan.Replicas || _idleCores >= 1;

    // Only leaders run command handlers, so a node that leads no shard has room. That fails if the nodes share this busy machine.
    private bool HasRoomForHandlers(RegionPlan plan) =>
        _idleCores >= UsefulCores || (plan.Nodes.Count > plan.Slices.Distinct().Count() && !_isHostContended);
}
