using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;

namespace Akka.Smr.Aggregates.Protocol;

/// <summary>Names a leg of a handover: the few slices that go at one time. For each shard, later legs have higher ones.</summary>
/// <param name="Handover">The handover's number.</param>
/// <param name="Index">Where in the giver's log the slices were taken out of service.</param>
internal readonly record struct TransferBatchId(long Handover, long Index)
{
    public bool IsBefore(TransferBatchId other) => (Handover, Index).CompareTo((other.Handover, other.Index)) < 0;
}

/// <summary>The taker's word on a leg. It never changes.</summary>
/// <param name="Leg">Which.</param>
/// <param name="Refusal">Why the slices stay with the giver; null if the taker has them.</param>
/// <param name="Mark">How far the taker has the names of the giver's ended sessions; zero for no further than before.</param>
internal sealed record TransferDecision(TransferBatchId Leg, string? Refusal, UInt128 Mark);

/// <summary>To the giver: end the open leg as the taker has said, and begin the next unless one is open. The reply is a <see cref="HandoverProgress"/>.</summary>
/// <param name="What">The handover.</param>
/// <param name="Heard">The taker's last word; null for none.</param>
/// <param name="Next">How many slices the next leg has at most; null to close the handover, so that it never has another.</param>
internal sealed record AdvanceHandover(RegionHandover What, TransferDecision? Heard, int? Next) : IRegionMessage;

/// <summary>The answer to <see cref="AdvanceHandover"/>.</summary>
/// <param name="Open">The leg that waits for the taker's word; null if the handover is over.</param>
/// <param name="Slices">Those of the leg; of a handover that is over, all that have gone.</param>
internal sealed record HandoverProgress(TransferBatchId? Open, IReadOnlyList<int> Slices) : IRegionMessage;

/// <summary>To the giver, as a query. The reply is a <see cref="TransferChunk"/>, or null if the leg is not open.</summary>
/// <param name="Leg">Whose cargo.</param>
/// <param name="Mark">From the taker's verdicts so far.</param>
/// <param name="Offset">The first byte.</param>
/// <param name="MostBytes">How many.</param>
internal sealed record ReadCargo(TransferBatchId Leg, UInt128 Mark, int Offset, int MostBytes) : IRegionMessage;

/// <summary>Some bytes of a <see cref="TransferPayload"/>. To the taker it is a command, whose reply is a <see cref="TransferAck"/>.</summary>
/// <param name="Leg">Whose cargo.</param>
/// <param name="Hash">Of the whole. Two replicas of the giver may make different bytes of the same aggregates, and their pieces must not be mixed.</param>
/// <param name="Length">Of the whole.</param>
/// <param name="Offset">Where these stand in it.</param>
/// <param name="Bytes">They.</param>
internal sealed record TransferChunk(TransferBatchId Leg, string Hash, int Length, int Offset, ReadOnlyMemory<byte> Bytes) : IRegionMessage;

/// <summary>To the taker: refuse this leg, unless it is decided. The reply is a <see cref="TransferAck"/>.</summary>
internal sealed record RefuseLeg(TransferBatchId Leg, string Why) : IRegionMessage;

/// <summary>What the taker has of a leg.</summary>
/// <param name="Bytes">How many of its cargo.</param>
/// <param name="Verdict">On this leg or a later one; null while bytes are missing.</param>
internal sealed record TransferAck(int Bytes, TransferDecision? Verdict) : IRegionMessage;
