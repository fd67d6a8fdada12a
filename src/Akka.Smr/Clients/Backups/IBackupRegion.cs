using Akka.Smr.Runtime;

namespace Akka.Smr.Clients.Backups;

/// <summary>A region's part in a backup. A call that fails throws <see cref="SmrRejectedException"/>.</summary>
[ExtensionApi]
internal interface IBackupRegion
{
    /// <summary>The group of the journal that holds the region's history; empty for none.</summary>
    string History { get; }

    /// <summary>The group that holds the region's plan.</summary>
    SmrClient Coordinator { get; }

    /// <summary>The members' addresses of each group in this node's plan. Without one, and at a standby, only the coordinator's.</summary>
    IEnumerable<IReadOnlyList<string>> PlannedMembers { get; }

    /// <summary>Returns the region's current shards, from a linearizable read.</summary>
    Task<BackupScope> Describe(CancellationToken cancellationToken);
}

/// <summary>The shards of a region before a cut.</summary>
/// <param name="Plan">The region's own description of its shards, for the manifest.</param>
/// <param name="Shards">The shards that can have data.</param>
/// <param name="Confirm">Is called after the cut. It throws if the plan has changed.</param>
[ExtensionApi]
internal sealed record BackupScope(byte[] Plan, IReadOnlyList<SmrClient> Shards, Func<Task<BackupPartners>> Confirm)
{
    /// <summary>The addresses of the region's nodes.</summary>
    public IReadOnlyList<string> Nodes { get; init; } = [];
}

/// <summary>The regions and groups that must be restored to the same moment as a region.</summary>
/// <param name="Partners">The regions with which it has shared a transaction.</param>
/// <param name="Histories">The journals that the nodes of its shards name as its history, which the settings of a proxy may lack.</param>
/// <param name="CalledRegions">The regions that it has called, or that have called it.</param>
/// <param name="CallingActors">The replicated actors that have called it.</param>
[ExtensionApi]
internal sealed record BackupPartners(
    IReadOnlyList<string> Partners, IReadOnlyList<string> Histories, IReadOnlyList<string> CalledRegions,
    IReadOnlyList<string> CallingActors);
