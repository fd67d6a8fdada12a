using Akka.Smr.Aggregates.Plans;

namespace Akka.Smr.Aggregates.Placement;

/// <summary>
/// Keeps the coordinator group on the seed nodes. A starting node looks for the plan on the first nodes of its member list, so successive
/// replacements must not move the group off them. Seed nodes that return rejoin the group until two of them are members.
/// </summary>
internal static class SeedNodeAffinity
{
    // One of them may be down.
    private const int MinSeedMembers = 2;

    /// <summary>
    /// Returns the move that a node should request, or null. The move never increases zone crowding, because <see cref="Rebalancer"/> would
    /// undo it.
    /// </summary>
    /// <param name="plan">A plan with shards.</param>
    /// <param name="listed">The seed nodes, where starting nodes look for the plan.</param>
    /// <param name="node">The requesting node.</param>
    public static MoveMember? Of(RegionPlan plan, IReadOnlyList<string> listed, string node)
    {
        var coordinator = plan.Find(0)!;
        if (coordinator.IsMoving || coordinator.Members.Count(listed.Contains) >= MinSeedMembers
            || !listed.Except(coordinator.Members).Contains(node) || plan.Find(node) is not { IsLeaving: false } returning)
            return null;

        var members = coordinator.Members.Select(plan.Find).OfType<RegionNode>().ToList();
        var replaced = members.Find(
            member => !listed.Contains(member.Name)
                && Zones.CountZoneDuplicates([.. members.Except([member]), returning]) <= Zones.CountZoneDuplicates(members));
        return replaced is null ? null : new MoveMember(0, replaced.Name, node);
    }
}
