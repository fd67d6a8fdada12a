using System.Text.Json.Serialization;
using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates.Placement;

/// <summary>
/// The placement plan of a region: which shard holds each slice, and which nodes host each shard. The plan is replicated. All nodes
/// converge on it, and an older version never replaces a newer one.
/// </summary>
public sealed record RegionPlan : IRegionMessage
{
    /// <summary>Increases with every change.</summary>
    public long Version { get; init; }

    /// <summary>The target number of members per group.</summary>
    public int Replicas { get; init; }

    /// <summary>True if an operator has paused automatic moves.</summary>
    public bool IsHeld { get; init; }

    /// <summary>True if the shards replicate decisions, or switch to them; see <see cref="RegionClient.GetDecisions"/>.</summary>
    [OmittedWhileEmpty]
    public bool ReplicatesDecisions { get; init; }

    /// <summary>The nodes that may host replicas, sorted by name.</summary>
    public IReadOnlyList<RegionNode> Nodes { get; init; } = [];

    /// <summary>
    /// The groups, sorted by number. Group 0, the coordinator group, stores this plan and has no aggregates; the others are the shards. A
    /// region without shards is still waiting for its initial nodes. A shard that was merged into another remains without slices: it keeps
    /// its events and is reused by the next split. The numbers can have gaps, so a number is not an index into this list.
    /// </summary>
    public IReadOnlyList<RegionGroup> Groups { get; init; } = [];

    /// <summary>For each of the 1,024 slices the number of the group that holds its aggregates; empty while there are no shards.</summary>
    public IReadOnlyList<int> Slices { get; init; } = [];

    /// <summary>The handovers in progress. <see cref="Slices"/> names the source shard until a handover is complete.</summary>
    [OmittedWhileEmpty]
    public IReadOnlyList<RegionHandover> Handovers { get; init; } = [];

    /// <summary>The <see cref="BackupInfo.Id"/> of the backup from which the region was restored; null if it was not restored.</summary>
    [OmittedWhileEmpty]
    public string? RestoredFrom { get; init; }

    /// <summary>
    /// True from a restore until <c>RegionClient.ResumeAfterRestore</c>. Timers and effects are suspended meanwhile, and no split or merge
    /// starts, because it could move them to a shard that is not suspended.
    /// </summary>
    [OmittedWhileEmpty]
    public bool IsSuspended { get; init; }

    /// <summary>True from the start of a recovery until <c>RegionClient.Recover</c> completes. Nothing moves meanwhile.</summary>
    [OmittedWhileEmpty]
    public bool IsRecovering { get; init; }

    /// <summary>The shards that a recovery has given up because no replica had survived, in order. Their numbers are not reused.</summary>
    [OmittedWhileEmpty]
    public IReadOnlyList<int> AbandonedShards { get; init; } = [];

    /// <summary>True while a restored region erases the aggregates that were purged after its backup, and serves none.</summary>
    [JsonInclude]
    [OmittedWhileEmpty]
    internal bool AwaitsErasures { get; init; }

    /// <summary>The stamp up to which the recorded erasures need no check. A later record may show that the storage is outdated.</summary>
    [JsonInclude]
    [OmittedWhileEmpty]
    internal long PurgedUpTo { get; init; }

    /// <summary>The site's term, if the preparation of a switch-over is the only reason for <see cref="IsRecovering"/>.</summary>
    [JsonInclude]
    [OmittedWhileEmpty]
    internal long? PreparedIn { get; init; }

    /// <summary>The initial shard count. Zero until the first handover, because it can be derived from the groups until then.</summary>
    [JsonInclude]
    [OmittedWhileEmpty]
    internal int FoundedWith { get; init; }

    /// <summary>True if the region was bootstrapped on disk, so that its shards split at a larger size by default.</summary>
    [JsonInclude]
    [OmittedWhileEmpty]
    internal bool HasLargeShards { get; init; }

    /// <summary>
    /// True if a shard gets commands and slices only once it has <see cref="RegionGroup.IsBootstrapped"/>. False while group 0 has a member
    /// of version 1.1.0 or earlier.
    /// </summary>
    [JsonInclude]
    [OmittedWhileEmpty]
    internal bool RecordsBootstraps { get; init; }

    /// <summary>Identifies the bootstrap of group 0 that has created this plan; null if version 1.1.0 or earlier has created it.</summary>
    [JsonInclude]
    [OmittedWhileEmpty]
    [JsonPropertyName("Origin")]
    internal string? BootstrapId { get; init; }

    /// <summary>The nodes that have had a plan of another bootstrap. The region serves nothing while any is listed.</summary>
    [JsonInclude]
    [OmittedWhileEmpty]
    internal IReadOnlyList<string> NodesWithOtherPlan { get; init; } = [];

