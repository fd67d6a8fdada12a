using Akka.Smr.Aggregates.History.Archiving;
using Akka.Smr.Aggregates.History.Erasure;
using Akka.Smr.Aggregates.Regions.Purging;

namespace Akka.Smr.Aggregates.History.Tests;

internal static class FeedTrimming
{
    /// <summary>Trims the archived events from the feeds, as their size limit does in a large region.</summary>
    public static Task TrimFeeds(this HistoryNodes nodes) => Polling.Until(
        "the feeds are trimmed", () => nodes.Retry(() => TryTrim(nodes)), static isTrimmed => isTrimmed);

    private static async Task<bool> TryTrim(HistoryNodes nodes)
    {
        var archive = new RegionArchive(nodes.Smr, HistoryNodes.Region);
        var findings = new PurgeFindings();
        var purge = new HistoryPurge(archive, findings, nodes.Deadline);
        var shards = await archive.Shards(nodes.Deadline);
        await purge.CatchUp(shards);
        await purge.TrimFeeds(shards);
        return findings.Report(archive.Settings, "").IsComplete;
    }
}
