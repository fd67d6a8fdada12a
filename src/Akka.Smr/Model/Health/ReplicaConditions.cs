namespace Akka.Smr.Model.Health;

/// <summary>Interprets a replica's status in the same way for the health checks, the dashboard and the tool.</summary>
internal static class ReplicaConditions
{
    /// <summary>Returns the words that follow the name of a member with such a disk.</summary>
    public static string StateOf(SmrDiskCondition disk) => disk switch
    {
        SmrDiskCondition.Slow => "has a slow disk",
        SmrDiskCondition.Failing => "has a failing disk",
        SmrDiskCondition.Low => "is low on disk space",
        SmrDiskCondition.Full => "has a full disk",
        _ => "has a healthy disk",
    };

    /// <summary>Returns true if the live state machine works. A historical query runs on a copy, which may be stuck meanwhile.</summary>
    public static bool AppliesEntries(this GroupStatus status) => status.IsHealthy || status.FaultCode == ReasonCode.StuckHistoricalQuery;

    /// <summary>Returns the most urgent problem that leaves the replica in service but needs an operator; null if there is none.</summary>
    public static string? Warning(this GroupStatus status) =>
        status.PartialTransactions ?? (status.SnapshotFault is { } reason ? $"The snapshot failed: {reason}" : null)
        ?? status.Storage?.Repair ?? status.Storage?.Corruption ?? status.Storage?.DiskWarning ?? status.Storage?.MemoryWarning
        ?? status.VersionWarning ?? status.CopyWarning ?? status.UpgradeWarning ?? status.ScheduledWorkFault ?? status.SerializationLoss
        ?? status.RestoreWarning ?? status.ArchiveWarning ?? status.BackupWarning ?? status.PackageWarning;

    /// <summary>Returns true if the node follows the cluster, and its replica is no voter, or is starting, without a fault.</summary>
    public static bool IsSpareOrJoining(this GroupStatus status) => status switch
    {
        { Following: null } => false,
        { FaultKind: ReplicaFault.NotAMember } or { Fault: null, Role: RoleNames.Recovering or RoleNames.Founding } => true,
        _ => status.Fault is null && !status.Members.Any(member => member.Name == status.Node && member.Votes()),
    };

    /// <summary>Returns true if the replica counts towards a commit. A follower does so even if its state machine has stopped.</summary>
    public static bool Replicates(this GroupStatus status) =>
        status.AppliesEntries() || status is { Role: RoleNames.Follower, FaultKind: ReplicaFault.Diverged or ReplicaFault.HandlerStuck };
}
