using Akka.Smr.Aggregates.History.Archiving;
using Akka.Smr.Aggregates.Protocol;

namespace Akka.Smr.Aggregates.History.Tests;

internal static class FeedTrimming
{
    /// <summary>Trims the archived events from the feeds, as their size limit does in a large region.</summary>
    public static Task TrimFeeds(this HistoryNodes nodes) => Polling.Until(
        "the feeds are trimmed", () => nodes.Retry(() => TryTrim(nodes)), static isTrimmed => isTrimmed);

    private static async Task<bool> TryTrim(HistoryNodes nodes)
    {
        var archive = new RegionArchive(nodes.Smr, HistoryNodes.Region);
        var shards = await archive.Shards(nodes.Deadline);
        var isTrimmed = true;
        foreach (var (number, end) in await archive.WaitUntilCurrent(shards, nodes.Deadline))
        {
            await RegionArchive.Release(shards[number], end, nodes.Deadline);
            var first = await shards[number].Execute<long>(new PurgeFeed(end), nodes.Deadline);
            isTrimmed &= first.IsDone && first.Value > end;
        }

        return isTrimmed;
    }
}
