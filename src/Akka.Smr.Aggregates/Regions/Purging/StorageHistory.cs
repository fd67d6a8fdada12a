using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Protocol.Backups;

namespace Akka.Smr.Aggregates.Regions.Purging;

/// <summary>The source of a recorded erasure, as seen by a region that lacks the erasure.</summary>
internal enum ErasureSource
{
    /// <summary>The processes that have written this storage went on to purge, before any node started on this copy of it.</summary>
    LostHistory,

    /// <summary>A later start on this storage, of which this is an older copy, or a clone of this storage while it was idle.</summary>
    Unknown,

    /// <summary>A cluster that has run beside this one.</summary>
    OtherCluster,
}

/// <summary>Tells whether the storage of a running region is older than a recorded erasure, or belongs to another cluster.</summary>
/// <param name="Origin">Identifies the region's bootstrap or last restore.</param>
/// <param name="Starts">The recorded starts. The last one is that of a member of the running cluster.</param>
internal sealed record StorageHistory(string Origin, IReadOnlyList<long> Starts)
{
    /// <summary>Records a member's start, if group 0 can store it, and returns the history that ends with it or a later one.</summary>
    public static async Task<StorageHistory> Record(PurgeScope region, RegionPlan plan, long start)
    {
        var starts = start > 0 && await region.CoordinatorHas(Feature.SettledErasures).ConfigureAwait(false)
            ? (await region.Execute<RegionStarts>(region.Coordinator, new RecordStart(start)).ConfigureAwait(false)).Times
            : [];
        return new StorageHistory(plan.BootstrapId ?? "", starts);
    }

    /// <summary>Returns the record that a purge of this region writes at a time.</summary>
    public RecordedErasure Mark(RecordedErasure erasure, long utcTicks) =>
        erasure with { Origin = Origin, LastStart = Starts is [.., var last] ? last : 0, PurgedAt = utcTicks };

    public ErasureSource SourceOf(RecordedErasure erasure)
    {
        if (erasure.Origin is { } origin && origin != Origin)
            return ErasureSource.OtherCluster;
        if (Starts.Contains(erasure.LastStart))
        {
            var copiedBefore = Starts.SkipWhile(start => start != erasure.LastStart).Skip(1).DefaultIfEmpty(long.MaxValue).Min();
            return TimeOf(erasure) < copiedBefore ? ErasureSource.LostHistory : ErasureSource.OtherCluster;
        }

        return Starts is [.., var last] && TimeOf(erasure) >= last ? ErasureSource.OtherCluster : ErasureSource.Unknown;
    }

    /// <summary>
    /// Returns true if the region has written an event after an erasure that it lacks, with no start in between. Older storage gets its
    /// next event only after a start.
    /// </summary>
    /// <param name="erasure">The erasure.</param>
    /// <param name="nextStamp">The stamp of the next event in the shard of its id; null for none.</param>
    public bool HasRunPast(RecordedErasure erasure, long? nextStamp) => nextStamp is { } next
        && Starts.Any(start => start <= erasure.Stamp) && !Starts.Any(start => start > erasure.Stamp && start <= next);

    /// <summary>Returns the first start after a purge; zero if unknown. Unlike the last start, no restart changes it.</summary>
    public long FirstStartAfter(RecordedErasure erasure) => Starts.FirstOrDefault(start => start > TimeOf(erasure));

    private static long TimeOf(RecordedErasure erasure) => erasure.PurgedAt > 0 ? erasure.PurgedAt : erasure.Stamp;
}
