using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;

namespace Akka.Smr.Topics;

/// <summary>Says how long a topic keeps its records. Ages count from the append, and only while the group has a leader.</summary>
public sealed record TopicOptions
{
    /// <summary>True to keep only the latest record of each key. A record with a null value, a tombstone, deletes its key.</summary>
    public bool Compact { get; init; }

    /// <summary>
    /// The age at which records are deleted, or <see cref="Timeout.InfiniteTimeSpan"/>. Null means 7 days, or no limit if the topic is
    /// compacted.
    /// </summary>
    public TimeSpan? Retention { get; init; }

    /// <summary>The size of a partition beyond which its oldest records are deleted; null for no limit.</summary>
    public long? RetentionBytes { get; init; }

    /// <summary>The age at which a record is compacted. A reader that lags less sees every record. The default is 10 minutes.</summary>
    public TimeSpan CompactionLag { get; init; } = TimeOf(TopicDefaults.Config.CompactionLagMs);

    /// <summary>The time for which a tombstone stays after it was compacted. The default is 1 day.</summary>
    public TimeSpan TombstoneRetention { get; init; } = TimeOf(TopicDefaults.Config.TombstoneRetentionMs);

    internal static TopicOptions From(TopicConfig config) => new()
    {
        Compact = config.Compact,
        Retention = config.Delete ? TimeOf(config.RetentionMs) : Timeout.InfiniteTimeSpan,
        RetentionBytes = config is { Delete: true, RetentionBytes: >= 0 } ? config.RetentionBytes : null,
        CompactionLag = TimeOf(config.CompactionLagMs),
        TombstoneRetention = TimeOf(config.TombstoneRetentionMs),
    };

    internal TopicConfig ToConfig()
    {
        var retention = (long?)Retention?.TotalMilliseconds ?? (Compact ? -1 : TopicDefaults.Config.RetentionMs);
        return new TopicConfig
        {
            Compact = Compact,
            Delete = !Compact || retention >= 0 || RetentionBytes >= 0,
            RetentionMs = retention,
            RetentionBytes = RetentionBytes ?? -1,
            CompactionLagMs = (long)CompactionLag.TotalMilliseconds,
            TombstoneRetentionMs = (long)TombstoneRetention.TotalMilliseconds,
        };
    }

    private static TimeSpan TimeOf(long milliseconds) =>
        TimeSpan.FromMilliseconds(Math.Min(milliseconds, long.MaxValue / TimeSpan.TicksPerMillisecond));
}
