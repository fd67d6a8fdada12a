using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates.Protocol;

/// <summary>
/// Records which slices a shard has received and given away. It is part of the replicated state, and is included in snapshots after the
/// first handover or transaction.
/// </summary>
internal sealed record SliceOwnership : IShardPart, IRegionMessage
{
    /// <summary>The value for a shard that has taken part in no handover.</summary>
    public static SliceOwnership Untouched { get; } = new();

    /// <summary>The slices that were received from other shards and are served here.</summary>
    [JsonPropertyName("Come")]
    public ImmutableSortedDictionary<int, SliceOffsets> Received { get; init; } = ImmutableSortedDictionary<int, SliceOffsets>.Empty;

    /// <summary>
    /// The slices that are no longer served here, each with its target shard; zero for those in <see cref="OutgoingBatch"/>.
    /// </summary>
    [JsonPropertyName("Gone")]
    public ImmutableSortedDictionary<int, int> MovedOut { get; init; } = ImmutableSortedDictionary<int, int>.Empty;

    /// <summary>The outgoing batch that awaits the target's decision. Its aggregates and sessions are still stored here, frozen.</summary>
    [JsonPropertyName("Leaving")]
    public TransferBatch? OutgoingBatch { get; init; }

    /// <summary>Outgoing handovers up to this number are closed and can start no further batch.</summary>
    public long Closed { get; init; }

    /// <summary>The chunks received so far of an incomplete payload, in order.</summary>
    [JsonPropertyName("Arriving")]
    public ImmutableList<TransferChunk> IncomingChunks { get; init; } = [];

    /// <summary>The keys received so far of an undecided batch; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public Keys.IncomingKeys? IncomingKeys { get; init; }

    /// <summary>The decision on the last incoming batch. Chunks of that batch and of earlier ones are no longer accepted.</summary>
    public TransferDecision? Decided { get; init; }

    /// <summary>True from the shard's recovery until its slices were compared with those of the others. It serves none meanwhile.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsUnconfirmed { get; init; }

    /// <summary>The index at which a recovery has last put slices back into service; zero for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long ConfirmedAt { get; init; }

    /// <summary>A recovery has stopped the handovers up to this number. The shard refuses their requests.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long Stopped { get; init; }

    /// <summary>True if this shard was added to a region whose states have always been checked for serialization loss.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasCheckedSource { get; init; }

    /// <summary>The clock of the shard's transactions; null until its first one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public Transactions.TransactionClock? Transactions { get; init; }

    /// <summary>The slices at the cut of a restored shard, until its erasures are repeated; null for any other shard.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public RestoredSlices? Restored { get; init; }

    /// <summary>Returns the part that is equal on all replicas. Earlier versions drop the records of a restore from a snapshot.</summary>
    public SliceOwnership ForDigest() =>
        this with { Restored = null, Transactions = Transactions is null ? null : Transactions with { Restored = null } };
}

/// <summary>The offsets that a slice carries over from its previous shards.</summary>
/// <param name="Index">
/// The value that its aggregates see in <c>Apply.Index</c>, minus the index in this shard's log. In transit it is the full value.
/// </param>
/// <param name="Ticks">The same for <c>Apply.ClusterTime</c>.</param>
/// <param name="PreviousFeedOffsets">The positions at which its events end in the feeds of those shards.</param>
internal sealed record SliceOffsets(
    long Index, long Ticks, [property: JsonPropertyName("Trail")] IReadOnlyList<ShardFeedOffset> PreviousFeedOffsets)
{
    /// <summary>The value for a slice that has never moved.</summary>
    public static SliceOffsets None { get; } = new(0, 0, []);

    /// <summary>Identifies the last restore, recovery or promotion of a shard that had the slice at the time; zero for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long Fork { get; init; }

    /// <summary>The index at which the slice came back to this shard; zero if it is here for the first time.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long ReturnedAt { get; init; }
}
