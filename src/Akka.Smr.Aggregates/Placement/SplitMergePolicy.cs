using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Plans;

namespace Akka.Smr.Aggregates.Placement;

/// <summary>
/// Decides shard splits and merges. Both are handovers: a split moves half of the slices to an empty shard, and a merge moves all of them
/// to another shard. A method that starts one returns the state with the new handover last in <see cref="RegionPlan.Handovers"/>.
/// </summary>
internal sealed class SplitMergePolicy(PlanState state, TimeSpan now)
{
    private RegionPlan Plan => state.Plan;

    private GrowthState Growth => state.Growth!;

    /// <summary>
    /// Starts the next split or merge that the limits call for, splitting the fullest shard first. Returns null if there is none. Skips
    /// shards with an unavailable member.
    /// </summary>
    public PlanState? Next()
    {
        if (Plan.IsHeld || WhyNone() is not null || Plan.Handovers.Count >= state.Terms!.Moves)
            return null;

        var (limits, shards) = (Growth.Limits, ShardsToBe());
        if (shards < limits.MaxShards
            && Growth.Loads.Values.Where(load => Growth.FillOf(load) > 1 && IsWell(load.Shard) && WhyNoSplit(load.Shard) is null).MaxBy(Growth.FillOf) is { } fullest)
        {
            return Split(fullest.Shard);
        }

        if (limits.MergeAfter == TimeSpan.Zero || shards <= (limits.MinShards > 0 ? limits.MinShards : Plan.FirstShards))
            return null;
        var small = Growth.SmallSince.Where(since => now - since.Value >= limits.MergeAfter && IsWell(since.Key)).Select(since => Growth.Loads[since.Key]);
        return small.OrderBy(static load => (load.Slices, load.Bytes)).ToList() is [var least, var next, ..] ? Merge(least.Shard, next.Shard) : null;
    }

    /// <summary>Returns the reason why a shard cannot split, as a clause for an error message; null if it can.</summary>
    public string? WhyNoSplit(int shard) => WhyNone() ?? WhyNot(shard)
        ?? (Plan.SlicesOf(shard).Count < 2 ? "it has fewer than two slices"
            : Spare() is not null ? null
            : Plan.Groups.Count > Slices.Count ? "the region has as many shards as slices, and no empty shard has all its members"
            : NodesHere().Count < Math.Min(Plan.Replicas, Plan.Find(shard)!.Members.Count) ? "too few nodes are available for another shard"
            : null);

    /// <summary>Returns the reason why a shard cannot merge; null if it can.</summary>
    public string? WhyNoMerge(int shard, int into) => WhyNone() ?? WhyNot(shard) ?? WhyNot(into)
        ?? (shard == into ? "the source and the target are the same shard" : Plan.Slices.Contains(shard) ? null : "it has no slices");

    /// <summary>
    /// Starts a split. Ids hash evenly, so half of the slices carry half of the load. If one aggregate carries most of the load, its half
    /// splits again.
    /// </summary>
    public PlanState Split(int shard)
    {
        var slices = Plan.SlicesOf(shard);
        var half = slices.Skip(slices.Count / 2);
        if (Spare() is { } spare)
            return Begin(state, shard, spare.Number, half);

        var number = Math.Max(Growth.LastShard, Plan.FirstShards) + 1;
        var plan = Plan with { FoundedWith = Plan.FirstShards, Groups = [.. Plan.Groups, FirstPlacement.Of(Plan, number, NodesHere()) with { IsUnused = true }] };
        return Begin(state with { Plan = plan, Growth = Growth with { LastShard = number } }, shard, number, half);
    }

    public PlanState Merge(int shard, int into) => Begin(state, shard, into, Plan.SlicesOf(shard));

    /// <summary>
    /// Records the new owner of the slices of a closed handover. If only some have moved, starts another handover for the rest.
    /// </summary>
    public PlanState End(HandedOver done)
    {
        if (Plan.Handovers.FirstOrDefault(handover => handover.Number == done.Number) is not { } ended)
            return state;
        var (moved, taker) = (done.Slices.ToHashSet(), Plan.Find(ended.To)!);
        var next = state with
        {
            Plan = Plan.With(taker with { IsUnused = taker.IsUnused && moved.Count == 0 }) with
            {
                Slices = [.. Plan.Slices.Select((shard, slice) => moved.Contains(slice) ? ended.To : shard)],
                Handovers = [.. Plan.Handovers.Where(handover => handover != ended)],
            },
        };
        return moved.Count > 0 && moved.Count < ended.Slices.Count ? Begin(next, ended.From, ended.To, ended.Slices.Except(moved)) : next;
    }

    /// <summary>
    /// Removes shards that never had a slice and are losing a member. Their group may never have been bootstrapped, in which case the
    /// member could not be replaced.
    /// </summary>
    public PlanState ForgetUnused()
    {
        var left = Plan.Groups.Where(group => !group.IsUnused || Plan.IsHandingOver(group.Number) || group.Members.All(member => PresenceOf(member) is NodeLiveness.Here or NodeLiveness.Away)).ToList();
        return left.Count == Plan.Groups.Count ? state : state with { Plan = Plan with { Version = Plan.Version + 1, Groups = left } };
    }

    private static PlanState Begin(PlanState state, int from, int to, IEnumerable<int> slices)
    {
        var (plan, growth) = (state.Plan, state.Growth!);
        var handover = new RegionHandover(growth.LastHandover + 1, from, to, [.. slices]);
        return state with
        {
            Plan = plan with { Version = plan.Version + 1, FoundedWith = plan.FirstShards, Handovers = [.. plan.Handovers, handover] },
            Growth = growth with { LastHandover = handover.Number, Loads = growth.Loads.RemoveRange([from, to]), SmallSince = growth.SmallSince.RemoveRange([from, to]) },
        };
    }

    private string? WhyNone() => !Plan.IsFounded ? "the region is not initialized yet"
        : Plan.Nodes.FirstOrDefault(node => state.Growth?.Able.Contains(node.Name) != true) is { } silent
            ? $"{silent.Name} has not reported the load of its shards yet. Try again when it has started, and all nodes run this version of Akka.Smr"
            : null;

    private string? WhyNot(int shard) => shard < 1 || Plan.Find(shard) is null ? $"there is no shard {shard}"
        : Plan.IsHandingOver(shard) ? $"a handover to or from shard {shard} is already in progress"
        : null;

    /// <summary>Returns the number of non-empty shards after all current handovers complete.</summary>
    private int ShardsToBe()
    {
        var owners = Plan.Slices.ToArray();
        foreach (var handover in Plan.Handovers)
        {
            foreach (var slice in handover.Slices)
                owners[slice] = handover.To;
        }

        return owners.Distinct().Count();
    }

    private RegionGroup? Spare() => Plan.Groups.Skip(1).FirstOrDefault(group => !Plan.Slices.Contains(group.Number) && !Plan.IsHandingOver(group.Number) && IsWell(group.Number));

    private bool IsWell(int shard) => Plan.Find(shard) is { IsMoving: false } group && group.Members.All(member => PresenceOf(member) == NodeLiveness.Here);

    private List<RegionNode> NodesHere() => [.. Plan.Nodes.Where(node => state.PresenceOf(node, now) == NodeLiveness.Here)];

    private NodeLiveness PresenceOf(string member) => Plan.Find(member) is { } node ? state.PresenceOf(node, now) : NodeLiveness.Gone;
}
