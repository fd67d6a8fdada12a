using System.Collections.Immutable;
using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates.Protocol;

/// <summary>What handovers have made of a shard. It is part of the replicated state, and stands in snapshots once there has been one.</summary>
internal sealed record SliceOwnership : IShardPart, IRegionMessage
{
    /// <summary>Of a shard that has what it was founded with.</summary>
    public static SliceOwnership Untouched { get; } = new();

    /// <summary>The slices that have come from other shards and are served here.</summary>
    public ImmutableSortedDictionary<int, SlicePast> Come { get; init; } = ImmutableSortedDictionary<int, SlicePast>.Empty;

    /// <summary>The slices that are served here no more, and to which shard each has gone; zero for those of <see cref="Leaving"/>.</summary>
    public ImmutableSortedDictionary<int, int> Gone { get; init; } = ImmutableSortedDictionary<int, int>.Empty;

    /// <summary>The leg that waits for the taker's word. Its aggregates and sessions are still here, and nothing changes them.</summary>
    public TransferBatch? Leaving { get; init; }

    /// <summary>No handover up to this number takes anything from here any more.</summary>
    public long Closed { get; init; }

    /// <summary>What has come of a cargo that is not whole yet, in order.</summary>
    public ImmutableList<TransferChunk> Arriving { get; init; } = [];

    /// <summary>The last word on a leg that was to come here. Nothing is taken of that leg, or an earlier one, any more.</summary>
    public TransferDecision? Decided { get; init; }
}

/// <summary>What a slice brings along from the shards where it was.</summary>
/// <param name="Index">What its aggregates see in <c>Apply.Index</c>, less the index in this shard's log; on the way, all of it.</param>
/// <param name="Ticks">The same for <c>Apply.ClusterTime</c>.</param>
/// <param name="Trail">Where its events end in the feeds of those shards.</param>
internal sealed record SlicePast(long Index, long Ticks, IReadOnlyList<FeedPlace> Trail)
{
    /// <summary>Of one that has never moved.</summary>
    public static SlicePast None { get; } = new(0, 0, []);
}
