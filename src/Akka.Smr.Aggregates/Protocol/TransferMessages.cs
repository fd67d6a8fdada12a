using System.Text.Json.Serialization;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;

namespace Akka.Smr.Aggregates.Protocol;

/// <summary>Identifies a batch of a handover: the few slices that move together. For each shard, later batches have higher ids.</summary>
/// <param name="Handover">The handover's number.</param>
/// <param name="Index">The index in the source's log at which the slices were taken out of service.</param>
internal readonly record struct TransferBatchId(long Handover, long Index)
{
    public bool IsBefore(TransferBatchId other) => (Handover, Index).CompareTo((other.Handover, other.Index)) < 0;
}

/// <summary>The target shard's final decision on a batch.</summary>
/// <param name="Batch">The batch.</param>
/// <param name="Refusal">The reason why the slices stay with the source; null if the target has accepted them.</param>
/// <param name="SessionMark">The position up to which the target has the names of the source's ended sessions; zero if unchanged.</param>
internal sealed record TransferDecision(
    [property: JsonPropertyName("Leg")] TransferBatchId Batch, string? Refusal, [property: JsonPropertyName("Mark")] UInt128 SessionMark);

/// <summary>
/// Tells the source shard to finish the open batch according to the target's decision, and to start the next if none is open. The reply is
/// a <see cref="HandoverProgress"/>.
/// </summary>
/// <param name="Handover">The handover.</param>
/// <param name="LastDecision">The target's last decision; null for none.</param>
/// <param name="MaxSlices">The maximum number of slices in the next batch; null to close the handover permanently.</param>
internal sealed record AdvanceHandover(
    [property: JsonPropertyName("What")] RegionHandover Handover,
    [property: JsonPropertyName("Heard")] TransferDecision? LastDecision,
    [property: JsonPropertyName("Next")] int? MaxSlices) : IRegionMessage;

/// <summary>The reply to <see cref="AdvanceHandover"/>.</summary>
/// <param name="Open">The batch that awaits the target's decision; null if the handover is closed.</param>
/// <param name="Slices">The slices of that batch; for a closed handover, all slices that have moved.</param>
internal sealed record HandoverProgress(TransferBatchId? Open, IReadOnlyList<int> Slices) : IRegionMessage;

/// <summary>
/// Queries the source shard for a chunk of a batch's payload. The reply is a <see cref="TransferChunk"/>, or null if the batch is not open.
/// </summary>
/// <param name="Batch">The batch.</param>
/// <param name="SessionMark">The session mark from the target's decisions so far.</param>
/// <param name="Offset">The offset of the first byte.</param>
/// <param name="MaxBytes">The maximum number of bytes.</param>
internal sealed record ReadTransferChunk(
    [property: JsonPropertyName("Leg")] TransferBatchId Batch,
    [property: JsonPropertyName("Mark")] UInt128 SessionMark,
    int Offset,
    [property: JsonPropertyName("MostBytes")] int MaxBytes) : IRegionMessage
{
    /// <summary>The <see cref="TransferAck.After"/> of the last page. A source on disk replies with the next page.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? After { get; init; }
}

/// <summary>
/// A chunk of a <see cref="TransferPayload"/>. It is sent to the target shard as a command, whose reply is a <see cref="TransferAck"/>.
/// </summary>
/// <param name="Batch">The batch.</param>
/// <param name="Hash">
/// The hash of the whole payload. Two replicas of the source may serialize the same aggregates differently, and their chunks must not be
/// mixed.
/// </param>
/// <param name="Length">The length of the whole payload.</param>
/// <param name="Offset">The chunk's offset in the payload.</param>
/// <param name="Bytes">The chunk's content.</param>
internal sealed record TransferChunk([property: JsonPropertyName("Leg")] TransferBatchId Batch, string Hash, int Length, int Offset,
    ReadOnlyMemory<byte> Bytes) : IRegionMessage;

/// <summary>A chunk of one page of a batch from disk, as a shard below level 10 sends it.</summary>
internal sealed record TransferPage(TransferChunk Chunk) : IRegionMessage;

/// <summary>A chunk from a shard below level 10 whose slices have a <see cref="SliceOffsets.Fork"/>.</summary>
/// <param name="Chunk">The chunk.</param>
/// <param name="IsPage">True if it is part of one page of a batch from disk.</param>
internal record ForkedTransfer(TransferChunk Chunk, bool IsPage) : IRegionMessage;

/// <summary>
/// A chunk as this version sends it. A leader of 2.0.0 refuses it below level 10, where it would drop the links of the aggregates.
/// </summary>
internal sealed record LinkedTransfer(TransferChunk Chunk, bool IsPage) : ForkedTransfer(Chunk, IsPage);

/// <summary>A snapshot part without content. It makes a version that would ignore the forks of received slices refuse a snapshot.</summary>
internal sealed record ForkedSlices : IShardPart, IRegionMessage;

/// <summary>Tells the target shard to reject a batch unless it is already decided. The reply is a <see cref="TransferAck"/>.</summary>
internal sealed record RejectTransferBatch(
    [property: JsonPropertyName("Leg")] TransferBatchId Batch, [property: JsonPropertyName("Why")] string Reason) : IRegionMessage;

/// <summary>The target shard's progress on a batch.</summary>
/// <param name="Bytes">The number of payload bytes received.</param>
/// <param name="Decision">The decision on this batch or a later one; null while bytes are missing.</param>
internal sealed record TransferAck(int Bytes, [property: JsonPropertyName("Verdict")] TransferDecision? Decision) : IRegionMessage
{
    /// <summary>The source's position after the pages that the target has staged; null unless a page was just completed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? After { get; init; }
}
