using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;

namespace Akka.Smr.Aggregates.Plans;

/// <summary>Where shards are founded: spread evenly, and the members of each over as many zones as there are.</summary>
internal static class FirstPlacement
{
    /// <summary>Gives a plan that has nodes its shards.</summary>
    /// <param name="plan">With its nodes, and with the group that keeps it.</param>
    /// <param name="shards">How many, from 1 to <see cref="Slices.Count"/>.</param>
    public static RegionPlan Of(RegionPlan plan, int shards)
    {
        return plan with
        {
            Version = plan.Version + 1,
            Groups = [.. plan.Groups, .. Place(plan, Enumerable.Range(1, shards), plan.Nodes)],
            Slices = [.. Enumerable.Range(0, Slices.Count).Select(slice => Slices.FirstShardOf(slice, shards))],
        };
    }

    /// <summary>One more shard for a plan, on some of these nodes.</summary>
    public static RegionGroup Of(RegionPlan plan, int number, IReadOnlyList<RegionNode> nodes) => Place(plan, [number], nodes).Single();

    private static IEnumerable<RegionGroup> Place(RegionPlan plan, IEnumerable<int> numbers, IReadOnlyList<RegionNode> nodes)
    {
        var members = nodes.ToDictionary(static node => node.Name, node => plan.Groups.Count(group => group.Members.Contains(node.Name)), StringComparer.Ordinal);
        var first = nodes.ToDictionary(static node => node.Name, node => plan.Groups.Skip(1).Count(group => group.Members[0] == node.Name), StringComparer.Ordinal);
        foreach (var number in numbers)
        {
            var chosen = new List<RegionNode>();
            while (chosen.Count < Math.Min(plan.Replicas, nodes.Count))
                chosen.Add(Next(nodes, chosen, members, number));

            // Whoever stands first is to lead, and that is spread as well.
            var leader = chosen.MinBy(node => first[node.Name])!;
            first[leader.Name]++;
            yield return new RegionGroup(number, [leader.Name, .. chosen.Where(node => node != leader).Select(static node => node.Name)]);
        }
    }

    /// <summary>The least loaded node, in a zone of its own if there is one. Among equals it begins elsewhere for each shard, so that not the same ones share all.</summary>
    private static RegionNode Next(IReadOnlyList<RegionNode> nodes, List<RegionNode> chosen, Dictionary<string, int> members, int number)
    {
        var next = Enumerable.Range(0, nodes.Count)
            .Select(place => nodes[(place + number) % nodes.Count])
            .Where(node => !chosen.Contains(node))
            .MinBy(node => (chosen.Exists(other => Zones.AreSame(node, other)), members[node.Name]))!;
        members[next.Name]++;
        return next;
    }
}