    /// <summary>The rows of the region's subscribers, in the plan of a backup. They are empty in any other.</summary>
    [JsonInclude]
    [OmittedWhileEmpty]
    internal IReadOnlyList<SubscriberRow> SavedSubscribers { get; init; } = [];

    /// <summary>The groups other than group 0. This is no list, because their numbers can have gaps; see <see cref="Find(int)"/>.</summary>
    internal IEnumerable<RegionGroup> Shards => Groups.Where(static group => group.Number > 0);

    /// <summary>The highest number of a group.</summary>
    internal int LastNumber => Groups.Max(static group => group.Number);

    /// <summary>The initial shard count.</summary>
    internal int InitialShards => FoundedWith > 0 ? FoundedWith : Groups.Count - 1;

    /// <summary>True once the region has shards.</summary>
    internal bool IsFounded => Slices.Count > 0;

    /// <summary>True while a replica move or a handover is in progress.</summary>
    internal bool IsMoving => Handovers.Count > 0 || Groups.Any(static group => group.IsMoving);

    /// <summary>True if a node has changed its address, so that this may be the plan of a clone.</summary>
    internal bool HasMovedNodes => Nodes.Any(static node => (node.ArrivedAt ?? node.UnconfirmedSince) is not null);

    /// <summary>True if the region stops as a whole, so that no node can hand over its replicas.</summary>
    internal bool HasOnlyDepartingNodes => Nodes.Count > 0 && Nodes.All(static node => node.IsDeparting);

    /// <summary>Returns the node with this name, or null.</summary>
    internal RegionNode? Find(string node) => Nodes.FirstOrDefault(known => known.Name == node);

    /// <summary>Returns the group with this number, or null.</summary>
    internal RegionGroup? Find(int number) => Groups.FirstOrDefault(group => group.Number == number);

    /// <summary>Returns the number of members that a group has with enough nodes. A coordinator group of five may stay at three.</summary>
    internal int TargetSizeOf(RegionGroup group) => group.Number == 0 ? Math.Min(Replicas, 3) : Replicas;

    /// <summary>The slices of a shard, in order.</summary>
    internal IReadOnlyList<int> SlicesOf(int shard) => [.. Enumerable.Range(0, Slices.Count).Where(slice => Slices[slice] == shard)];

    /// <summary>Returns true if a shard is the source or target of a handover. A shard takes part in one handover at a time.</summary>
    internal bool IsHandingOver(int shard) => Handovers.Any(handover => handover.From == shard || handover.To == shard);

    /// <summary>Returns true if a node has left a shard, and its data of that shard holds nothing that a recovery has lost.</summary>
    internal bool MayErase(RegionGroup shard, string node) =>
        !IsRecovering && shard.HasLeft(node) && (shard.MembersSinceRecovery.Count == 0 || shard.MembersSinceRecovery.Contains(node));

    /// <summary>Returns the addresses of a group's members, except those with <see cref="RegionNode.IsAddressWithheld"/>.</summary>
    internal IReadOnlyList<string> AddressesOf(RegionGroup group) =>
        [.. group.Members.Select(Find).Where(static node => node is { IsAddressWithheld: false }).Select(static node => node!.Address)];

    /// <summary>Returns the addresses of a group's members; empty if there is no such group.</summary>
    internal IReadOnlyList<string> AddressesOf(int number) => Find(number) is { } group ? AddressesOf(group) : [];

    /// <summary>Returns the next version of the plan, with one group replaced.</summary>
    internal RegionPlan With(RegionGroup changed) =>
        this with { Version = Version + 1, Groups = [.. Groups.Select(group => group.Number == changed.Number ? changed : group)] };
}

/// <summary>A node that may host replicas of a region's groups.</summary>
/// <param name="Name">The node's member name in all groups.</param>
/// <param name="Address">The node's address.</param>
/// <param name="Zone">The node's failure domain; empty for none. The members of a group are placed in different zones if possible.</param>
public sealed record RegionNode(string Name, string Address, string Zone)
{
    /// <summary>True if the node was dismissed and must give up its replicas.</summary>
    public bool IsLeaving { get; init; }

    /// <summary>The time of the node's last logged heartbeat, in the cluster time of group 0. An idle region logs none.</summary>
    public TimeSpan HeardAt { get; init; }

    /// <summary>Until the region is bootstrapped, the id of the backup that the node restores; empty if it cannot read the file.</summary>
    [JsonInclude]
    [OmittedWhileEmpty]
    internal string? Backup { get; init; }

