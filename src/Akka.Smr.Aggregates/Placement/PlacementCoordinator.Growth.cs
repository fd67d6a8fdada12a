using Akka.Smr.Aggregates.Plans;

namespace Akka.Smr.Aggregates.Placement;

/// <content>Handles splits and merges according to <see cref="SplitMergePolicy"/>.</content>
internal sealed partial class PlacementCoordinator
{
    private void DeclareGrowth()
    {
        Query<ShowLoad>(static (state, _) => new RegionLoad([.. state.Growth?.Loads.Values ?? []]));
        Command<ShardStatsReport>((state, report) =>
            Answer(Advance(state with { Growth = (state.Growth ?? new GrowthState(report.Limits)).Hear(report, state.Plan, Apply.ClusterTime) })));
        Command<HandedOver>((state, done) => Answer(Advance(Carry(state, Reshape(state).End(done)))));
        Command<SplitShard>((state, order) => Reshape(state).WhyNoSplit(order.Shard) is { } why
            ? (state, Fail($"Shard {order.Shard} can't split: {why}."))
            : Tell(Carry(state, Reshape(state).Split(order.Shard))));
        Command<MergeShard>((state, order) => Reshape(state).WhyNoMerge(order.Shard, order.Into) is { } why
            ? (state, Fail($"Shard {order.Shard} can't merge into {order.Into}: {why}."))
            : Tell(Carry(state, Reshape(state).Merge(order.Shard, order.Into))));
    }

    private SplitMergePolicy Reshape(PlanState state) => new(state, Apply.ClusterTime);

    /// <summary>Starts an effect for each new handover.</summary>
    private PlanState Carry(PlanState before, PlanState after)
    {
        foreach (var handover in after.Plan.Handovers.Where(handover => handover.Number > before.Growth!.LastHandover))
            Call(handover, after.Plan);
        return after;
    }

    /// <summary>
    /// Retries a handover. A handover is never abandoned: only the shards know where its slices are, and some may be out of service.
    /// </summary>
    private PlanState CarryAgain(PlanState state, long number)
    {
        foreach (var handover in state.Plan.Handovers.Where(handover => handover.Number == number))
            Call(handover, state.Plan);
        return state;
    }

    private void Call(RegionHandover handover, RegionPlan plan) => Effects.Run(new RunHandover(handover, plan.AddressesOf(handover.From), plan.AddressesOf(handover.To)));
}
