using Akka.Smr.Replicas.Lifecycle.Earlier;
using Akka.Smr.Storage.Ownership;

namespace Akka.Smr.Replicas.Lifecycle;

/// <summary>All that a starting replica knows once it has read its journal. It is the input of <see cref="StartupRules"/>.</summary>
/// <param name="Settings">The group's settings.</param>
/// <param name="Sites">The settings of the sites.</param>
internal sealed record StorageFacts(GroupSettings Settings, SiteSettings Sites)
{
    /// <summary>True if the journal has records of this member.</summary>
    public bool HasRecords { get; init; }

    /// <summary>True if the storage names its group. Storage that was emptied for a repair does so without records.</summary>
    public bool HasGroup { get; init; }

    /// <summary>True if the storage records whether a group or a region owns it.</summary>
    public bool RecordsOwnerKind { get; init; }

    /// <summary>The result of the search for a region's data; null until it was made.</summary>
    public RegionDataCheck.Completed? RegionData { get; init; }

    /// <summary>The state of its site that the node has stored; null until it was read.</summary>
    public StoredRoleReader.Result? StoredRole { get; init; }

    /// <summary>The members that have had records in the storage; null until they were read.</summary>
    public IReadOnlyList<string?>? Owners { get; init; }

    /// <summary>A table file of the group that belongs to another storage id; null for none.</summary>
    public string? OrphanedTableFile { get; init; }

    /// <inheritdoc cref="ReplicaContext.IsFollowed" />
    public bool IsFollowed { get; init; }

    /// <summary>True until the node's site has confirmed its role.</summary>
    public bool IsSiteStarting { get; init; }

    /// <summary>True if only the other site takes the group's commands.</summary>
    public bool IsAtOtherSite { get; init; }

    /// <inheritdoc cref="ReplicaContext.SiteObstacle" />
    public string? SiteObstacle { get; init; }

    /// <inheritdoc cref="GroupSettings.AwaitsPlan" />
    public bool AwaitsPlan { get; init; }

    /// <inheritdoc cref="Protocol.LocalReplicas.HasAdmittedMember" />
    public bool HasAdmittedMember { get; init; }

    /// <summary>True if a member of an existing group has contacted the replica.</summary>
    public bool HasSeenGroup { get; init; }

    /// <summary>True if this replica, or a member that it has heard from, expects a restore.</summary>
    public bool IsRestoreExpected { get; init; }

    /// <summary>True if all expected members, and all members of the node's other groups, have no data of the group.</summary>
    public bool IsConfirmedNew { get; init; }

    /// <summary>True if a node of the Akka.Cluster has seen the group, or the region of a coordinator group.</summary>
    public bool HasExistedInCluster { get; init; }

    /// <summary>True if a node that is up in the cluster has yet to deny that. A group with a member list waits for no such node.</summary>
    public bool LacksDenials { get; init; }
}
