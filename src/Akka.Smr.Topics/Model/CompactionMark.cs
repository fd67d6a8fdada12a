using Akka.Smr.Topics.Protos;

namespace Akka.Smr.Topics;

/// <summary>The lowest and highest offsets up to which a partition was compacted while a reader read it.</summary>
/// <param name="Lowest">Earlier tombstones have deleted only records that the reader has not seen, so they may expire unread.</param>
/// <param name="Highest">Earlier records may have replaced some that the reader has skipped, so it fails if a fork loses them.</param>
public readonly record struct CompactionMark(long Lowest, long Highest)
{
    /// <summary>
    /// The partition's stable offset at the last read; zero without transactions. The reader fails if a fork has since aborted a
    /// transaction whose records it may have seen.
    /// </summary>
    public long Stable { get; init; }

    internal static CompactionMark Unread => new(long.MaxValue, 0);

    // A fork can move the compaction back.
    internal CompactionMark After(FetchedPartition fetched, bool hasAdvanced) =>
        new(Math.Min(Lowest, fetched.CompactedTo), hasAdvanced ? Math.Max(Highest, fetched.CompactedTo) : Highest)
        {
            Stable = hasAdvanced ? fetched.Stable : Stable,
        };

    internal bool HasMissedTombstones(long offset, long removedTo) => removedTo > Math.Max(offset, Lowest);
}
