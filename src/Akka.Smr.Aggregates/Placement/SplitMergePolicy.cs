using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Plans;

namespace Akka.Smr.Aggregates.Placement;

/// <summary>
/// Decides shard splits and merges. Both are handovers: a split moves half of the slices to an empty shard, and a merge moves all of them
/// to another shard. A method that starts one returns the state with the new handover last in <see cref="RegionPlan.Handovers"/>.
/// </summary>
internal sealed class SplitMergePolicy(PlanState state, TimeSpan now, ShardNumbers numbers)
{
    /// <summary>True if the mere passing of time may start a merge.</summary>
    public bool AwaitsMerge => state.Growth is { SmallSince.Count: > 1 } && MayMerge(ProjectedShardCount());

    private RegionPlan Plan => state.Plan;

    private GrowthState Growth => state.Growth!;

    /// <summary>
    /// Starts the next split or merge that the limits call for, splitting the fullest shard first. Returns null if there is none. Skips
    /// shards with an unavailable member.
    /// </summary>
    public PlanState? Next()
    {
        if (Plan.IsHeld || RegionRefusal() is not null || Plan.Handovers.Count >= state.Parameters!.Moves)
            return null;

        var (limits, shards) = (Growth.Limits, ProjectedShardCount());
        if (shards < limits.MaxShards
            && Growth.Loads.Values.Where(load => NeedsSplit(load) && IsHealthy(load.Shard) && SplitRefusal(load.Shard) is null)
                .MaxBy(Growth.FillOf) is { } fullest)
        {
            return Split(fullest.Shard);
        }

        if (!MayMerge(shards))
            return null;
        var small = Growth.SmallSince.Where(since => now - since.Value >= limits.MergeAfter && IsHealthy(since.Key)).Select(
            since => Growth.Loads[since.Key]);
        return small.OrderBy(static load => (load.Slices, load.Bytes)).ToList() is [var least, var next, ..]
            ? Merge(least.Shard, next.Shard)
            : null;
    }

    /// <summary>Returns the reason why a shard cannot split, as a clause for an error message; null if it can.</summary>
    public string? SplitRefusal(int shard) => RegionRefusal() ?? ShardRefusal(shard)
        ?? (Plan.SlicesOf(shard).Count < 2 ? "it has fewer than two slices"
            : FindEmptyShard() is not null ? null
            : Plan.Groups.Count > Slices.Count ? "the region has as many shards as slices, and no empty shard has all its members"
            : AvailableNodes().Count < Math.Min(Plan.Replicas, Plan.Find(shard)!.Members.Count)
                ? "too few nodes are available for another shard"
            : null);

    /// <summary>Returns the reason why a shard cannot merge; null if it can.</summary>
    public string? MergeRefusal(int shard, int into) => RegionRefusal() ?? ShardRefusal(shard) ?? ShardRefusal(into)
        ?? (shard == into ? "the source and the target are the same shard" : Plan.Slices.Contains(shard) ? null : "it has no slices");

    /// <summary>Starts a split. Ids hash evenly, so half of the slices carry about half of the load.</summary>
    public PlanState Split(int shard)
    {
        var slices = Plan.SlicesOf(shard);
        var half = slices.Skip(slices.Count / 2);
        if (FindEmptyShard() is { } spare)
            return StartHandover(state, shard, spare.Number, half);

        var number = numbers.LastOf(Plan, Math.Max(Growth.LastShard, Plan.InitialShards)) + 1;
        while (Growth.ReservedNumbers.Contains(number))
            number++;
        var plan = Plan with
        {
            FoundedWith = Plan.InitialShards,
            Groups = [.. Plan.Groups, InitialPlacement.Of(Plan, number, AvailableNodes()) with { IsUnused = true }]
        };
        return StartHandover(state with { Plan = plan, Growth = Growth with { LastShard = number } }, shard, number, half);
    }

    public PlanState Merge(int shard, int into) => StartHandover(state, shard, into, Plan.SlicesOf(shard));

