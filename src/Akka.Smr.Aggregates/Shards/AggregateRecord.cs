using Akka.Smr.Aggregates.Definitions;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>All that a shard knows of one aggregate, as of a command. It never changes; the next command makes another one.</summary>
/// <param name="Sequence">The number of its last event.</param>
/// <param name="Metadata">What it has under way.</param>
/// <param name="State">The user's state.</param>
internal sealed record AggregateRecord(long Sequence, AggregateMetadata Metadata, object? State)
{
    /// <summary>The same as <see cref="AggregateRecordCodec"/> writes it, once that was needed: then it need not be written again.</summary>
    public byte[]? Bytes { get; set; }

    /// <summary>Whether it is as if nobody had ever spoken to it.</summary>
    public bool IsNothing => Sequence == 0 && Metadata.IsEmpty;
}
