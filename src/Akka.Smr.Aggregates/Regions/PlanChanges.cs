using Akka.Smr.Aggregates.Placement;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>Describes how a region's plan changes, for the log. A node may skip versions, so it compares plans.</summary>
internal sealed class PlanChanges
{
    // The members of each group when it was last seen without a move in progress.
    private readonly Dictionary<int, IReadOnlyList<string>> _settled = [];
    private RegionPlan _plan = new();

    /// <summary>Returns the changes since the last plan, each with the number of its shard if the same may happen to many shards.</summary>
    public List<(int? Shard, string Text)> To(RegionPlan next)
    {
        var before = _plan;
        _plan = next;
        List<(int? Shard, string Text)> changes = [];
        if (!next.IsFounded)
            return changes;
        var general = before.IsFounded
            ? OfRegion(before, next)
            : [$"runs with {next.Slices.Distinct().Count()} shards on {string.Join(", ", next.Nodes.Select(static node => node.Name))}."];
        changes.AddRange(general.Select(static text => ((int?)null, text)));
        foreach (var group in next.Groups)
        {
            if (_settled.TryAdd(group.Number, group.Members) || group.IsMoving)
                continue;
            if (MoveBetween(_settled[group.Number], group.Members) is { } move)
                changes.Add(group.Number == 0 ? (null, $"in the coordinator group, {move}") : (group.Number, move));
            _settled[group.Number] = group.Members;
        }

        // The number of a removed group may be used again.
        foreach (var removed in _settled.Keys.Except(next.Groups.Select(static group => group.Number)).ToList())
            _settled.Remove(removed);
        return changes;
    }

    private static IEnumerable<string> OfRegion(RegionPlan before, RegionPlan next)
    {
        foreach (var node in next.Nodes)
        {
            if (before.Find(node.Name) is not { } known)
                yield return $"node {node.Name} has joined at {node.Address}.";
            else if (known.IsLeaving != node.IsLeaving)
                yield return node.IsLeaving ? $"node {node.Name} is being drained." : $"node {node.Name} is no longer being drained.";
            else if (node.IsDeparting && !known.IsDeparting)
                yield return $"node {node.Name} is shutting down, and hands over its replicas.";
            else if (node.IsLost && !known.IsLost)
                yield return $"node {node.Name} is lost: it is silent, and the cluster has removed it.";
        }

        foreach (var node in before.Nodes.Where(node => next.Find(node.Name) is null))
            yield return $"node {node.Name} was removed from the plan.";
        if (before.IsHeld != next.IsHeld)
            yield return next.IsHeld ? "rebalancing is paused." : "rebalancing has resumed.";
        if (before.Slices.SequenceEqual(next.Slices))
            yield break;
        var moved = before.Slices.Zip(next.Slices).Where(static slice => slice.First != slice.Second).CountBy(static slice => slice);
        foreach (var ((from, to), slices) in moved)
        {
            yield return next.Slices.Contains(from)
                ? $"shard {from} was split: {slices} slices have moved to shard {to}."
                : $"shard {from} was merged into shard {to}.";
        }
    }

    private static string? MoveBetween(IReadOnlyList<string> before, IReadOnlyList<string> after) =>
        (string.Join(", ", before.Except(after)), string.Join(", ", after.Except(before))) switch
        {
            ("", "") => null,
            ("", var to) => $"a replica was added on {to}.",
            (var from, "") => $"the replica on {from} was removed.",
            var (from, to) => $"the replica on {from} has moved to {to}.",
        };
}
