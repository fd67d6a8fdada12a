using Akka.Smr.Topics.Batches;
using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;

namespace Akka.Smr.Topics.Kafka.Handlers;

/// <summary>Follows the fetches of one connection, to notice that its client has read lost records.</summary>
internal sealed class LossDetector
{
    /// <summary>
    /// The error for a loss, which clients pass to the application. They would hide OFFSET_OUT_OF_RANGE and a truncation by leader epoch,
    /// unless auto.offset.reset is turned off.
    /// </summary>
    public const ErrorCode Error = ErrorCode.PolicyViolation;

    // A fork's gap ends far above the lost offsets. A position near its end comes from a tool that counts back from the last record.
    private const long TailOffsets = 1_000_000;

    private readonly Dictionary<(string Topic, int Partition), Read> _lastReads = [];

    /// <summary>Returns true for a position near the end of an earlier topic of this name. As in Kafka, it is out of range.</summary>
    public static bool IsInDeletedTopic(PartitionPosition position, FetchedPartition fetched) =>
        fetched.Gap is { From: 0 } gap && position.Offset >= gap.To - TailOffsets && position.Offset < fetched.Start;

    /// <summary>Adds to a fetch what the store needs for <see cref="Check"/>.</summary>
    public void Prepare(PartitionPosition position) =>
        position.CompactedTo = _lastReads.GetValueOrDefault((position.Topic, position.Partition)).CompactedTo;

    /// <summary>Describes the loss that a fetch reveals, or returns null. A repetition of that fetch passes.</summary>
    public string? Check(PartitionPosition position, FetchedPartition fetched)
    {
        if (fetched.Error != ErrorCode.None)
            return null;
        var (key, offset) = ((position.Topic, position.Partition), position.Offset);

        // A paused client discards what it has prefetched, so any offset that it was sent continues its read.
        var continues = _lastReads.TryGetValue(key, out var last) && offset > fetched.Start && offset >= last.First
            && offset <= last.Next;
        var loss = fetched.Gap is { } gap && offset < gap.To - TailOffsets && last.ReportedAt != offset
            ? $"It has read records from offset {gap.From} on, which a restore, recovery, promotion or the topic's deletion has lost."
            : continues && fetched.IsCompactionUndone
                ? "A restore, recovery or promotion has brought back records that it has skipped as compacted. Read from the start."
                : null;

        // Only deleted topics can exceed the limit.
        if (_lastReads.Count > Limits.Partitions)
            _lastReads.Clear();
        var next = fetched.Batches is [.., var batch] ? new RecordBatch(batch.Span).LastOffset + 1
            : fetched.SkipsToEnd ? fetched.EndFor(position)
            : offset;
        _lastReads[key] = last with
        {
            First = continues ? last.First : offset,
            Next = next,
            CompactedTo = Math.Max(continues && loss is null ? last.CompactedTo : 0, next > offset ? fetched.CompactedTo : 0),
            ReportedAt = loss is null ? last.ReportedAt : offset,
        };
        return loss;
    }

    /// <param name="First">The offset at which the client has begun to read without a jump.</param>
    /// <param name="Next">The offset after the last reply.</param>
    /// <param name="CompactedTo">The progress of the compaction during that read.</param>
    /// <param name="ReportedAt">The offset of the last fetch that was refused.</param>
    private readonly record struct Read(long First, long Next, long CompactedTo, long? ReportedAt);
}
