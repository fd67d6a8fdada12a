namespace Akka.Smr.Model.Health;

/// <summary>Interprets a replica's status in the same way for the health checks, the dashboard and the tool.</summary>
internal static class ReplicaConditions
{
    /// <summary>Returns the most urgent problem that leaves the replica in service but needs an operator; null if there is none.</summary>
    public static string? Warning(this GroupStatus status) =>
        status.SnapshotFault is { } reason
            ? $"The snapshot failed: {reason}"
            : status.CopyWarning ?? status.ScheduledWorkFault ?? status.SerializationLoss ?? status.RestoreWarning;

    /// <summary>Returns true if the replica counts towards a commit. A follower does so even if its state machine has stopped.</summary>
    public static bool Replicates(this GroupStatus status) =>
        status.IsHealthy || status is { Role: RoleNames.Follower, FaultKind: ReplicaFault.Diverged or ReplicaFault.HandlerStuck };
}
