using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;

namespace Akka.Smr.Aggregates.Plans;

/// <summary>What the region's own group keeps: the plan, and what the nodes' settings say about the region as a whole.</summary>
/// <param name="Plan">Where everything is.</param>
/// <param name="Terms">What was said last; null before the first node has come.</param>
internal sealed record PlanState(RegionPlan Plan, RegionParameters? Terms) : IRegionMessage
{
    /// <summary>What splits and merges go by; null until a node has weighed its shards.</summary>
    [OmittedWhileEmpty]
    public GrowthState? Growth { get; init; }

    /// <summary>Takes in that a node is there. The plan has a new version only if something about it is new.</summary>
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

    /// <summary>Whether a node can be counted on, by how long it was not heard.</summary>
    public NodeLiveness PresenceOf(RegionNode node, TimeSpan now)
    {
        var silence = now - node.HeardAt;
        var answers = Terms is null || silence < Terms.AwayAfter;
        if (node.IsLeaving)
            return answers ? NodeLiveness.Leaving : NodeLiveness.Gone;
        return answers ? NodeLiveness.Here : silence < Terms!.GoneAfter ? NodeLiveness.Away : NodeLiveness.Gone;
    }

    /// <summary>Without the nodes that are gone and have nothing left. Who comes back is a new one.</summary>
    public PlanState ForgetGone(TimeSpan now)
    {
        var left = Plan.Nodes.Where(node => PresenceOf(node, now) != NodeLiveness.Gone || Plan.Groups.Any(group => group.Needs(node.Name) || group.Leaving == node.Name)).ToList();
        return left.Count == Plan.Nodes.Count ? this : this with { Plan = Plan with { Version = Plan.Version + 1, Nodes = left } };
    }

    /// <summary>The first placement, once as many nodes have come as the region is to begin with.</summary>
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
