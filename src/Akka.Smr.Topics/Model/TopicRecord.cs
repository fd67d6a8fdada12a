using System.Runtime.CompilerServices;
using System.Text;

namespace Akka.Smr.Topics;

/// <summary>A record to send. Do not change its arrays until it has been sent.</summary>
/// <param name="Topic">The topic.</param>
/// <param name="Key">The key, or null. Records with the same key go to the same partition, by Murmur2 as in Kafka's Java client.</param>
/// <param name="Value">The value; null for a tombstone.</param>
public sealed record TopicRecord(string Topic, byte[]? Key, byte[]? Value)
{
    private static readonly UTF8Encoding StrictUtf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    /// <summary>Creates a record whose key is a text in UTF-8.</summary>
    [OverloadResolutionPriority(-1)]
    public TopicRecord(string topic, string? key, byte[]? value)
        : this(topic, key is null ? null : StrictUtf8.GetBytes(key), value)
    {
    }

    /// <summary>The headers. Their names may repeat.</summary>
    public IReadOnlyList<TopicHeader> Headers { get; init; } = [];

    /// <summary>The partition; null to choose it by the key.</summary>
    public int? Partition { get; init; }

    /// <summary>The timestamp, which is stored in milliseconds and must not be before 1970; null for the sender's clock.</summary>
    public DateTimeOffset? Timestamp { get; init; }
}

/// <summary>A header of a record.</summary>
public readonly record struct TopicHeader(string Name, byte[]? Value);

/// <summary>The place of a stored record in its topic.</summary>
public readonly record struct TopicOffset(int Partition, long Offset);
