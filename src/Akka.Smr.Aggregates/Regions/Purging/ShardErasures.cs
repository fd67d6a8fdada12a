using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Retries;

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

    private static async Task<ShardErasures> Read(PurgeScope region, int number, SmrClient shard)
    {
        var result = await shard.Query<ErasurePage>(new ListErasures(0), ReadConsistency.Linearizable, region.Cancellation)
            .ConfigureAwait(false);
        region.Cancellation.ThrowIfCancellationRequested();
        var first = UnknownQueries.IsAnswerOfEarlierRelease(result) ? new ErasurePage([], HasMore: false) : result.ValueOrThrow();
        List<ListedErasure> items = [.. first.Items];
        for (var page = first; page.HasMore; items.AddRange(page.Items))
            page = await region.Query<ErasurePage>(shard, new ListErasures(items[^1].After + 1)).ConfigureAwait(false);
        return new ShardErasures(number, shard, first with { Items = items });
    }
}
