#pragma warning disable RS0030 // The shards of a node share the windows, and call them from their own threads.

using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.Regions.Rebuilds;

/// <summary>
/// Reads the events of single aggregates in a region without a history. Feeds have no index, so a node scans them, and keeps the events of
/// as many slices as fit into a <see cref="FeedWindow"/>. A rebuild visits the slices in order, so it needs one window after the other.
/// Thread-safe.
/// </summary>
/// <param name="smr">The plugin.</param>
/// <param name="region">The region's name.</param>
/// <param name="windowBytes">The size of a window.</param>
internal sealed class FeedHistory(Smr smr, string region, long windowBytes) : IHistoryReader
{
    public const long MaxWindowBytes = 128 << 20;

    // The aggregates that a rebuild handles at once may be at the end of one window and at the start of the next.
    private const int MaxWindows = 2;

    private static readonly TimeSpan ExpireAfter = TimeSpan.FromMinutes(1);

    private readonly TaskClock _clock = new(smr.System);
    private readonly Lock _gate = new();
    private readonly List<FeedWindow> _windows = [];

    /// <summary>Feeds never lag, so this only throws if one is unavailable.</summary>
    public async Task WaitUntilCurrent(CancellationToken cancellationToken)
    {
        var feeds = await RegionFeeds.Of(smr, region, cancellationToken).ConfigureAwait(false);
        await Task.WhenAll(feeds.Values.Select(feed => feed.FeedRange(count: 0, cancellationToken))).ConfigureAwait(false);
    }

    public bool IsScanning(string id, IReadOnlyList<int> shards) => WindowOf(id)?.IsScanning(shards) ?? true;

    public async Task<HistoryRows> RowsOf(string id, IReadOnlyList<int> shards, CancellationToken cancellationToken)
    {
        var feeds = shards.Count == 0 ? [] : await RegionFeeds.Of(smr, region, cancellationToken).ConfigureAwait(false);
        while (true)
        {
            var window = WindowOf(id)
                ?? throw new SmrRejectedException(SmrRejection.Overloaded, "Other aggregates are being rebuilt from the feeds.");

            // A recovery may have abandoned an earlier shard of the aggregate.
            var scans = shards.Where(feeds.ContainsKey).Select(number => window.CatchUp(number, feeds[number], cancellationToken));
            await Task.WhenAll(scans).ConfigureAwait(false);
            if (window.RowsOf(id, shards) is { } rows)
                return new HistoryRows(rows is [.., var last] ? last.Number : 0, after => After(rows, after));
        }

        static IAsyncEnumerable<HistoryRow> After(List<HistoryRow> rows, long number) =>
            rows.SkipWhile(row => row.Number <= number).ToAsyncEnumerable();
    }

    /// <summary>Returns a window that covers an id; null if there is no room for one.</summary>
    private FeedWindow? WindowOf(string id)
    {
        var slice = Slices.Of(id);
        lock (_gate)
        {
            _windows.RemoveAll(static window => window.IsClosed);
            if (_windows.Find(window => window.TryUse(slice)) is { } found)
                return found;
            if (_windows.Count == MaxWindows && _windows.RemoveAll(static window => window.CloseIfIdle(FeedWindow.InUseFor)) == 0)
                return null;
            var opened = new FeedWindow(_clock, slice, windowBytes);
            _windows.Add(opened);
            _ = Expire(opened);
            return opened;
        }
    }

    private async Task Expire(FeedWindow window)
    {
        do
            await _clock.Delay(ExpireAfter).ConfigureAwait(false);
        while (!window.CloseIfIdle(ExpireAfter));
    }
}
