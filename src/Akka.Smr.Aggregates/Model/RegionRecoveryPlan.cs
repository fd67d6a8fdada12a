namespace Akka.Smr.Aggregates;

/// <summary>The result of <c>RegionClient.InspectSurvivors</c>: what the reachable replicas of a region's groups hold.</summary>
public sealed record RegionRecoveryPlan
{
    /// <summary>The region's name.</summary>
    public required string Region { get; init; }

    /// <summary>True if a group has lost its majority, or if an earlier recovery has not finished.</summary>
    public bool NeedsRecovery { get; init; }

    /// <summary>The survivors of group 0, which stores the placement plan.</summary>
    public required RecoveryPlan Coordinator { get; init; }

    /// <summary>The survivors of each shard that is known. Without a majority of group 0, some or all shards may be unknown.</summary>
    public IReadOnlyList<ShardRecoveryPlan> Shards { get; init; } = [];

    /// <summary>Statements for the operator about the region as a whole. Each group's plan has its own.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];
}

/// <summary>The survivors of one shard.</summary>
/// <param name="Shard">The shard's group number.</param>
/// <param name="Plan">What they hold.</param>
public sealed record ShardRecoveryPlan(int Shard, RecoveryPlan Plan);
