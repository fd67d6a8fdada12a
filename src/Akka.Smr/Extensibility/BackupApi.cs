using Akka.Smr.Clients;
using Akka.Smr.Clients.Backups;
using Akka.Smr.Model.Settings;
using Akka.Smr.Node.Backups;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Runtime;

namespace Akka.Smr.Extensibility;

/// <summary>Writes the backups of one region, and reads the file from which it is restored. The region's plan is opaque here.</summary>
[ExtensionApi]
internal sealed class BackupApi(Smr smr, string region)
{
    private readonly RestoreAudit _audit = RestoreAudit.Of(smr.System);
    private readonly RestoreTarget _target = new(region, IsRegion: true);

    /// <summary>Returns the plan of a region in any backup. Throws <see cref="InvalidDataException"/> if it has none.</summary>
    public static byte[] PlanIn(string file, string region)
    {
        var manifest = BackupArchive.Open(ValueText.ExpandHome(file)).Manifest;
        return manifest.PlanOf(region)
            ?? throw new InvalidDataException($"The file has no region \"{region}\". It holds {manifest.ListContents()}.");
    }

    /// <summary>Includes the region in the node's backups, and starts the schedule in the settings of its groups.</summary>
    public void Register(IBackupRegion source, GroupSettings groups)
    {
        smr.BackupRegions[region] = source;
        BackupScheduler.Start(smr.System, $"smr-region-backups-{region}", groups with { Region = region }, ToFile);
        ArchiveScheduler.Start(smr, ArchiveSubject.OfRegion(smr, region), groups);
    }

    public Task<BackupInfo> ToFile(string file, BackupOptions options, CancellationToken cancellationToken) =>
        BackupWriter.ToFile(smr.System, file, stream => Write(stream, options, cancellationToken), cancellationToken);

    public Task<BackupInfo> ToStream(Stream destination, BackupOptions options, CancellationToken cancellationToken) =>
        BackupWriter.Logged(smr.System, "a stream", Write(destination, options, cancellationToken));

    /// <summary>Records that the region has started on this node, with its <c>restore-from</c> or an empty string.</summary>
    public void OnStarted(string restoreFrom, DateTimeOffset? time) => _audit.OnStarted(_target, restoreFrom, time);

    /// <summary>Describes a restore setting that has no effect, and so must prevent a bootstrap; null if there is none.</summary>
    public string? FindUnusedSetting(string restoreFrom, GroupSettings groups) =>
        restoreFrom.Length == 0 ? _audit.ObstacleFor(_target, groups) : _audit.ObstacleToInheritedFile(_target, restoreFrom);

    /// <summary>Sets or clears <see cref="GroupStatus.RestoreWarning"/> for all groups of the region.</summary>
    public void SetRestoreWarning(string? warning) => NodeWarnings.Of(smr.System).Set(_target.WarningOwner, WarningKinds.Restore, warning);

    /// <summary>Finds the backup or segment, and the region's plan. Throws <see cref="InvalidDataException"/> if it has none.</summary>
    public (string Id, string File, DateTimeOffset? CutAt, byte[] Plan) OpenForRestore(string file, DateTimeOffset? time)
    {
        var point = RestorePoint.Peek(file, time);
        var manifest = point.File.Manifest;
        return (point.Id, point.Location, point.Time, manifest.PlanOf(region) ?? throw new InvalidDataException(manifest.Region is not null
            ? $"It is a backup of {manifest.ListContents()}, and can be restored only under that name."
            : "It is the backup of a single group. Take a region's backup with RegionClient.Backup."));
    }

    private Task<BackupInfo> Write(Stream destination, BackupOptions options, CancellationToken cancellationToken) =>
        new CombinedBackup(smr, options, cancellationToken).OfRegion(region, destination);
}
