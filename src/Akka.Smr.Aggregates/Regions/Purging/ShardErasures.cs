using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Protocol.Backups;

namespace Akka.Smr.Aggregates.Regions.Purging;

/// <summary>The erasures of one shard that no purge has completed.</summary>
/// <param name="Number">The shard's number.</param>
/// <param name="Client">The shard.</param>
/// <param name="Page">The shard's first reply, with the items of all replies.</param>
internal sealed record ShardErasures(int Number, SmrClient Client, ErasurePage Page)
{
    /// <summary>The erasures from below <see cref="Feature.Erasure"/> that a scan of the feed has found.</summary>
    public IReadOnlyList<ListedErasure> Unlisted { get; init; } = [];

    public IEnumerable<ListedErasure> All => Unlisted.Concat(Page.Items);

    /// <summary>Reads the lists of all shards of a region.</summary>
    public static async Task<ShardErasures[]> Read(PurgeScope region) => await Task.WhenAll(
        (await region.Shards().ConfigureAwait(false)).Select(shard => Read(region, shard.Key, shard.Value))).ConfigureAwait(false);

    /// <summary>
    /// Returns true if the region's backup lacks an erasure, and the region has not ended a repetition since. Only the shards that had the
    /// erasure's slice at the cut can tell.
    /// </summary>
    public static bool IsAfterBackup(RecordedErasure erasure, ShardErasures[] shards)
    {
        var slice = Slices.Of(erasure.Id);
        var cut = shards.Max(shard => shard.Page.Restored is { } restored && restored.Has(slice) ? restored.Stamp : (long?)null);
        return cut < erasure.Stamp;
    }

    /// <summary>Returns the stamp of the region's last restore; zero for none. A shard may serve before all are restored.</summary>
    public static long RestoredAt(ShardErasures[] shards) =>
        shards.Select(static shard => shard.Page.RestoredAt).Where(static stamp => stamp > 0).DefaultIfEmpty().Min();

    /// <summary>Returns the time of the last restore, recovery or promotion of any shard, as a stamp.</summary>
    public static long ForkedAt(ShardErasures[] shards) =>
        DateTime.UnixEpoch.Ticks + (shards.Max(static shard => shard.Page.LastFork) * TimeSpan.TicksPerMicrosecond);

    private static async Task<ShardErasures> Read(PurgeScope region, int number, SmrClient shard)
    {
        var first = await FirstPage(region, shard).ConfigureAwait(false);
        List<ListedErasure> items = [];
        for (var page = first; ; page = await PageFrom(region, shard, items[^1].After + 1).ConfigureAwait(false))
        {
            items.AddRange(page.IdLength > 0 ? [await WithWholeId(region, shard, page).ConfigureAwait(false)] : page.Items);
            if (!page.HasMore)
                return new ShardErasures(number, shard, first with { Items = items });
        }
    }

    private static Task<ErasurePage> PageFrom(PurgeScope region, SmrClient shard, long from, int idFrom = 0) =>
        region.Query<ErasurePage>(shard, new ListErasures(from) { IdFrom = idFrom });

    private static async Task<ListedErasure> WithWholeId(PurgeScope region, SmrClient shard, ErasurePage first)
    {
        var erasure = first.Items[0];
        while (erasure.Id.Length < first.IdLength)
        {
            var page = await PageFrom(region, shard, erasure.After, erasure.Id.Length).ConfigureAwait(false);
            if (page.IdLength != first.IdLength || page.Items[0].After != erasure.After)
                throw new SmrRejectedException(SmrRejection.Unavailable, $"The erasures of {shard.Group} have changed. Purge again.");
            erasure = erasure with { Id = erasure.Id + page.Items[0].Id };
        }

        return erasure;
    }

    /// <summary>Throws unless the shard is at the level from which it lists its erasures and can replace their events.</summary>
    private static async Task<ErasurePage> FirstPage(PurgeScope region, SmrClient shard)
    {
        var page = await PageFrom(region, shard, from: 0).ConfigureAwait(false);
        if (page.IsSupported)
            return page;

        // A new leader answers queries while it logs the level, but admits no command.
        await region.Execute<long>(shard, new PurgeFeed(0)).ConfigureAwait(false);
        page = await PageFrom(region, shard, from: 0).ConfigureAwait(false);
        return page.IsSupported ? page : throw new SmrRejectedException(
            SmrRejection.NotYetHandled,
            $"Cannot purge {shard.Group} yet, because its leader keeps it below feature level {Feature.Erasure.Level}. Upgrade that "
            + "node, or remove its hold on the feature level.");
    }
}
