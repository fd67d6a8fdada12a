namespace Akka.Smr;

/// <summary>The schedule and the limits of the backups of a group or region: the <c>backup</c> section.</summary>
public sealed record BackupSettings
{
    /// <summary>The directory or URL to which this node writes scheduled backups; empty for no schedule. Nodes may share it.</summary>
    public string Directory { get; init; } = "";

    /// <summary>A scheduled backup starts when the newest one in the directory is this old.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromDays(1);

    /// <summary>The number of scheduled backups to keep. Older ones are deleted after a new one has been verified.</summary>
    public int Keep { get; init; } = 7;

    /// <summary>
    /// The new log entries are copied to the directory this often, so that a time can be restored. Zero for no archive. Unless it is set,
    /// only a group or region that follows the cluster on folders is archived, every 10 s while its log grows.
    /// </summary>
    public TimeSpan ArchiveInterval { get => ExplicitArchiveInterval ?? TimeSpan.Zero; init => ExplicitArchiveInterval = value; }

    /// <summary><see cref="ArchiveInterval"/> if it was set, and null for <c>auto</c>.</summary>
    internal TimeSpan? ExplicitArchiveInterval { get; init; }

    /// <summary>The longest time for which one attempt to back up a region delays a shard's commands.</summary>
    internal TimeSpan MaxPause { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>A replica releases the data of a backup when the caller has been silent for this long.</summary>
    internal TimeSpan PinTimeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The directory of the founding markers: <see cref="Directory"/>, or else that of the cluster's backups; empty for no marker. It is
    /// filled in when the group or region starts.
    /// </summary>
    internal string MarkerDirectory { get; init; } = "";
}
