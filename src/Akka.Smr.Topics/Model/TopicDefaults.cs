using Akka.Smr.Topics.Protos;

namespace Akka.Smr.Topics.Model;

/// <summary>The settings of a topic that was created without any. They are part of the result of that command.</summary>
internal static class TopicDefaults
{
    /// <summary>A new copy of the defaults.</summary>
    public static TopicConfig Config => new()
    {
        Delete = true,
        RetentionMs = 7 * TimeSpan.MillisecondsPerDay,
        RetentionBytes = -1,
        CompactionLagMs = 10 * TimeSpan.MillisecondsPerMinute,
        TombstoneRetentionMs = TimeSpan.MillisecondsPerDay,
    };
}
