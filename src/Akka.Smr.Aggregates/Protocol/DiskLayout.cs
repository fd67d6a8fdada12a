using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates.Protocol;

/// <summary>The snapshot part of a shard on disk. It says which rows of the table belong to which slice.</summary>
/// <param name="NextSegment">The number of the next new segment. Numbers are never reused.</param>
/// <param name="Segments">The segments of the slices that are stored here.</param>
/// <param name="Incoming">The pages of a batch that is not decided yet; null for none.</param>
/// <param name="Upgrades">The versions whose <c>Upgrade</c> has run since the shard moved to disk, in ascending order.</param>
/// <param name="Upgrading">The progress of rewriting the rows after an upgrade; null if all rows are current.</param>
internal sealed record DiskLayout(
    uint NextSegment, SegmentInfo[] Segments, IncomingPages? Incoming, int[] Upgrades, UpgradeProgress? Upgrading)
    : IShardPart, IRegionMessage
{
    public static DiskLayout Empty { get; } = new(1, [], null, [], null);
}

/// <summary>The rows of one slice. The pages of an incoming slice go to a new segment, so they never mix with stored rows.</summary>
/// <param name="Slice">The slice.</param>
/// <param name="Number">The number with which the keys of its rows begin.</param>
/// <param name="Aggregates">The number of aggregates.</param>
/// <param name="Bytes">The approximate size of the aggregates. It may differ between replicas.</param>
internal sealed record SegmentInfo(int Slice, uint Number, long Aggregates, long Bytes);

/// <summary>The rows that the target of a handover has received so far. No command or query sees them.</summary>
/// <param name="Batch">The batch.</param>
/// <param name="After">The source's position after the last page.</param>
/// <param name="Segments">The segments that hold the rows.</param>
internal sealed record IncomingPages(TransferBatchId Batch, string After, SegmentInfo[] Segments);

/// <summary>The progress of rewriting the rows of earlier versions.</summary>
/// <param name="Oldest">The oldest version whose <c>Upgrade</c> some row may still need.</param>
/// <param name="After">The last rewritten key; empty for none.</param>
/// <param name="EndSegment">The first segment that was created after the upgrade.</param>
/// <param name="Step">Identifies the next step: the log index of the previous step, or of the upgrade.</param>
internal sealed record UpgradeProgress(int Oldest, byte[] After, uint EndSegment, long Step);
