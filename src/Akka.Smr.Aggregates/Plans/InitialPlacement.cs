using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;

namespace Akka.Smr.Aggregates.Plans;

/// <summary>Places new shards evenly over the nodes, with the members of each in as many zones as possible.</summary>
internal static class InitialPlacement
{
    /// <summary>Adds the initial shards to a plan.</summary>
    /// <param name="plan">A plan with its nodes and the coordinator group.</param>
    /// <param name="shards">The number of shards, from 1 to <see cref="Slices.Count"/>.</param>
    public static RegionPlan Of(RegionPlan plan, int shards)
    {
        return plan with
        {
            Version = plan.Version + 1,
            Groups = [.. plan.Groups, .. Place(plan, Enumerable.Range(1, shards), plan.Nodes)],
            Slices = [.. Enumerable.Range(0, Slices.Count).Select(slice => Slices.InitialShardOf(slice, shards))],
        };
    }

    /// <summary>Places one additional shard on some of the given nodes.</summary>
    public static RegionGroup Of(RegionPlan plan, int number, IReadOnlyList<RegionNode> nodes) => Place(plan, [number], nodes).Single();

    /// <summary>Places additional shards with the given numbers.</summary>
    public static IEnumerable<RegionGroup> Place(RegionPlan plan, IEnumerable<int> numbers, IReadOnlyList<RegionNode> nodes)
    {
        var members = nodes.ToDictionary(
            static node => node.Name, node => plan.Groups.Count(group => group.Members.Contains(node.Name)), StringComparer.Ordinal);
        var first = nodes.ToDictionary(
            static node => node.Name, node => plan.Shards.Count(group => group.Members[0] == node.Name), StringComparer.Ordinal);
        foreach (var number in numbers)
        {
            var chosen = new List<RegionNode>();
            while (chosen.Count < Math.Min(plan.Replicas, nodes.Count))
                chosen.Add(Next(nodes, chosen, members, number));

            // The first member is the preferred leader, so that position is balanced too.
            var leader = chosen.MinBy(node => first[node.Name])!;
            first[leader.Name]++;
            yield return new RegionGroup(number, [leader.Name, .. chosen.Where(node => node != leader).Select(static node => node.Name)]);
        }
    }

    /// <summary>
    /// Returns the least loaded node, preferably in an unused zone. Ties are broken from a different starting node for each shard, so that
    /// the shards do not all share the same sets of nodes.
    /// </summary>
    private static RegionNode Next(IReadOnlyList<RegionNode> nodes, List<RegionNode> chosen, Dictionary<string, int> members, int number)
    {
        var next = Enumerable.Range(0, nodes.Count)
            .Select(offset => nodes[(offset + number) % nodes.Count])
            .Where(node => !chosen.Contains(node))
            .MinBy(node => (chosen.Exists(other => Zones.AreSame(node, other)), members[node.Name]))!;
        members[next.Name]++;
        return next;
    }
}
