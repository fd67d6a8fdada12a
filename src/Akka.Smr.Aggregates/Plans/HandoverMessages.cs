using System.Text.Json.Serialization;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;

namespace Akka.Smr.Aggregates.Plans;

/// <summary>The effect that moves the slices of a handover to the target shard and closes the handover. It is idempotent.</summary>
/// <param name="Handover">The handover.</param>
/// <param name="FromAt">The member addresses of the source shard.</param>
/// <param name="ToAt">The member addresses of the target shard.</param>
internal sealed record RunHandover([property: JsonPropertyName("What")] RegionHandover Handover, IReadOnlyList<string> FromAt,
    IReadOnlyList<string> ToAt) : IRegionMessage
{
    /// <summary>True if the plan must record the bootstrap of both shards before the target gets any data.</summary>
    [OmittedWhileEmpty]
    public bool NeedsRecord { get; init; }
}

/// <summary>The reply to <see cref="RunHandover"/>: the handover is closed.</summary>
/// <param name="Number">The handover's number.</param>
/// <param name="Slices">The slices that have moved. The source shard serves all others.</param>
internal sealed record HandoverCompleted(long Number, IReadOnlyList<int> Slices) : IRegionMessage;

/// <summary>
/// A node's statistics for the shards of which it is the preferred leader. It also shows that the node's version supports splits and
/// merges.
/// </summary>
internal sealed record ShardStatsReport(string Node, GrowthSettings Limits, IReadOnlyList<ShardLoad> Loads) : IRegionMessage;

/// <summary>Keeps splits from using numbers, because groups outside the region have the names that such shards would get.</summary>
internal sealed record ReserveShardNumbers(IReadOnlyList<int> Numbers) : IRegionMessage;

/// <summary>An operator's query for the load of all shards. The reply is a <see cref="RegionLoad"/>.</summary>
internal sealed record ShowLoad : IRegionMessage;

/// <summary>An operator's command to move half of a shard's slices to an empty shard. The reply is the plan.</summary>
internal sealed record SplitShard(int Shard) : IRegionMessage;

/// <summary>An operator's command to move all of a shard's slices to another shard. The reply is the plan.</summary>
internal sealed record MergeShard(int Shard, int Into) : IRegionMessage;
