namespace Akka.Smr.Model.Settings;

/// <summary>
/// The defaults of a group's large size limits. They scale with the memory available to .NET, which in a container is less than the
/// machine's, so that the log cannot exhaust the memory of a small node. They may differ between members.
/// </summary>
/// <param name="AvailableBytes">The memory available to .NET in this process.</param>
internal readonly record struct MemoryDefaults(long AvailableBytes)
{
    // The limits in the reference configuration of regions.
    private const long ShardLogBytes = 64L << 20;
    private const long MaxShardPartBytes = 16L << 20;
    private const long ShardTrailingBytes = 4L << 20;

    private const long MaxLogBytes = 256L << 20;
    private const long MaxPartBytes = MaxLogBytes / 4;
    private const int MaxReplayRecords = 64;
    private const long MinBytes = 1L << 20;
    private const long AmpleBytes = 2L << 30;

    /// <summary>The defaults for this process.</summary>
    public static MemoryDefaults Current { get; } = new(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);

    /// <summary>The log size limit: an eighth of the available memory.</summary>
    public long LogBytes => Math.Clamp(AvailableBytes / 8, MinBytes, MaxLogBytes);

    /// <summary>The limit for parts of the log and for pending requests: a quarter of the log size limit.</summary>
    public long PartBytes => Math.Clamp(AvailableBytes / 32, MinBytes, MaxPartBytes);

    /// <summary>The number of journal records that are read at a time: as many as the log could hold, at 1 MiB each.</summary>
    public int ReplayRecords => (int)Math.Min(MaxReplayRecords, LogBytes >> 20);

    /// <summary>Like <see cref="PartBytes"/>, for a shard.</summary>
    public long ShardPartBytes => Math.Min(MaxShardPartBytes, PartBytes);

    /// <summary>Reduces the log limits of shards in a small process. They depend on each other, so all must have their defaults.</summary>
    public GroupSettings ForShards(GroupSettings groups)
    {
        var hasDefaults = groups is { Tables.ExplicitOverlayBytes: null, MaxPendingBytes: MaxShardPartBytes, PastEntries: 0 }
            && groups.Raft is { MaxLogBytes: ShardLogBytes, TrailingBytes: ShardTrailingBytes }
            && groups.Raft is { MaxUncommittedBytes: MaxShardPartBytes, SnapshotAfterBytes: MaxShardPartBytes };
        if (!hasDefaults || 2L * groups.MaxCommandBytes > ShardPartBytes)
            return groups;
        var raft = groups.Raft with
        {
            // This and MaxUncommittedBytes limit the size of a decision, which must not depend on the leader's memory.
            MaxLogBytes = Math.Clamp(LogBytes, groups.Raft.MaxUncommittedBytes, ShardLogBytes),
            SnapshotAfterBytes = ShardPartBytes,
            TrailingBytes = Scaled(ShardTrailingBytes),
        };
        return groups with { MaxPendingBytes = ShardPartBytes, Raft = raft };
    }

    /// <summary>Returns true if no setting has changed the size of a group's log, so that the process's budget may limit it.</summary>
    public bool HasDefaultLog(GroupSettings settings)
    {
        var limits = (settings.Raft.MaxLogBytes, settings.Raft.SnapshotAfterBytes, settings.Raft.TrailingBytes);
        return settings.PastEntries == 0 && (limits == LogOf(settings) || limits == new MemoryDefaults(AmpleBytes).LogOf(settings));
    }

    /// <summary>Like <see cref="HasDefaultLog"/>, for the pending requests of a proxy.</summary>
    public bool HasDefaultQueue(GroupSettings settings) => settings.Region.Length > 0
        ? settings.MaxPendingBytes == MaxShardPartBytes || settings.MaxPendingBytes == ShardPartBytes
        : settings.MaxPendingBytes == PartBytes;

    /// <summary>
    /// Returns the size to which a large state may raise <c>raft.snapshot-after-bytes</c>. It is zero except in a shard with the default
    /// limits. The log's limit then stays within an eighth of the memory.
    /// </summary>
    public long MaxSnapshotAfterBytes(GroupSettings settings) =>
        settings is { IsShard: true, PastEntries: 0, Raft: { MaxLogBytes: ShardLogBytes, SnapshotAfterBytes: MaxShardPartBytes } }
            ? AvailableBytes / 32
            : 0;

    /// <summary>Reduces a limit that each of many shards has, in proportion to the memory below 2 GiB.</summary>
    public long Scaled(long limit) => Math.Max(1, limit * Math.Min(AvailableBytes, AmpleBytes) / AmpleBytes);

    /// <summary>Returns a warning if the limits that the budget does not govern are too large for the memory; otherwise null.</summary>
    public string? WarningFor(GroupSettings settings)
    {
        List<(string Key, long Bytes)> limits = [];
        if (!HasDefaultLog(settings))
            limits.Add(("raft.max-log-bytes", settings.Raft.MaxLogBytes));
        if (!HasDefaultQueue(settings))
            limits.Add(("max-pending-bytes", settings.MaxPendingBytes));
        limits.Add(("sessions.max-reply-bytes", settings.Sessions.MaxReplyBytes));
        var totalBytes = limits.Sum(static limit => limit.Bytes);
        return totalBytes <= AvailableBytes / 2
            ? null
            : $"akka.smr.groups.{settings.Name}: {string.Join(", ", limits.Select(static limit => $"{limit.Key} = {limit.Bytes}"))} "
                + $"(the same on all members) may take {totalBytes} bytes in addition to the state, which is more than half of the "
                + $"{AvailableBytes} bytes available to .NET in this process. Give the process more memory, or lower these limits.";
    }

    private (long Max, long SnapshotAfter, long Trailing) LogOf(GroupSettings settings) => settings.Region.Length > 0
        ? (Math.Clamp(LogBytes, MaxShardPartBytes, ShardLogBytes), ShardPartBytes, Scaled(ShardTrailingBytes))
        : (LogBytes, PartBytes, PartBytes);
}
