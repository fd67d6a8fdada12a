using Akka.Smr.Aggregates.Placement;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// Of which shards this node may have stored something that nobody needs, and which of them is due to be erased. A node does not know where it has been a
/// member before its start: so each shard that has ever moved, and is not here, is looked after once. Group 0 never is: it is small, and a node may have
/// to run it whatever the plan says.
/// </summary>
/// <param name="node">This node's name.</param>
/// <param name="after">How long a shard must have been away; zero for never.</param>
internal sealed class OrphanedShardTracker(string node, TimeSpan after)
{
    // By shard: when it is due. Never again once it is clean, unless it comes back.
    private readonly SortedDictionary<int, TimeSpan> _due = [];

    /// <summary>The shard that is being erased, and must not run here meanwhile; null for none.</summary>
    public int? InHand { get; private set; }

    /// <summary>Takes in a new plan.</summary>
    public void Follow(RegionPlan plan, TimeSpan now)
    {
        var away = plan.Groups.Where(group => group.Number > 0 && group.HasLeft(node) && after > TimeSpan.Zero).Select(static group => group.Number).ToHashSet();
        foreach (var shard in _due.Keys.Where(shard => !away.Contains(shard)).ToList())
            _due.Remove(shard);
        foreach (var shard in away)
            _due.TryAdd(shard, now + after);
    }

    /// <summary>Takes the next shard in hand; null if none is due, or one is in hand.</summary>
    public int? Begin(TimeSpan now) => InHand is null ? InHand = _due.Where(due => due.Value <= now).Select(static due => (int?)due.Key).FirstOrDefault() : null;

    /// <summary>The shard in hand is clean, or is tried again after as long a time.</summary>
    public void End(bool isClean, TimeSpan now)
    {
        if (InHand is { } shard && _due.ContainsKey(shard))
            _due[shard] = isClean ? TimeSpan.MaxValue : now + after;
        InHand = null;
    }
}
