using System.Text.Json.Serialization;
using Akka.Event;
using Akka.Smr.Protocol.Backups;

namespace Akka.Smr.Protocol.Messages;

/// <summary>To the guardian of a node: reply with a <see cref="NodeInventory"/>.</summary>
/// <param name="Number">Identifies the node within one survey.</param>
internal sealed record GetInventory(int Number) : ISmrMessage, IDeadLetterSuppression;

/// <summary>The groups and regions that a node has started, as replicas or as proxies.</summary>
/// <param name="Number">The number of the request.</param>
/// <param name="Groups">The groups outside regions.</param>
/// <param name="Regions">The regions.</param>
internal sealed record NodeInventory(int Number, IReadOnlyList<InventoryGroup> Groups, IReadOnlyList<string> Regions)
    : ISmrMessage, IDeadLetterSuppression
{
    /// <summary>Stands for the answer of a node that is running, but has not started Akka.Smr. It is never sent.</summary>
    public static NodeInventory WithoutPlugin { get; } = new(-1, [], []) { IsStarting = true };

    /// <summary>The node's data of each of those groups and regions; null from version 1.2.0.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<PartReport>? Parts { get; init; }

    /// <summary>True if the node's program may be about to start further groups and regions.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsStarting { get; init; }

    /// <inheritdoc cref="LocalReplicas.HasAdmittedMember" />
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasAdmittedMember { get; init; }

    /// <summary>The node's roles; null outside Akka.Cluster.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Roles { get; init; }

    /// <summary>True from the start of a cluster node's shutdown until its proxies have closed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsStopping { get; init; }

    /// <summary>True if the node is unready because of its <see cref="FailedReplicas"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasFailed { get; init; }

    /// <summary>See <see cref="ClusterObservations.Departed"/>; null if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Departed { get; init; }

    /// <summary>Returns the groups and regions.</summary>
    public IEnumerable<RestoreTarget> ListStarted() => Groups.Select(static group => new RestoreTarget(group.Name, IsRegion: false))
        .Concat(Regions.Select(static region => new RestoreTarget(region, IsRegion: true)));

    public PartReport? Find(RestoreTarget part) => Parts?.FirstOrDefault(one => one.Name == part.Name && one.IsRegion == part.IsRegion);

    /// <summary>Returns the node's data of a group or region.</summary>
    /// <remarks>
    /// A node of version 1.2.0 is taken to have all that it has started. If a refused member counted as absent, its group would seem to be
    /// in a rollout, which excuses it from readiness and backups.
    /// </remarks>
    public PartState StateOf(RestoreTarget part) =>
        Find(part)?.State ?? (ListStarted().Contains(part) ? PartState.Data : IsStarting ? PartState.Unknown : PartState.Absent);
}

/// <summary>A node's data of a group or region. That of a region is the highest among its replicas.</summary>
internal enum PartState
{
    /// <summary>The node's program does not start it. The storage may have data from an earlier release.</summary>
    Absent = 0,

    /// <summary>The node runs no replica.</summary>
    Proxy = 1,

    /// <summary>The replica has no data, and no sign that the group has ever existed.</summary>
    Empty = 2,

    /// <summary>The storage has not been read yet, or a backup is about to be restored.</summary>
    Unknown = 3,

    /// <summary>The group has existed, but the replica has none of its data.</summary>
    Outside = 4,

    /// <summary>The replica has data.</summary>
    Data = 5,
}

/// <summary>A group or region in <see cref="NodeInventory.Parts"/>.</summary>
/// <param name="Name">Its name.</param>
/// <param name="IsRegion">True for a region.</param>
/// <param name="State">The node's data of it.</param>
/// <param name="Members">The distinct <see cref="LocalReplica.Members"/> of its replicas, or the member list of a proxy.</param>
/// <param name="HasLeader">True if the node has data, and all its replicas know a leader.</param>
internal sealed record PartReport(
    string Name, bool IsRegion, PartState State, IReadOnlyList<IReadOnlyList<string>> Members, bool HasLeader)
{
    /// <summary>The <see cref="LocalReplica.CommitQuorum"/> of a group. A region has none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int CommitQuorum { get; init; }

    /// <summary>True if the node's replica is a witness.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsWitness { get; init; }

    /// <summary>
    /// The cluster role of the nodes that may be members of the group, or of the region's coordinator group; empty for all nodes. It is
    /// null if this node has a member list, is a member itself, or is at a standby.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? MemberRole { get; init; }

    /// <summary>True if this node, or one that it has asked, has seen it running in their Akka.Cluster.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasExisted { get; init; }

    /// <summary>True if the node has <c>follow-cluster</c> and may run replicas, even if it is a spare now.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Follows { get; init; }

    /// <summary>The zone of a node that may hold a slot; null if it has none, and before version 2.1.0.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Zone { get; init; }

    /// <summary>True if the node reports a problem with the slots, such as a database that it cannot reach.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasSlotProblem { get; init; }
}

/// <summary>A group in a <see cref="NodeInventory"/>.</summary>
/// <param name="Name">The group's name.</param>
/// <param name="Addresses">The members in the node's settings, and the node itself if it has a replica.</param>
internal sealed record InventoryGroup(string Name, IReadOnlyList<string> Addresses);
