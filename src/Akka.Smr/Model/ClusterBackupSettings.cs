namespace Akka.Smr;

/// <summary>The schedule of the backups that hold all groups and regions: the section <c>akka.smr.backup</c>.</summary>
public sealed record ClusterBackupSettings
{
    /// <inheritdoc cref="BackupSettings.Directory" />
    public string Directory { get; init; } = "";

    /// <inheritdoc cref="BackupSettings.Interval" />
    public TimeSpan Interval { get; init; } = TimeSpan.FromDays(1);

    /// <inheritdoc cref="BackupSettings.Keep" />
    public int Keep { get; init; } = 7;

    /// <inheritdoc cref="BackupSettings.ArchiveInterval" />
    public TimeSpan ArchiveInterval { get => ExplicitArchiveInterval ?? TimeSpan.Zero; init => ExplicitArchiveInterval = value; }

    /// <inheritdoc cref="BackupOptions.Except" />
    public IReadOnlyList<string> Except { get; init; } = [];

    /// <inheritdoc cref="BackupSettings.ExplicitArchiveInterval" />
    internal TimeSpan? ExplicitArchiveInterval { get; init; }

    internal BackupSettings ToSchedule() =>
        new() { Directory = Directory, Interval = Interval, Keep = Keep, ExplicitArchiveInterval = ExplicitArchiveInterval };
}
