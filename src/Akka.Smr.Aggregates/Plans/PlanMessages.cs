using System.Text.Json.Serialization;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Protocol.Serialization;

namespace Akka.Smr.Aggregates.Plans;

/// <summary>Registers a node as available for replicas. It is sent periodically, because a node that stays silent is replaced.</summary>
/// <param name="Name">The node's member name in all groups.</param>
/// <param name="Address">The node's address.</param>
/// <param name="Zone">The node's failure domain.</param>
/// <param name="Parameters">The region parameters configured on the node.</param>
/// <param name="Known">The plan version that the node has. The reply is a <see cref="PlanUpdate"/>.</param>
internal sealed record NodeHeartbeat(string Name, string Address, string Zone,
    [property: JsonPropertyName("Terms")] RegionParameters Parameters, long Known) : IRegionMessage
{
    /// <summary>True if the node is a member of the coordinator group.</summary>
    [JsonPropertyName("IsKeeper")]
    public bool IsCoordinatorMember { get; init; }

    /// <summary>The backup from which the node is to bootstrap the region; null for none, and once the node knows the region.</summary>
    [OmittedWhileEmpty]
    public BackupSeed? Backup { get; init; }

    /// <summary>The <see cref="RegionPlan.BootstrapId"/> of the node's plan: empty if it has none, and null if it has no shards.</summary>
    [OmittedWhileEmpty]
    [JsonPropertyName("Origin")]
    public string? BootstrapId { get; init; }

    /// <summary>True if no coordinator of that bootstrap has answered the node's heartbeat since the node started.</summary>
    [OmittedWhileEmpty]
    [JsonPropertyName("IsOriginFromStorage")]
    public bool IsBootstrapIdFromStorage { get; init; }

    /// <summary>True if the node agrees to pause the heartbeats; see <see cref="PlanState.IsPaused"/>.</summary>
    [OmittedWhileEmpty]
    public bool WantsPause { get; init; }

    /// <summary>True if a region that this heartbeat bootstraps gets <see cref="RegionPlan.HasLargeShards"/>.</summary>
    [OmittedWhileEmpty]
    public bool WantsLargeShards { get; init; }

    /// <inheritdoc cref="RegionNode.IsDeparting" />
    [OmittedWhileEmpty]
    public bool IsDeparting { get; init; }

    /// <inheritdoc cref="RegionNode.IsRemovable" />
    [OmittedWhileEmpty]
    public bool IsRemovable { get; init; }

    /// <inheritdoc cref="RegionNode.IsOutOfTime" />
    [OmittedWhileEmpty]
    public bool IsOutOfTime { get; init; }

    /// <summary>The nodes of the sender's plan that are not members of its Akka.Cluster.</summary>
    [OmittedWhileEmpty]
    public IReadOnlyList<string> OutsideCluster { get; init; } = [];

    /// <summary>Returns the heartbeat as a coordinator without <see cref="Feature.DepartingNodes"/> reads it.</summary>
    public NodeHeartbeat WithoutFollowing() => this with
    {
        Parameters = Parameters with { Follow = null },
        IsDeparting = false,
        IsRemovable = false,
        IsOutOfTime = false,
        OutsideCluster = [],
    };
}

/// <summary>To the other nodes of the plan: the sender's departure has changed the plan, so they must poll it at once.</summary>
internal sealed record PlanChanged : IRegionMessage;

/// <summary>To the next node of the plan, while heartbeats are paused: the sender has just reached the coordinator group.</summary>
internal sealed record NodeAlive(string Name) : IRegionMessage;

/// <summary>
/// The region-wide part of a node's settings. Bootstrap uses those of the last required node to arrive; afterwards the most recently
/// received ones apply.
/// </summary>
/// <param name="Nodes">The number of nodes required for bootstrap.</param>
/// <param name="Shards">The initial number of shards.</param>
/// <param name="Replicas">The target number of members per group.</param>
internal sealed record RegionParameters(int Nodes, int Shards, int Replicas)
{
    /// <summary>The value of <see cref="Nodes"/> that defers bootstrap, however many nodes are present.</summary>
    public const int NotYet = int.MaxValue;

    /// <summary>The maximum number of concurrent moves.</summary>
    public int Moves { get; init; } = 1;

    /// <summary>The time without a heartbeat after which a node counts as away.</summary>
    public TimeSpan AwayAfter { get; init; }

    /// <summary>The time without a heartbeat after which a node is replaced.</summary>
    public TimeSpan GoneAfter { get; init; }

    /// <summary>Null unless the node's replicas move with the cluster's nodes.</summary>
    [OmittedWhileEmpty]
    public FollowParameters? Follow { get; init; }
}

/// <summary>The parameters of a region whose replicas move with the cluster's nodes.</summary>
/// <param name="Coordinators">The number of members to which group 0 grows, if the shards have fewer.</param>
/// <param name="BalanceAfter">The time after the arrival or departure of a node for which no replica moves only for balance.</param>
internal sealed record FollowParameters(int Coordinators, TimeSpan BalanceAfter);

/// <summary>Switches the region to decisions. The reply is the plan.</summary>
/// <param name="OnlyIfNew">True if a region that already has shards stays as it is.</param>
internal sealed record EnableDecisions(bool OnlyIfNew) : IRegionMessage;

/// <summary>Requests the plan if a newer version exists.</summary>
/// <param name="Known">The version that the sender has. The reply is a <see cref="PlanUpdate"/>.</param>
internal sealed record GetPlan(long Known) : IRegionMessage;

/// <summary>The plan, if it is newer than the requester's.</summary>
/// <param name="Plan">The plan; null if it is not newer.</param>
internal sealed record PlanUpdate(RegionPlan? Plan) : IRegionMessage
{
    /// <summary>True if a query was answered by a node that its own plan has at another address. That plan may be a copy.</summary>
    [OmittedWhileEmpty]
    public bool IsFromMovedNode { get; init; }

    /// <summary>True if the requester need not log a heartbeat; see <see cref="PlanState.IsPaused"/>.</summary>
    [OmittedWhileEmpty]
    public bool IsPaused { get; init; }

    /// <summary>In the reply to <see cref="GetPlan"/>, the last used or skipped shard number; zero from version 1.2.0.</summary>
    [OmittedWhileEmpty]
    public int LastShard { get; init; }
}

/// <summary>An operator's unconditional query for the plan.</summary>
internal sealed record ShowPlan : IRegionMessage;

/// <summary>Requests a page of a plan that is too large for one reply. The reply is a <see cref="PlanPage"/>.</summary>
/// <param name="Offset">The page's offset in the bytes of a <see cref="PackedPlan"/>.</param>
/// <param name="MaxBytes">The maximum page size.</param>
internal sealed record ReadPlan(int Offset, [property: JsonPropertyName("MostBytes")] int MaxBytes) : IRegionMessage;

/// <summary>A page of the current plan.</summary>
/// <param name="Stamp">Pages belong together if their stamps are equal.</param>
/// <param name="Length">The total length of all pages.</param>
/// <param name="Bytes">The content of this page.</param>
internal sealed record PlanPage(long Stamp, int Length, byte[] Bytes) : IRegionMessage
{
    /// <inheritdoc cref="PlanUpdate.IsFromMovedNode" />
    [OmittedWhileEmpty]
    public bool IsFromMovedNode { get; init; }

    /// <inheritdoc cref="PlanUpdate.LastShard" />
    [OmittedWhileEmpty]
    public int LastShard { get; init; }
}
