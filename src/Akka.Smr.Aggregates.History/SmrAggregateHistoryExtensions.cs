using Akka.Smr.Aggregates.History.Archiving;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Protocol.Records;

namespace Akka.Smr.Aggregates.History;

/// <summary>Gives access to the history of a region: <c>Smr.Get(system).History("orders")</c>.</summary>
public static class SmrAggregateHistoryExtensions
{
    /// <summary>Returns the history of a region that was started on this node, if only as a proxy.</summary>
    /// <param name="smr">The plugin.</param>
    /// <param name="region">The region's name.</param>
    /// <exception cref="InvalidOperationException">The region was not started on this node, or has no history.</exception>
    public static AggregateHistory History(this Smr smr, string region)
    {
        var archive = ArchiveOf(smr, region);
        return archive.Settings.History.Length > 0
            ? new AggregateHistory(archive)
            : throw new InvalidOperationException(
                $"The region \"{region}\" has no history. Set akka.smr.regions.{region}.history to the name of a replicated journal. "
                + "The journal needs a DataFolder, but the region can stay in PostgreSQL, as docs/operations/follow-cluster.md shows.");
    }

    /// <summary>
    /// Lets the shards of a region trim events again that its former history lacks. Call it once, after the <c>history</c> setting was
    /// removed on all nodes. The journal keeps its events.
    /// </summary>
    /// <param name="smr">The plugin.</param>
    /// <param name="region">The region's name.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="InvalidOperationException">The region was not started on this node, or still has a history.</exception>
    public static async Task DetachHistory(this Smr smr, string region, CancellationToken cancellationToken = default)
    {
        var archive = ArchiveOf(smr, region);
        if (archive.Settings.History.Length > 0)
            throw new InvalidOperationException(
                $"The region \"{region}\" still has a history. Remove akka.smr.regions.{region}.history on all nodes first.");
        foreach (var shard in (await archive.Shards(cancellationToken).ConfigureAwait(false)).Values)
            await shard.Unsubscribe(FeedArchive.Subscription, cancellationToken).ValueOrThrow(cancellationToken).ConfigureAwait(false);
    }

    private static RegionArchive ArchiveOf(Smr smr, string region)
    {
        ArgumentNullException.ThrowIfNull(smr);
        ArgumentException.ThrowIfNullOrEmpty(region);
        return new RegionArchive(smr, region);
    }
}
