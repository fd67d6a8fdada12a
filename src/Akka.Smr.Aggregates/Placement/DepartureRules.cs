using Akka.Smr.Aggregates.Plans;

namespace Akka.Smr.Aggregates.Placement;

/// <summary>
/// Decides the moves that must fit into the grace period of a departing node. They wait neither for <c>moves-at-once</c> nor for an
/// operator's pause. Each rule returns a group with its new <see cref="RegionGroup.Joining"/> and <see cref="RegionGroup.Leaving"/>.
/// </summary>
/// <remarks>Only a member that has announced its own departure is removed without a replacement.</remarks>
internal static class DepartureRules
{
    /// <summary>The limit on concurrent copies for departing nodes. It leaves the effect executor room for the removals.</summary>
    public const int MaxCopies = 64;

    /// <summary>Returns the next change for a departing member; null if none is needed or possible.</summary>
    public static RegionGroup? Next(RegionPlan plan, Func<RegionNode, NodeLiveness> liveness)
    {
        // The members that cannot wait for a copy come first.
        var departing = plan.Nodes.Where(static node => node.IsDeparting).OrderByDescending(IsDue).ToList();
        if (departing.Count == 0)
            return null;
        var replace = Rebalancer.Replacements(plan, liveness);
        var copies = plan.Groups.Count(group => group.Joining is not null && departing.Exists(node => node.Name == group.Leaving));
        return (
            from @group in plan.Groups
            where @group.Removing is null
            from node in departing
            where @group.Members.Contains(node.Name)
            select @group.Joining is null ? Start(@group, node) : Redirect(@group, node)).FirstOrDefault(static next => next is not null);

        bool IsDue(RegionNode node) => node.IsOutOfTime || !Rebalancer.IsLive(liveness(node));

        RegionGroup? Start(RegionGroup group, RegionNode node)
        {
            var move = replace(group, node.Name);
            if (((move is null && node.IsRemovable) || IsDue(node)) && MayRemove(plan, liveness, group, node.Name))
                return group with { Leaving = node.Name };
            return move is not null && copies < MaxCopies ? group with { Joining = move.To, Leaving = node.Name } : null;
        }

        // A copy that was only for balance now replaces the departing member.
        RegionGroup? Redirect(RegionGroup group, RegionNode node)
        {
            if (IsDue(node) && MayRemove(plan, liveness, group, node.Name))
                return group with { Leaving = node.Name, IsLeavingEarly = true };
            var isForBalance = group.Leaving is { } name && plan.Find(name) is { } source && liveness(source) == NodeLiveness.Available;
            return isForBalance ? group with { Leaving = node.Name } : null;
        }
    }

    /// <summary>
    /// Cancels a step that would block a group: the addition of a node that departs or is silent, or a removal that would leave no live
    /// majority and so keeps the silent members from being replaced. Returns null if the group's move can continue.
    /// </summary>
    public static RegionGroup? Cancel(RegionPlan plan, Func<RegionNode, NodeLiveness> liveness, RegionGroup group, int coordinators)
    {
        if (group.Removing is { } member)
        {
            var isBlocked = Rebalancer.HasLiveMajority(plan, group, liveness)
                && !Rebalancer.HasLiveMajority(plan, Without(group, member), liveness);
            var isSurplus = group.Members.Count > Rebalancer.SizeOf(plan, group, coordinators);
            return isBlocked && !isSurplus ? group with { Leaving = null, IsLeavingEarly = false } : null;
        }

        return group.Joining is { } joining && !Stays(plan, liveness, joining) ? group with { Joining = null, Leaving = joining } : null;
    }

    private static bool MayRemove(RegionPlan plan, Func<RegionNode, NodeLiveness> liveness, RegionGroup group, string member) =>
        group.Members.Any(other => Stays(plan, liveness, other))
        && Rebalancer.HasLiveMajority(plan, group, liveness) && Rebalancer.HasLiveMajority(plan, Without(group, member), liveness);

    private static bool Stays(RegionPlan plan, Func<RegionNode, NodeLiveness> liveness, string name) =>
        plan.Find(name) is { IsDeparting: false } node && Rebalancer.IsLive(liveness(node));

    private static RegionGroup Without(RegionGroup group, string member) =>
        group with { Members = [.. group.Members.Where(other => other != member)] };
}
