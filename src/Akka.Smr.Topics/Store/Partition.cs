using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;
using Akka.Smr.Topics.Protos.Rows;

namespace Akka.Smr.Topics.Store;

/// <summary>A partition as one command or query sees it. Changes to the row take effect when it is saved.</summary>
internal sealed record Partition(TopicEntry Topic, int Number, PartitionRow Row)
{
    /// <summary>The number of gaps that a row keeps. The oldest then also covers the records between earlier gaps.</summary>
    public const int MaxGaps = 64;

    public TopicConfig Config => Topic.Config;

    public ChangeKey ChangeKey => new(Topic.Name, Number);

    /// <summary>The offset before which all transactions have ended.</summary>
    public long Stable => Row.HasStable ? Row.Stable : Row.End;

    /// <summary>The offset after the last committed record.</summary>
    public long CommittedEnd => Row.HasCommittedEnd ? Row.CommittedEnd : Row.End;

    /// <summary>The offset after the last committed record before the start.</summary>
    public long DeletedEnd => Row.HasDeletedEnd ? Row.DeletedEnd : Row.Start;

    /// <summary>Returns a key of this partition.</summary>
    public (long, int, long) At(long number) => (Topic.Id, Number, number);

    /// <summary>Returns the first lost offset if a reader at a position has seen lost records, and null otherwise.</summary>
    public long? LostFrom(long topicId, long position, long seenStable = 0)
    {
        // Only a reader from before a fork can have seen the records of a transaction that the fork has aborted.
        var undone = Row.Gaps.FirstOrDefault(
            gap => gap.HasAbortedFrom && gap.AbortedFrom < Math.Min(position, seenStable) && seenStable < gap.To);
        return topicId != Topic.Id ? 0 : undone?.AbortedFrom ?? GapAround(position)?.From;
    }

    /// <summary>Moves an end back over the gaps directly before it, so that a Kafka client reaches it with its last record.</summary>
    public long BeforeGaps(long end)
    {
        for (var i = Row.Gaps.Count - 1; i >= (Row.Gaps.Count == MaxGaps ? 1 : 0); i--)
            end = Row.Gaps[i].To == end ? Row.Gaps[i].From : end;
        return Math.Max(end, Row.Start);
    }

    public OffsetGap? GapAround(long position) => Row.Gaps.FirstOrDefault(gap => gap.From < position && position < gap.To);

    /// <summary>Counts the offsets of a range, without those that forks have skipped.</summary>
    public long Count(long from, long to)
    {
        var count = Math.Max(0, to - from);
        foreach (var gap in Row.Gaps)
            count -= Math.Max(0, Math.Min(to, gap.To) - Math.Max(from, gap.From));
        return count;
    }
}
