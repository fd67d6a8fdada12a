using Akka.Cluster.Sharding;
using Akka.Smr.Aggregates.Events;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Runtime.Dispatchers;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>Finds offsets in the feeds that cover everything acknowledged so far. A call throws if a group is unavailable.</summary>
internal sealed class AcknowledgedEvents(ExportSource source)
{
    /// <summary>Returns the last event of each feed.</summary>
    public async Task<Dictionary<int, long>> OfAll(CancellationToken cancellation)
    {
        if (source.IsRegion)
            await new RegionLocks(source.Smr, source.Name).WaitForEarlier(cancellation).ConfigureAwait(false);
        var feeds = await source.Feeds(cancellation).ConfigureAwait(false);
        var ends = await Task.WhenAll(feeds.Values.Select(feed => LastEventOf(feed, cancellation))).ConfigureAwait(false);
        return feeds.Keys.Zip(ends).ToDictionary();
    }

    /// <summary>Asks only the aggregate's shard. After a fork, an offset may name no event; see <see cref="WithoutLost"/>.</summary>
    public async Task<Dictionary<int, long>> OfAggregate(string id, CancellationToken cancellation)
    {
        var location = await Locate(id, cancellation).ConfigureAwait(false);

        // A later lock belongs to a transaction that was not acknowledged before the call.
        var (earlierLock, pace) = (location.Lock, new PollingPace(source.Smr.System));
        while (location is { Lock: > 0 } && location.Lock == earlierLock)
        {
            await pace.Pause(cancellation).ConfigureAwait(false);
            location = await Locate(id, cancellation).ConfigureAwait(false);
        }

        return location.Ends.GroupBy(static end => end.Shard, static end => end.Offset)
            .ToDictionary(static shard => shard.Key, static shard => shard.Max());
    }

    /// <summary>Lowers offsets that a fork has lost or skipped to their feed's last event, and drops those of abandoned shards.</summary>
    public async Task<Dictionary<int, long>> WithoutLost(Dictionary<int, long> ends, CancellationToken cancellation)
    {
        var kept = new Dictionary<int, long>();
        foreach (var (number, feed) in await source.Feeds(cancellation).ConfigureAwait(false))
        {
            if (ends.TryGetValue(number, out var end))
                kept[number] = Math.Min(end, await LastEventOf(feed, cancellation).ConfigureAwait(false));
        }

        return kept;
    }

    /// <summary>Returns false if a mark's feed is missing, or has never had the mark's event.</summary>
    public async Task<bool> Has(ExportMark mark, CancellationToken cancellation)
    {
        var region = source.IsRegion ? RegionExtension.Of(source.Smr.System).Find(source.Name) : null;
        var feed = region?.Metrics.Plan is { } plan && RegionFeeds.Used(plan).Contains(mark.Feed)
            ? region.Groups.ClientOf(mark.Feed, plan)
            : (await source.Feeds(cancellation).ConfigureAwait(false)).GetValueOrDefault(mark.Feed);
        return feed is not null
            && await feed.NearestPosition(mark.Sequence, mark.Timestamp, cancellation).ConfigureAwait(false) >= mark.Sequence;
    }

    private static async Task<long> LastEventOf(SmrClient feed, CancellationToken cancellation) =>
        await feed.FeedRange(count: null, cancellation).ConfigureAwait(false) is var (after, last) && last > after ? last : 0;

    private async Task<EventLocation> Locate(string id, CancellationToken cancellation)
    {
        var system = source.Smr.System;
        var query = new ShardingEnvelope(id, new SmrQuery(new InspectAggregate { OnlyLocation = true }, ReadConsistency.Linearizable));
        var report = RegionExtension.Of(system).Find(source.Name)!.Region.AskWithoutTimeout<AggregateReport>(system, query);
        return (await report.WaitAsync(cancellation).ConfigureAwait(false)).Location!;
    }
}
