using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;

namespace Akka.Smr.Aggregates.Plans;

/// <summary>The state of the coordinator group: the plan and the region-wide parameters.</summary>
/// <param name="Plan">The placement plan.</param>
/// <param name="Terms">The most recently received region parameters (unrelated to Raft terms); null before the first heartbeat.</param>
internal sealed record PlanState(RegionPlan Plan, RegionParameters? Terms) : IRegionMessage
{
    /// <summary>The state for splits and merges; null until a node has reported shard statistics.</summary>
    [OmittedWhileEmpty]
    public GrowthState? Growth { get; init; }

    /// <summary>Applies a node's heartbeat. The plan's version increases only if more than the heartbeat time has changed.</summary>
    public PlanState Hear(NodeHeartbeat node, TimeSpan now)
    {
        var known = Plan.Find(node.Name);
        var heard = new RegionNode(node.Name, node.Address, node.Zone) { IsLeaving = known?.IsLeaving ?? false, HeardAt = now };
        var isNews = known is null || heard with { HeardAt = known.HeardAt } != known;
        var plan = Plan with
        {
            Version = Plan.Version + (isNews ? 1 : 0),
            Nodes = [.. Plan.Nodes.Where(other => other.Name != node.Name).Append(heard).OrderBy(static other => other.Name, StringComparer.Ordinal)],
        };
        if (!plan.IsFounded)
            plan = Found(plan, node);
        return this with { Plan = plan, Terms = node.Terms };
    }

    /// <summary>Derives a node's liveness from the time since its last heartbeat.</summary>
    public NodeLiveness PresenceOf(RegionNode node, TimeSpan now)
    {
        var silence = now - node.HeardAt;
        var answers = Terms is null || silence < Terms.AwayAfter;
        if (node.IsLeaving)
            return answers ? NodeLiveness.Leaving : NodeLiveness.Gone;
        return answers ? NodeLiveness.Here : silence < Terms!.GoneAfter ? NodeLiveness.Away : NodeLiveness.Gone;
    }

    /// <summary>Removes the nodes that are gone and have no replicas left. A node that returns registers as a new one.</summary>
    public PlanState ForgetGone(TimeSpan now)
    {
        var left = Plan.Nodes.Where(node => PresenceOf(node, now) != NodeLiveness.Gone || Plan.Groups.Any(group => group.Needs(node.Name) || group.Leaving == node.Name)).ToList();
        return left.Count == Plan.Nodes.Count ? this : this with { Plan = Plan with { Version = Plan.Version + 1, Nodes = left } };
    }

    /// <summary>Creates the initial placement once the required number of nodes has registered.</summary>
    private static RegionPlan Found(RegionPlan plan, NodeHeartbeat node)
    {
        var keepers = plan.Groups.Count > 0 ? plan.Groups[0] : new RegionGroup(0, []);
        if (node.IsKeeper && !keepers.Members.Contains(node.Name))
            keepers = keepers with { Members = [.. keepers.Members, node.Name] };
        plan = plan with { Groups = [keepers] };
        return plan.Nodes.Count >= node.Terms.Nodes && keepers.Members.Count > 0
            ? FirstPlacement.Of(plan with { Replicas = node.Terms.Replicas }, node.Terms.Shards)
            : plan;
    }
}
