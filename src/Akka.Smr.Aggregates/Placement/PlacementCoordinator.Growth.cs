using Akka.Smr.Aggregates.Plans;

namespace Akka.Smr.Aggregates.Placement;

/// <content>Handles splits and merges according to <see cref="SplitMergePolicy"/>.</content>
internal sealed partial class PlacementCoordinator
{
    private void DeclareGrowth()
    {
        Query<ShowLoad>(static (state, _) => new RegionLoad([.. state.Growth?.Loads.Values ?? []]));
        Command<ShardStatsReport>((state, report) =>
            WithoutReply(
                Advance(
                    state with
                    {
                        Growth = (state.Growth ?? new GrowthState(report.Limits)).WithReport(report, state.Plan, Apply.ClusterTime)
                    })));
        Command<ReserveShardNumbers>(static (state, command) =>
            WithoutReply(state with { Growth = (state.Growth ?? new GrowthState(new GrowthSettings())).Reserve(command.Numbers) }));
        Command<HandoverCompleted>(
            (state, done) => WithoutReply(Advance(StartNewHandovers(state, SplitMerge(state).CompleteHandover(done)))));
        Command<SplitShard>((state, command) => SplitMerge(state).SplitRefusal(command.Shard) is { } reason
            ? (state, Fail($"Shard {command.Shard} can't split: {reason}."))
            : AdvanceAndReply(StartNewHandovers(state, SplitMerge(state).Split(command.Shard))));
        Command<MergeShard>((state, command) => SplitMerge(state).MergeRefusal(command.Shard, command.Into) is { } reason
            ? (state, Fail($"Shard {command.Shard} can't merge into {command.Into}: {reason}."))
            : AdvanceAndReply(StartNewHandovers(state, SplitMerge(state).Merge(command.Shard, command.Into))));
    }

    private SplitMergePolicy SplitMerge(PlanState state) => new(state, Apply.ClusterTime);

    /// <summary>Starts an effect for each new handover.</summary>
    private PlanState StartNewHandovers(PlanState before, PlanState after)
    {
        foreach (var handover in after.Plan.Handovers.Where(handover => handover.Number > before.Growth!.LastHandover))
            StartHandover(handover, after.Plan);
        return after;
    }

    /// <summary>
    /// Retries a handover. A handover is never abandoned: only the shards know where its slices are, and some may be out of service.
    /// </summary>
    private PlanState RetryHandover(PlanState state, long number)
    {
        foreach (var handover in state.Plan.Handovers.Where(handover => handover.Number == number))
            StartHandover(handover, state.Plan);
        return state;
    }

    private void StartHandover(RegionHandover handover, RegionPlan plan) =>
        Effects.Run(new RunHandover(handover, plan.AddressesOf(handover.From), plan.AddressesOf(handover.To))
        {
            NeedsRecord = plan.Groups.Any(
                shard => (shard.Number == handover.From || shard.Number == handover.To) && BootstrapRecords.AwaitsRecord(plan, shard)),
        });
}
