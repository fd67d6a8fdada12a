namespace Akka.Smr.Model.Settings;

/// <summary>Validates <see cref="SmrSettings"/>.</summary>
internal static class SmrSettingsValidator
{
    public static void Check(SmrSettings settings)
    {
        var errors = new ValidationErrors("akka.smr");
        errors.Require(
            settings.NodeName.Length == 0 || GroupSettingsValidator.IsMemberName(settings.NodeName), "node-name", settings.NodeName,
            GroupSettingsValidator.MemberNameRule);
        errors.Between("hand-over-timeout", settings.HandOverTimeout, TimeSpan.Zero, TimeSpan.FromSeconds(60));
        errors.Between("stop-snapshot-timeout", settings.StopSnapshotTimeout, TimeSpan.Zero, TimeSpan.FromMinutes(10));
        errors.Between("form-cluster-after", settings.FormClusterAfter, TimeSpan.Zero, TimeSpan.FromHours(1));
        errors.Between("pulse-interval", settings.PulseInterval, TimeSpan.FromMilliseconds(10), TimeSpan.FromSeconds(10));
        errors.Require(
            settings.PulseTimeout >= 3 * settings.PulseInterval && settings.PulseTimeout <= TimeSpan.FromMinutes(1), "pulse-timeout",
            settings.PulseTimeout,
            $"it must be at least three times pulse-interval, {ValidationErrors.Show(settings.PulseInterval)}, so that one lost reply does "
            + $"not count as a node failure, and at most 60 s");
        errors.Between("unreachable-log-interval", settings.UnreachableLogInterval, TimeSpan.Zero, TimeSpan.FromDays(1));
        errors.Require(settings.CompressionMinBytes >= 64, "compression-min-bytes", settings.CompressionMinBytes, "it must be at least 64");
        errors.BackupLocation("backup.directory", settings.Backup.Directory);
        errors.Between("backup.interval", settings.Backup.Interval, TimeSpan.FromSeconds(1), TimeSpan.FromDays(366));
        errors.Between("backup.keep", settings.Backup.Keep, 1, 100_000);
        GroupSettingsValidator.CheckArchive(settings.Backup.ArchiveInterval, settings.Backup.Directory, errors);
        errors.Throw();
    }
}
