using Akka.Smr.Aggregates.Placement;

namespace Akka.Smr.Aggregates.Plans;

/// <summary>What nodes share the fate of: a rack, a room, a data centre.</summary>
internal static class Zones
{
    /// <summary>Whether one failure may take both. A node without a zone has one of its own.</summary>
    public static bool AreSame(RegionNode left, RegionNode right) => left.Zone.Length > 0 && left.Zone == right.Zone;

    /// <summary>How many members of a group are in a zone where another one is before them.</summary>
    public static int Crowding(IEnumerable<RegionNode> members)
    {
        var all = members.ToList();
        return all.Where((node, place) => all.Take(place).Any(before => AreSame(before, node))).Count();
    }
}
