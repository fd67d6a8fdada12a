using Akka.Smr.Aggregates.Plans;

namespace Akka.Smr.Aggregates.Placement;

/// <summary>
/// A node that starts looks for the plan on the first nodes of its list. So the group that keeps it must not wander off from them, one replacement after the
/// other: those that come back take a place in it again, until two have one.
/// </summary>
internal static class SeedNodeAffinity
{
    // One of them may be down.
    private const int AtHome = 2;

    /// <summary>The move that a node should ask for; null for none. It never crowds a zone more, or <see cref="Rebalancer"/> would undo it.</summary>
    /// <param name="plan">One with shards.</param>
    /// <param name="listed">The nodes where the plan is looked for.</param>
    /// <param name="node">Who asks.</param>
    public static MoveMember? Of(RegionPlan plan, IReadOnlyList<string> listed, string node)
    {
        var keepers = plan.Groups[0];
        if (keepers.IsMoving || keepers.Members.Count(listed.Contains) >= AtHome || !listed.Except(keepers.Members).Contains(node) || plan.Find(node) is not { IsLeaving: false } back)
            return null;

        var members = keepers.Members.Select(plan.Find).OfType<RegionNode>().ToList();
        var goes = members.Find(member => !listed.Contains(member.Name) && Zones.Crowding([.. members.Except([member]), back]) <= Zones.Crowding(members));
        return goes is null ? null : new MoveMember(0, goes.Name, node);
    }
}