    /// <summary>
    /// Records the new owner of the slices of a closed handover. If only some have moved, starts another handover for the rest.
    /// </summary>
    public PlanState CompleteHandover(HandoverCompleted done)
    {
        if (Plan.Handovers.FirstOrDefault(handover => handover.Number == done.Number) is not { } ended)
            return state;
        var (moved, target) = (done.Slices.ToHashSet(), Plan.Find(ended.To)!);
        var next = state with
        {
            Plan = Plan.With(target with { IsUnused = target.IsUnused && moved.Count == 0 }) with
            {
                Slices = [.. Plan.Slices.Select((shard, slice) => moved.Contains(slice) ? ended.To : shard)],
                Handovers = [.. Plan.Handovers.Where(handover => handover != ended)],
            },
        };
        return moved.Count > 0 && moved.Count < ended.Slices.Count
            ? StartHandover(next, ended.From, ended.To, ended.Slices.Except(moved))
            : next;
    }

    /// <summary>
    /// Removes shards that never had a slice and are losing a member. Their group may never have been bootstrapped, in which case the
    /// member could not be replaced.
    /// </summary>
    public PlanState RemoveUnusedShards()
    {
        var left = Plan.Groups.Where(group => !group.IsUnused || Plan.IsHandingOver(group.Number)
            || group.Members.All(member => LivenessOf(member) is NodeLiveness.Available or NodeLiveness.Away)).ToList();
        return left.Count == Plan.Groups.Count ? state : state with { Plan = Plan with { Version = Plan.Version + 1, Groups = left } };
    }

    private static PlanState StartHandover(PlanState state, int from, int to, IEnumerable<int> slices)
    {
        var (plan, growth) = (state.Plan, state.Growth!);
        var handover = new RegionHandover(growth.LastHandover + 1, from, to, [.. slices]);
        return state with
        {
            Plan = plan with { Version = plan.Version + 1, FoundedWith = plan.InitialShards, Handovers = [.. plan.Handovers, handover] },
            Growth = growth with
            {
                LastHandover = handover.Number,
                Loads = growth.Loads.RemoveRange([from, to]),
                SmallSince = growth.SmallSince.RemoveRange([from, to])
            },
        };
    }

    private bool NeedsSplit(ShardLoad load) =>
        Growth.SizeFillOf(load) > 1 || (Growth.IsOverloaded(load) && load is { LacksIdleCore: false, HasHotSlice: false });

    private bool MayMerge(int shards) => Growth.Limits is var limits
        && limits.MergeAfter > TimeSpan.Zero && shards > (limits.MinShards > 0 ? limits.MinShards : Plan.InitialShards);

    private string? RegionRefusal() => !Plan.IsFounded ? "the region is not initialized yet"
        : Plan.IsRecovering ? "the region is being recovered"
        : Plan.IsSuspended ? "the region was restored, and its timers and effects are suspended. Call ResumeAfterRestore first"
        : Plan.Nodes.FirstOrDefault(node => state.Growth?.Able.Contains(node.Name) != true) is { } silent
            ? $"{silent.Name} has not reported the load of its shards yet. "
                + $"Try again when it has started, and all nodes run this version of Akka.Smr"
            : null;

    private string? ShardRefusal(int shard) => shard < 1 || Plan.Find(shard) is null ? $"there is no shard {shard}"
        : Plan.IsHandingOver(shard) ? $"a handover to or from shard {shard} is already in progress"
        : null;

    /// <summary>Returns the number of non-empty shards after all current handovers complete.</summary>
    private int ProjectedShardCount()
    {
        var owners = Plan.Slices.ToArray();
        foreach (var handover in Plan.Handovers)
        {
            foreach (var slice in handover.Slices)
                owners[slice] = handover.To;
        }

        return owners.Distinct().Count();
    }

    private RegionGroup? FindEmptyShard() =>
        Plan.Shards.FirstOrDefault(
            group => !Plan.Slices.Contains(group.Number) && !Plan.IsHandingOver(group.Number) && IsHealthy(group.Number));

    private bool IsHealthy(int shard) =>
        Plan.Find(shard) is { IsMoving: false } group && group.Members.All(member => LivenessOf(member) == NodeLiveness.Available);

    private List<RegionNode> AvailableNodes() => [.. Plan.Nodes.Where(node => state.LivenessOf(node, now) == NodeLiveness.Available)];

    private NodeLiveness LivenessOf(string member) => Plan.Find(member) is { } node ? state.LivenessOf(node, now) : NodeLiveness.Gone;
}
