using Akka.Smr.Aggregates.Definitions;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>A shard's immutable record of one aggregate, as of a command. The next command creates a new record.</summary>
/// <param name="Sequence">The sequence number of the aggregate's last event.</param>
/// <param name="Metadata">The aggregate's timers, effects and import status.</param>
/// <param name="State">The user's state.</param>
internal sealed record AggregateRecord(long Sequence, AggregateMetadata Metadata, object? State)
{
    /// <summary>The record as serialized by <see cref="AggregateRecordCodec"/>, cached on first use.</summary>
    public byte[]? Bytes { get; set; }

    /// <summary>True if the record is equivalent to an aggregate that does not exist.</summary>
    public bool IsEmpty => Sequence == 0 && Metadata.IsEmpty;
}
