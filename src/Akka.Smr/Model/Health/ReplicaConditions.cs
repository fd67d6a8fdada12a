namespace Akka.Smr.Model.Health;

/// <summary>Interprets a replica's status in the same way for the health checks, the dashboard and the tool.</summary>
internal static class ReplicaConditions
{
    /// <summary>Ends the fault of a handler that is stuck in a historical query. Version 1.1.0 sends it too, so never change it.</summary>
    public const string HistoricalQueryRemedy = "It runs for a historical query, and delays only other such queries. Fix the handler.";

    /// <summary>Returns true if the live state machine works. A historical query runs on a copy, which may be stuck meanwhile.</summary>
    public static bool AppliesEntries(this GroupStatus status) => status.IsHealthy
        || (status is { FaultKind: ReplicaFault.HandlerStuck, Fault: { } fault }
            && fault.EndsWith(HistoricalQueryRemedy, StringComparison.Ordinal));

    /// <summary>Returns the most urgent problem that leaves the replica in service but needs an operator; null if there is none.</summary>
    public static string? Warning(this GroupStatus status) =>
        status.PartialTransactions ?? (status.SnapshotFault is { } reason ? $"The snapshot failed: {reason}" : null)
        ?? status.CopyWarning ?? status.UpgradeWarning ?? status.ScheduledWorkFault ?? status.SerializationLoss ?? status.RestoreWarning;

    /// <summary>Returns true if the replica counts towards a commit. A follower does so even if its state machine has stopped.</summary>
    public static bool Replicates(this GroupStatus status) =>
        status.AppliesEntries() || status is { Role: RoleNames.Follower, FaultKind: ReplicaFault.Diverged or ReplicaFault.HandlerStuck };
}
