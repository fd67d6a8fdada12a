using Akka.Smr.Aggregates.Placement;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// Tracks the shards that may have left orphaned data on this node, and when each is due to be erased. A node does not know which shards it
/// hosted before it started, so every shard that has ever moved and is not hosted here is checked once. Group 0 is never erased: it is
/// small, and a node may have to run it regardless of the plan.
/// </summary>
/// <param name="node">This node's name.</param>
/// <param name="delay">The delay between a shard's departure and its cleanup; zero for never.</param>
internal sealed class OrphanedShardTracker(string node, TimeSpan delay)
{
    // The due time of each shard. A clean shard is not due again unless it returns to this node.
    private readonly SortedDictionary<int, TimeSpan> _due = [];

    /// <summary>The shard that is being erased and must not run here meanwhile; null for none.</summary>
    public int? Current { get; private set; }

    /// <summary>Updates the tracked shards from a new plan.</summary>
    public void ApplyPlan(RegionPlan plan, TimeSpan now) => Track(
        [.. plan.Groups.Where(group => group.Number > 0 && plan.MayErase(group, node)).Select(static group => group.Number)], now, delay);

    /// <summary>Replaces the tracked shards. Those that are new become due after the given time; zero for never.</summary>
    public void Track(HashSet<int> away, TimeSpan now, TimeSpan after)
    {
        if (after == TimeSpan.Zero)
            away.Clear();
        foreach (var shard in _due.Keys.Where(shard => !away.Contains(shard)).ToList())
            _due.Remove(shard);
        foreach (var shard in away)
            _due.TryAdd(shard, now + after);
    }

    /// <summary>Makes the next due shard the current one and returns it; null if none is due or a cleanup is in progress.</summary>
    public int? StartNext(TimeSpan now) =>
        Current is null ? Current = _due.Where(due => due.Value <= now).Select(static due => (int?)due.Key).FirstOrDefault() : null;

    /// <summary>Makes any shard the current one. Returns false if a cleanup is in progress.</summary>
    public bool TryStart(int shard)
    {
        if (Current is not null)
            return false;
        Current = shard;
        return true;
    }

    /// <summary>Completes the current cleanup. If the shard is not clean, it is retried after the same delay.</summary>
    public void Complete(bool isClean, TimeSpan now)
    {
        if (Current is { } shard && _due.ContainsKey(shard))
            _due[shard] = isClean ? TimeSpan.MaxValue : now + delay;
        Current = null;
    }
}
