using Akka.Smr.Aggregates.Placement;

namespace Akka.Smr.Aggregates.Plans;

/// <summary>Helpers for zones, the failure domains of nodes: a rack, a room or a data centre.</summary>
internal static class Zones
{
    /// <summary>Returns true if two nodes share a failure domain. A node without a zone shares none.</summary>
    public static bool AreSame(RegionNode left, RegionNode right) => left.Zone.Length > 0 && left.Zone == right.Zone;

    /// <summary>Counts the members that are in the same zone as an earlier member.</summary>
    public static int CountZoneDuplicates(IEnumerable<RegionNode> members)
    {
        var all = members.ToList();
        return all.Where((node, index) => all.Take(index).Any(before => AreSame(before, node))).Count();
    }
}
