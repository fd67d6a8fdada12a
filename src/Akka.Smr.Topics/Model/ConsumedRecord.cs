using System.Text;

namespace Akka.Smr.Topics;

/// <summary>A record that was read from a topic.</summary>
/// <param name="Topic">The topic.</param>
/// <param name="Partition">The partition.</param>
/// <param name="Offset">The offset. Offsets ascend, and have gaps after compaction, transactions and forks.</param>
/// <param name="Timestamp">The producer's timestamp.</param>
/// <param name="Key">The key, or null.</param>
/// <param name="Value">The value; null for a tombstone.</param>
/// <param name="Headers">The headers.</param>
public sealed record ConsumedRecord(
    string Topic, int Partition, long Offset, DateTimeOffset Timestamp, byte[]? Key, byte[]? Value, IReadOnlyList<TopicHeader> Headers)
{
    /// <summary>Distinguishes the topic from earlier ones of its name, also after a new bootstrap.</summary>
    public long TopicId { get; init; }

    /// <summary>The key, decoded as UTF-8.</summary>
    public string? KeyText => Key is null ? null : Encoding.UTF8.GetString(Key);

    /// <summary>The reader's mark in this partition, for <see cref="TopicPosition.After"/>.</summary>
    public CompactionMark Compaction { get; init; }

    /// <summary>
    /// The offsets at which a new reader has begun in partitions that no longer start at zero, for <see cref="TopicPosition.After"/>.
    /// </summary>
    public IReadOnlyDictionary<int, long>? Starts { get; init; }
}
