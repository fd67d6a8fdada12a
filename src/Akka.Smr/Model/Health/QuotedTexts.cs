namespace Akka.Smr.Model.Health;

/// <summary>
/// Removes the texts that can quote an exception, an id or a value of the application. The descriptions of health checks need that,
/// because applications serve them without a login.
/// </summary>
internal static class QuotedTexts
{
    /// <summary>Replaces such a text.</summary>
    public const string Omitted = "\"smr status\" shows the details to operators.";

    /// <summary>Returns the status without them. A kind of fault counts as such a text unless it is listed here.</summary>
    public static GroupStatus WithoutQuotations(this GroupStatus status) => status with
    {
        Fault = status.FaultKind is ReplicaFault.None or ReplicaFault.StorageDamaged or ReplicaFault.DiskFault or ReplicaFault.Quarantined
            or ReplicaFault.NotAMember or ReplicaFault.TwoGroups or ReplicaFault.Fenced or ReplicaFault.Superseded
            or ReplicaFault.TwoHistories or ReplicaFault.CopiedStorage or ReplicaFault.UnsupportedUpgrade
            ? status.Fault
            : Instead(status.Fault, $"It has a fault ({status.FaultKind}). "),
        SnapshotFault = Instead(status.SnapshotFault, ""),
        UpgradeWarning = Instead(status.UpgradeWarning, "The trial of an upgrade has failed. "),
        ScheduledWorkFault = Instead(status.ScheduledWorkFault, "Timers or effects fail, or are set aside. "),
        ScheduledWorkLoss = Instead(status.ScheduledWorkLoss, "A timer or an effect's result was lost. "),
        PackageWarning = Instead(status.PackageWarning, "A reader of events or another package has a warning. "),
        SerializationLoss = Instead(status.SerializationLoss, "A member of a state or message does not survive serialization. "),

        // A corrupt file is reported with the persistence id of its data.
        Storage = status.Storage is not { } storage ? null : storage with
        {
            Repair = Instead(storage.Repair, "The replica is repairing its storage. "),
            Corruption = Instead(storage.Corruption, "Its storage has corrupt data. "),
        },
    };

    private static string? Instead(string? text, string summary) => text is null ? null : summary + Omitted;
}