    /// <summary>
    /// True if the node is away, and has sent no heartbeat since another node changed its address. The plan may be that of a clone, and
    /// this node may be part of the source. So no request is sent to its address.
    /// </summary>
    [JsonInclude]
    [OmittedWhileEmpty]
    internal bool IsAddressWithheld { get; init; }

    /// <summary>The plan version that recorded this address; null if no node had changed its address by then.</summary>
    [JsonInclude]
    [OmittedWhileEmpty]
    internal long? ArrivedAt { get; init; }

    /// <summary>The first plan version since this node's last heartbeat in which another node changed its address; null for none.</summary>
    [JsonInclude]
    [OmittedWhileEmpty]
    internal long? UnconfirmedSince { get; init; }

    /// <summary>True if the node has announced its shutdown. Unlike <see cref="IsLeaving"/>, its next process clears it.</summary>
    [JsonInclude]
    [OmittedWhileEmpty]
    internal bool IsDeparting { get; init; }

    /// <summary>True if a departing node may be removed without a replacement. That waits until others could have departed too.</summary>
    [JsonInclude]
    [OmittedWhileEmpty]
    internal bool IsRemovable { get; init; }

    /// <summary>True if a departing node can no longer wait for the copies of its replicas.</summary>
    [JsonInclude]
    [OmittedWhileEmpty]
    internal bool IsOutOfTime { get; init; }

    /// <summary>True if the node is away, and Akka.Cluster has removed it. Its next heartbeat clears it.</summary>
    [JsonInclude]
    [OmittedWhileEmpty]
    internal bool IsLost { get; init; }
}

/// <summary>One group of a region.</summary>
/// <param name="Number">The group's number; 0 for the coordinator group.</param>
/// <param name="Members">The node names of the members. The first one is the preferred leader of a new group.</param>
public sealed record RegionGroup(int Number, IReadOnlyList<string> Members)
{
    /// <summary>The node that is being added as a member; null for none.</summary>
    public string? Joining { get; init; }

    /// <summary>The member to remove once no node is joining; null for none.</summary>
    public string? Leaving { get; init; }

    /// <summary>True if the membership has changed since the group was bootstrapped.</summary>
    public bool HasMoved { get; init; }

    /// <summary>True if the group was created for a split and is not yet known to have received a slice.</summary>
    [JsonInclude]
    [OmittedWhileEmpty]
    internal bool IsUnused { get; init; }

    /// <summary>True once the shard is known to have been bootstrapped. Its members then never bootstrap it again.</summary>
    [JsonInclude]
    [OmittedWhileEmpty]
    internal bool IsBootstrapped { get; init; }

    /// <summary>True if the group is bootstrapped from the backup <see cref="RegionPlan.RestoredFrom"/>.</summary>
    [JsonInclude]
    [OmittedWhileEmpty]
    internal bool IsRestored { get; init; }

    /// <summary>
    /// The nodes that have been members since a recovery placed the group; empty if none has. The data on any other node may hold commands
    /// that the recovery has lost.
    /// </summary>
    [JsonInclude]
    [OmittedWhileEmpty]
    internal IReadOnlyList<string> MembersSinceRecovery { get; init; } = [];

    /// <summary>
    /// The nodes outside the group that keep a superseded replica of it. They run that replica, so that it reports its fault and can be
    /// discarded. The group does not move to them.
    /// </summary>
    [JsonInclude]
    [OmittedWhileEmpty]
    internal IReadOnlyList<string> KeptOn { get; init; } = [];

    /// <summary>True if the removal of <see cref="Leaving"/> has started without waiting for <see cref="Joining"/>.</summary>
    [JsonInclude]
    [OmittedWhileEmpty]
    internal bool IsLeavingEarly { get; init; }

    internal bool IsMoving => Joining is not null || Leaving is not null;

    /// <summary>The node whose removal is in progress; null for none.</summary>
    internal string? Removing => Joining is null || IsLeavingEarly ? Leaving : null;

    /// <summary>Returns true if a node must run its replica. A node whose addition was cancelled may be a voter already.</summary>
    internal bool RunsOn(string node) => Needs(node) || Leaving == node;

    /// <summary>Returns true if a node must start its replica, even if that is superseded.</summary>
    internal bool StartsOn(string node) => RunsOn(node) || KeptOn.Contains(node);

    /// <summary>Returns true if a node can be chosen as a new member.</summary>
    internal bool CanMoveTo(string node) => !Members.Contains(node) && !KeptOn.Contains(node);

    /// <summary>Returns true if a node has a replica of the group or is joining it.</summary>
    internal bool Needs(string node) => Joining == node || Members.Contains(node);

    /// <summary>Returns true if a node may once have had a replica of the group and no longer has any role in it.</summary>
    internal bool HasLeft(string node) => HasMoved && !StartsOn(node);
}
