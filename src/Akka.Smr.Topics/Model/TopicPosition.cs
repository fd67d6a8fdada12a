using System.Collections.Immutable;
using Newtonsoft.Json;

namespace Akka.Smr.Topics;

/// <summary>The place at which a reader continues in a topic. Store all parts, because a new bootstrap issues the offsets again.</summary>
/// <param name="TopicId">The <see cref="ConsumedRecord.TopicId"/> that the offsets belong to. Zero accepts any topic of the name.</param>
/// <param name="Offsets">
/// The next offset to read in each partition. With a topic id, the reader needs all records of the other partitions, and fails if any
/// were deleted. Without one, it reads them from their oldest record.
/// </param>
public sealed record TopicPosition(long TopicId, [property: JsonProperty(IsReference = false)] IReadOnlyDictionary<int, long> Offsets)
{
    /// <summary>The position of a reader that has read nothing.</summary>
    public static TopicPosition Start { get; } = new(0, ImmutableSortedDictionary<int, long>.Empty);

    /// <summary>Tells which expired tombstones and lost records of a compacted topic concern the reader, for each partition.</summary>
    [JsonProperty(IsReference = false)] // Akka's serializer cannot read an immutable dictionary that has a reference id.
    public IReadOnlyDictionary<int, CompactionMark> Compaction { get; init; } = ImmutableSortedDictionary<int, CompactionMark>.Empty;

    /// <summary>Returns the position after a record that was read from this one.</summary>
    /// <exception cref="ArgumentException">The record belongs to another topic.</exception>
    public TopicPosition After(ConsumedRecord record)
    {
        ArgumentNullException.ThrowIfNull(record);
        if (TopicId != 0 && TopicId != record.TopicId)
        {
            throw new ArgumentException(
                $"The position belongs to topic id {TopicId}, and the record to {record.TopicId}. Keep one position for each topic.",
                nameof(record));
        }

        var (offsets, marks) = (Offsets.ToImmutableSortedDictionary(), Compaction.ToImmutableSortedDictionary());
        if (TopicId == 0 && record.Starts is { } starts)
        {
            foreach (var (partition, start) in starts.ExceptBy(Offsets.Keys, static one => one.Key))
                (offsets, marks) = (offsets.Add(partition, start), marks.SetItem(partition, CompactionMark.Unread));
        }

        return new TopicPosition(record.TopicId, offsets.SetItem(record.Partition, record.Offset + 1))
        {
            Compaction = record.Compaction == default ? marks.Remove(record.Partition) : marks.SetItem(record.Partition, record.Compaction),
        };
    }
}
