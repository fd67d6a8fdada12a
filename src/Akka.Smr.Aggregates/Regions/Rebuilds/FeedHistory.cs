#pragma warning disable RS0030 // The shards of a node share the windows, and call them from their own threads.

using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Regions.Histories;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.Regions.Rebuilds;

/// <summary>
/// Reads the events of single aggregates in a region without a history. A node scans the feeds, and keeps the events of as many slices as
/// fit into a <see cref="FeedWindow"/>. A rebuild visits the slices in order, so it needs one window after the other. Following links costs
/// one read for each event, so <see cref="LinkedRows"/> serve only where the scans would cost more. Thread-safe.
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
    private readonly ShardFeeds _feeds = new(smr, region);
    private readonly LinkedRows _linked = new(new ShardFeeds(smr, region));

    // See FeedWindow.CostsMoreThanLinks. It outlives the window, so that no further one is opened.
    private volatile bool _prefersLinks;

    /// <summary>Feeds never lag, so this only throws if one is unavailable.</summary>
    public async Task WaitUntilCurrent(CancellationToken cancellationToken)
    {
        var feeds = await RegionFeeds.Of(smr, region, cancellationToken).ConfigureAwait(false);
        await Task.WhenAll(feeds.Values.Select(feed => feed.FeedRange(count: 0, cancellationToken))).ConfigureAwait(false);
    }

    public IHistoryReader For(EventLocation location, bool isAlone) => new OfAggregate(this, location, isAlone);

    public bool IsScanning(string id, IReadOnlyList<int> shards) => WindowOf(id)?.IsScanning(shards) ?? true;

    public async Task<HistoryRows> RowsOf(string id, IReadOnlyList<int> shards, CancellationToken cancellationToken)
    {
        while (true)
        {
            var window = WindowOf(id)
                ?? throw new SmrRejectedException(SmrRejection.Overloaded, "Other aggregates are being rebuilt from the feeds.");

            await Task.WhenAll(shards.Distinct().Select(shard => CatchUp(window, shard, cancellationToken))).ConfigureAwait(false);
            _prefersLinks |= window.CostsMoreThanLinks;
            if (window.RowsOf(id, shards) is { } rows)
                return new HistoryRows(rows is [.., var last] ? last.Number : 0, after => After(rows, after));
        }

        static IAsyncEnumerable<HistoryRow> After(List<HistoryRow> rows, long number) =>
            rows.SkipWhile(row => row.Number <= number).ToAsyncEnumerable();
    }

    private async Task CatchUp(FeedWindow window, int shard, CancellationToken cancellationToken)
    {
        // A recovery may have abandoned an earlier shard of the aggregate.
        if (await _feeds.ClientOf(shard, cancellationToken).ConfigureAwait(false) is { } feed)
            await window.CatchUp(shard, feed, cancellationToken).ConfigureAwait(false);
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

    /// <summary>Chooses between the windows and the links.</summary>
    private sealed class OfAggregate(FeedHistory feeds, EventLocation location, bool isAlone) : IHistoryReader
    {
        private readonly bool _usesLinks = isAlone || feeds._prefersLinks;

        public Task WaitUntilCurrent(CancellationToken cancellationToken) => feeds.WaitUntilCurrent(cancellationToken);

        public bool IsScanning(string id, IReadOnlyList<int> shards) =>
            feeds._linked.IsReading(id) || (!_usesLinks && feeds.IsScanning(id, shards));

        public async Task<HistoryRows> RowsOf(string id, IReadOnlyList<int> shards, CancellationToken cancellationToken)
        {
            try
            {
                if (!_usesLinks)
                    return await feeds.RowsOf(id, shards, cancellationToken).ConfigureAwait(false);
            }
            catch (WindowExceededException)
            {
                // The links need no memory for the whole history.
            }

            return await feeds._linked.RowsOf(id, location, cancellationToken).ConfigureAwait(false);
        }
    }
}
