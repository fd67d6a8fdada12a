using Akka.Smr.Aggregates.Plans;

namespace Akka.Smr.Aggregates.Placement;

/// <summary>
/// Who is to lead each shard: the member that stands first in the plan. Whoever leads in its place hands over, once that one is there and well.
/// </summary>
internal static class LeaderBalancer
{
    // So many commands a second count as much as another shard to lead.
    private const int CommandsOfOneShard = 20;

    // Loads waver. No leader changes to gain less than this share of what a node has to do on average.
    private const int Tolerance = 5;

    /// <summary>
    /// The same plan with first places that are spread by load, and as few of them changed as need be. Groups on the move are let alone, and so is the one that
    /// keeps the plan.
    /// </summary>
    public static RegionPlan Spread(RegionPlan plan, Func<RegionNode, NodeLiveness> presence, IReadOnlyDictionary<int, ShardLoad>? loads = null)
    {
        var leads = plan.Nodes.Where(node => presence(node) == NodeLiveness.Here).ToDictionary(static node => node.Name, static _ => 0L, StringComparer.Ordinal);
        foreach (var group in plan.Groups.Skip(1))
        {
            if (leads.TryGetValue(group.Members[0], out var led))
                leads[group.Members[0]] = led + WeightOf(group);
        }

        var slack = plan.Groups.Sum(group => WeightOf(group) - 1) / (Tolerance * Math.Max(1, leads.Count));

        // Whoever is not there leads nothing, and any member that is has less than it.
        var changed = new Dictionary<int, RegionGroup>();
        foreach (var group in plan.Groups.Skip(1).Where(static group => !group.IsMoving).OrderByDescending(WeightOf))
        {
            var first = group.Members[0];
            var next = group.Members.Where(leads.ContainsKey).MinBy(member => leads[member]);
            if (next is null || next == first)
                continue;
            var isHere = leads.TryGetValue(first, out var present);
            if (isHere && present - leads[next] <= WeightOf(group) + slack)
                continue;
            leads[next] += WeightOf(group);
            if (isHere)
                leads[first] = present - WeightOf(group);
            changed[group.Number] = group with { Members = [next, .. group.Members.Where(member => member != next)] };
        }

        return changed.Count == 0
            ? plan
            : plan with { Version = plan.Version + 1, Groups = [.. plan.Groups.Select(group => changed.GetValueOrDefault(group.Number, group))] };

        long WeightOf(RegionGroup group) => 1 + ((loads?.GetValueOrDefault(group.Number)?.Commands ?? 0) / CommandsOfOneShard);
    }
}
