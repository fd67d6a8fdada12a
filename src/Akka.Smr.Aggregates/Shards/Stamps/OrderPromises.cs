using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Stamps;

namespace Akka.Smr.Aggregates.Shards.Stamps;

/// <summary>
/// Tells an ordered reader where the events of a shard's slices end, up to a stamp. That stays true, so any replica may answer.
/// </summary>
internal sealed class OrderPromises(ShardContext shard)
{
    // A cache of the parts that change only with a handover.
    private (SliceOwnership For, byte[] Served, ShardFeedOffset[] Trails)? _slices;

    /// <summary>True once this replica has applied the entries after which every change has a stamp, and with it its events.</summary>
    public bool AreKept => shard.Api.Has(Feature.EventOrder) && shard.Api.ReplicatesDecisions;

    /// <summary>Describes the applied state. The log must have no unapplied event with a stamp up to the given one.</summary>
    public ShardStamp At(long stamp)
    {
        var now = shard.Handovers.Ownership;
        if (_slices is not { } slices || slices.For.Received != now.Received || slices.For.MovedOut != now.MovedOut)
        {
            var trails = now.Received.Values.SelectMany(static slice => slice.PreviousFeedOffsets)
                .GroupBy(static end => end.Shard, static (_, ends) => ends.MaxBy(static end => end.Offset));
            _slices = slices = (now, StampQueries.Describe(shard, stamp).Served, [.. trails]);
        }

        return new ShardStamp(StampStatus.Done, stamp)
        {
            Served = slices.Served,
            FeedEnds = [new ShardFeedOffset(shard.Options.Number, shard.Api.LastEvent), .. slices.Trails],
            UnarchivedBytes = shard.Api.UnarchivedBytes,
        };
    }
}
