using Akka.Smr.Aggregates.Plans;

namespace Akka.Smr.Aggregates.Placement;

/// <summary>
/// Chooses the preferred leader of each shard, which is the first member in the plan. Any other leader transfers leadership to that member
/// once it is available and healthy.
/// </summary>
internal static class LeaderBalancer
{
    // This many commands per second weigh as much as leading one more shard.
    private const int CommandsOfOneShard = 20;

    // Load fluctuates. A leader is not changed for a gain of less than 1/Tolerance of the average load per node.
    private const int Tolerance = 5;

    /// <summary>
    /// Returns the plan with preferred leaders balanced by load, changing as few as possible. Skips the coordinator group and groups with a
    /// move in progress.
    /// </summary>
    public static RegionPlan Balance(
        RegionPlan plan, Func<RegionNode, NodeLiveness> liveness, IReadOnlyDictionary<int, ShardLoad>? loads = null)
    {
        var leads = plan.Nodes.Where(node => liveness(node) == NodeLiveness.Available).ToDictionary(
            static node => node.Name, static _ => 0L, StringComparer.Ordinal);
        foreach (var group in plan.Shards)
        {
            if (leads.TryGetValue(group.Members[0], out var led))
                leads[group.Members[0]] = led + WeightOf(group);
        }

        var slack = plan.Groups.Sum(group => WeightOf(group) - 1) / (Tolerance * Math.Max(1, leads.Count));

        // An unavailable node cannot lead, so any available member is preferred to it.
        var changed = new Dictionary<int, RegionGroup>();
        foreach (var group in plan.Shards.Where(static group => !group.IsMoving).OrderByDescending(WeightOf))
        {
            var first = group.Members[0];
            var next = group.Members.Where(leads.ContainsKey).MinBy(member => leads[member]);
            if (next is null || next == first)
                continue;
            var isAvailable = leads.TryGetValue(first, out var currentLoad);
            if (isAvailable && currentLoad - leads[next] <= WeightOf(group) + slack)
                continue;
            leads[next] += WeightOf(group);
            if (isAvailable)
                leads[first] = currentLoad - WeightOf(group);
            changed[group.Number] = group with { Members = [next, .. group.Members.Where(member => member != next)] };
        }

        return changed.Count == 0
            ? plan
            : plan with
            {
                Version = plan.Version + 1,
                Groups = [.. plan.Groups.Select(group => changed.GetValueOrDefault(group.Number, group))]
            };

        long WeightOf(RegionGroup group) => 1 + ((loads?.GetValueOrDefault(group.Number)?.Commands ?? 0) / CommandsOfOneShard);
    }

    /// <summary>
    /// Spreads the leaders over the nodes of one zone. Returns the preferred leader of each shard that has a member there.
    /// </summary>
    /// <remarks>
    /// Every node computes this from its copy of the plan. Storing it would change the results of the coordinator group's commands, which
    /// must be the same in all versions. It ignores the order of a group's members, which <see cref="Balance"/> keeps changing.
    /// </remarks>
    public static IReadOnlyDictionary<int, string> WithinZone(RegionPlan plan, string zone)
    {
        var leads = plan.Nodes.Where(node => node.Zone == zone && !node.IsLeaving)
            .ToDictionary(static node => node.Name, static _ => 0, StringComparer.Ordinal);

        // Shards with the fewest choices go first. A shard without slices gets no requests, so it does not count.
        var inUse = plan.Slices.ToHashSet();
        var shards = plan.Shards
            .Select(group => (
                group.Number, Choices: group.Members.Where(name => name != group.Leaving && leads.ContainsKey(name)).ToList()))
            .Where(static shard => shard.Choices.Count > 0).OrderBy(static shard => shard.Choices.Count);
        var preferred = new Dictionary<int, string>();
        foreach (var (number, choices) in shards)
        {
            var leader = preferred[number] = choices.Order(StringComparer.Ordinal).MinBy(name => leads[name])!;
            leads[leader] += inUse.Contains(number) ? 1 : 0;
        }

        return preferred;
    }
}
