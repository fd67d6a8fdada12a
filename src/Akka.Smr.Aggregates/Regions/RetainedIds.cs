using System.Runtime.InteropServices;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Protocol.Records;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// Finds the ids that have retained events since their last erasure. An ended aggregate has no record, and no link leads to an early or a
/// partly trimmed one, so this reads each feed and the history once.
/// </summary>
internal static class RetainedIds
{
    /// <summary>Adds those ids to a set. It reads the feeds first, because they delete only the events that the history has.</summary>
    public static async Task AddTo(HashSet<string> ids, Smr smr, string region, CancellationToken cancellationToken)
    {
        var newest = new Dictionary<string, (long SliceOffset, bool IsErasure)>(StringComparer.Ordinal);
        foreach (var (shard, feed) in await RegionFeeds.Of(smr, region, cancellationToken).ConfigureAwait(false))
        {
            var end = (await feed.FeedRange(count: 0, cancellationToken).ConfigureAwait(false)).Last;
            for (var position = 0L; position < end;)
            {
                var page = await feed.ReadRaw(position, cancellationToken).ConfigureAwait(false);
                if (page.FollowsLost)
                {
                    throw new SmrRejectedException(
                        SmrRejection.Unavailable, $"{feed.Group} was restored or recovered during the listing. List the ids again.");
                }

                position = Add(newest, shard, page);
            }
        }

        ids.UnionWith(newest.Where(static id => !id.Value.IsErasure).Select(static id => id.Key));
        if (RegionExtension.Of(smr.System).Find(region)?.History is { } history)
            await history.AddIds(ids, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Notes the events of a page, and returns the position after them.</summary>
    private static long Add(Dictionary<string, (long SliceOffset, bool IsErasure)> newest, int shard, RawPage page)
    {
        while (RawPage.TryTake(ref page, out var next))
        {
            var read = new FeedEvent(new ShardFeedOffset(shard, next.Sequence), next.UtcTicks, next.Payload);
            if (read.Body.IsEmpty)
                continue;
            var sliceOffset = read.At.Offset + read.EarlierOffsets;
            ref var known = ref CollectionsMarshal.GetValueRefOrAddDefault(newest, read.Id, out _);
            if (sliceOffset > known.SliceOffset)
                known = (sliceOffset, read.IsErasure);
        }

        return page.First - 1;
    }
}
