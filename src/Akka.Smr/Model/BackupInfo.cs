namespace Akka.Smr;

/// <summary>A description of a backup of a group, a region or a cluster.</summary>
public sealed record BackupInfo
{
    /// <summary>Identifies the backup. Copies of a file have the same id.</summary>
    public required string Id { get; init; }

    /// <summary>The version of the file format. Format 1 is not compressed, and holds only the most recent events.</summary>
    public int Format { get; init; }

    /// <summary>The region's name; null for the backup of a single group or of a cluster.</summary>
    public string? Region { get; init; }

    /// <summary>True for the backup of all groups and regions of a cluster.</summary>
    public bool IsOfCluster { get; init; }

    /// <summary>The names of all regions that can be restored from the file.</summary>
    public IReadOnlyList<string> Regions => [.. Groups.Select(static group => group.Region).OfType<string>().Distinct()];

    /// <summary>
    /// The groups and regions that the backup has left out: those in <see cref="BackupOptions.Except"/>, those that could not serve
    /// because a rolling update was adding or removing them, and the partners of calls that the node could not reach.
    /// </summary>
    public IReadOnlyList<string> Omitted { get; init; } = [];

    /// <summary>
    /// The addresses of the nodes that have not listed their groups for a cluster's backup. The backup lacks any group or region that only
    /// they know. None is missing if all nodes start the same ones, or if the caller's settings name all.
    /// </summary>
    public IReadOnlyList<string> SilentNodes { get; init; } = [];

    /// <summary>The time at which the backup was taken.</summary>
    public DateTimeOffset TakenAt { get; init; }

    /// <summary>The size of the file.</summary>
    public long FileBytes { get; init; }

    /// <summary>The shards of each region in order, and then the groups outside regions.</summary>
    public IReadOnlyList<GroupBackupInfo> Groups { get; init; } = [];
}

/// <summary>The position and size of one group or shard in a backup. Sizes are those before compression.</summary>
public sealed record GroupBackupInfo
{
    /// <summary>The group's name; empty in format 1. Shard 7 of the region "orders" is the group "orders.7".</summary>
    public required string Group { get; init; }

    /// <summary>The region of a shard; null for any other group.</summary>
    public string? Region { get; init; }

    /// <summary>The index of the snapshot. <see cref="GroupSettings.RestoreAt"/> is never lower.</summary>
    public long SnapshotIndex { get; init; }

    /// <summary>The last log index in the backup.</summary>
    public long Index { get; init; }

    /// <summary>The term of that entry; zero if the data came from version 1.0.0.</summary>
    public long Term { get; init; }

    /// <summary>
    /// True if a leader confirmed that the backup holds every acknowledged command and only committed entries. Format 1 does not record
    /// this, so it is false there.
    /// </summary>
    public bool IsConfirmed { get; init; }

    /// <summary>The size of the snapshot, including the tables of a state on disk.</summary>
    public long SnapshotBytes { get; init; }

    /// <summary>The size of the log entries after the snapshot.</summary>
    public long LogBytes { get; init; }

    /// <summary>The size of the stored events. The most recent events are part of the snapshot or the log, and do not count.</summary>
    public long EventBytes { get; init; }

    /// <summary>
    /// A lower bound for the sequence number of the last event: the backup's last entries may publish more. Zero for none or unknown.
    /// </summary>
    public long LastEvent { get; init; }

    internal long TotalBytes => SnapshotBytes + LogBytes + EventBytes;
}
