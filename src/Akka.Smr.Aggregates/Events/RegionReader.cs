using Akka.Actor;
using Akka.Event;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Events;
using Akka.Smr.Protocol.Records;
using Akka.Streams.Dsl;

namespace Akka.Smr.Aggregates.Events;

/// <summary>Reads the feeds of all shards of a region as one stream.</summary>
internal sealed class RegionReader
{
    private const int PageEvents = 512;
    private const long MaxSkewTicks = 10 * TimeSpan.TicksPerSecond;

    private readonly Smr _smr;
    private readonly string _region;
    private readonly ShardsOfRegion _shards;
    private readonly EventStreamOptions _options;
    private readonly Dictionary<int, long> _after;
    private readonly Dictionary<int, long> _timestamps;
    private readonly ReaderBacklog _backlog;

    public RegionReader(
        Smr smr,
        string region,
        IReadOnlyDictionary<int, long>? after,
        EventStreamOptions options,
        IReadOnlyDictionary<int, long>? timestamps)
    {
        ArgumentNullException.ThrowIfNull(smr);
        ArgumentException.ThrowIfNullOrEmpty(region);
        ArgumentNullException.ThrowIfNull(options);
        _smr = smr;
        _region = region;
        _shards = new ShardsOfRegion(smr, region) { IsOfHistory = options.IsOfHistory };
        _options = options;
        _backlog = options.Backlog ?? new ReaderBacklog();
        _after = after?.ToDictionary() ?? [];
        _timestamps = timestamps?.Where(pair => _after.ContainsKey(pair.Key)).ToDictionary() ?? [];
        foreach (var position in _after.Values)
            ArgumentOutOfRangeException.ThrowIfNegative(position, nameof(after));
    }

    /// <summary>Only a reader without any position may start after trimmed events.</summary>
    private bool AcceptsTrimmed => _after.Count == 0 && !_options.FailIfTrimmed;

    private int[] ShardsWithPosition => [.. _after.Where(static pair => pair.Value > 0).Select(static pair => pair.Key).Order()];

    public Source<RegionEvent, NotUsed> Read(Predicate<RegionEvent> isWanted) => Source
        .Lazily(() => ReadPages(isWanted).SelectMany(static next => Merge(next.Merger, next.Page)))
        .MapMaterializedValue(static _ => NotUsed.Instance)
        .Via(new LagStage<RegionEvent>(
            _smr, _region, _shards.NameOf(0), _options.Name ?? "", read => PublishedAt(read, _smr.System.Scheduler), _backlog))
        .Via(FeedReader.Deliver<RegionEvent>());

    /// <summary>Returns the timestamp of an event in its feed, which is its stamp from feature level 10 on.</summary>
    public static long StampOf(RegionEvent read) => read.PlaceTimestamps.GetValueOrDefault(read.Shard, read.Happened.At.UtcTicks);

    /// <inheritdoc cref="PublishedAt(AggregateEvent, long, ITimeProvider)" />
    public static long PublishedAt(RegionEvent read, ITimeProvider clock) => PublishedAt(read.Happened, StampOf(read), clock);

    /// <summary>
    /// Returns the UTC ticks at which an event has entered its feed. That is normally its stamp, because an imported event's own time is
    /// older. But all stamps stay in the future after any leader's clock was there, and would hide every lag.
    /// </summary>
    public static long PublishedAt(AggregateEvent happened, long stamp, ITimeProvider clock) =>
        stamp > clock.Now.UtcTicks + MaxSkewTicks ? Math.Min(stamp, happened.At.UtcTicks) : stamp;

    /// <summary>Reads the pages of all feeds, with one new merger. An empty page comes even without events. Run it once.</summary>
    public Source<(FeedMerger Merger, FeedPage Page), NotUsed> ReadPages(Predicate<RegionEvent> isWanted)
    {
        // Created for the first plan, before any feed is read.
        FeedMerger? merger = null;
        return _shards.Numbers(ShardsWithPosition)
            .SelectAsync(1, async changes =>
            {
                foreach (var shard in changes.Abandoned)
                    _backlog.Ignore(_shards.NameOf(shard));
                var (numbers, abandoned) = (changes.Added, changes.Abandoned.Select(shard => AbandonedShard(shard, merger)));
                if (merger is not null)
                    return numbers.Select(number => Feed(number, acceptsTrimmed: false)).Concat(abandoned);
                merger = await CreateMerger(changes, isWanted).ConfigureAwait(false);
                return ShardsWithPosition.Except(numbers).ToList() is [var unknown, ..]
                    ? [UnknownShard(unknown, _after[unknown])]
                    : numbers.Select(number => Feed(number, AcceptsTrimmed)).Concat(abandoned).Append(Source.Single(new FeedPage()));
            })
            .SelectMany(static feeds => feeds)
            .MergeMany(Slices.Count, static feed => feed)
            .Select(page => (merger!, page));
    }

    /// <summary>
    /// A resumed reader needs all events of each shard that its positions do not name. The positions of a reader that starts after trimmed
    /// events therefore name the trimmed shards from its first event on.
    /// </summary>
    private async Task<FeedMerger> CreateMerger(ShardChanges first, Predicate<RegionEvent> isWanted)
    {
        if (!AcceptsTrimmed)
            return new FeedMerger(_after, isWanted, _timestamps);
        var trimmed = first.Added.Zip(await Task.WhenAll(first.Added.Select(TrimmedTo)).ConfigureAwait(false))
            .Where(static shard => shard.Second is not <= 0).ToDictionary(static shard => shard.First, static shard => shard.Second ?? 0);
        var positions = trimmed.Where(static shard => shard.Value > 0).ToDictionary();
        if (trimmed.Count == 0 || !first.SlicesMayHaveMoved)
            return new FeedMerger(positions, isWanted);

        // A failure at a gap would recur at every start of a reader that stores no position.
        if (positions.Count > 0)
        {
            _smr.System.Log.Warning(
                "Region {0}: a reader starts after trimmed events. Each feed is trimmed independently, so an aggregate that a split or "
                + "merge has moved may also lack later events. Compare sequence numbers, or set EventStreamOptions.FailIfTrimmed.",
                _region);
        }

        return new FeedMerger(positions, isWanted) { Gaps = new TrimGapDetector(trimmed.Keys, _smr.System.Scheduler.Now.UtcTicks) };
    }

    private async Task<long?> TrimmedTo(int shard)
    {
        try
        {
            return (await ClientOf(shard).ProbeFeed().ConfigureAwait(false)).First - 1;
        }
        catch (SmrRejectedException)
        {
            // An unavailable shard must not block the others. It gets a position with its first event.
            return null;
        }
    }

    private Source<FeedPage, NotUsed> Feed(int shard, bool acceptsTrimmed)
    {
        var start = new FeedPosition(acceptsTrimmed ? null : _after.GetValueOrDefault(shard))
        {
            Timestamp = _timestamps.TryGetValue(shard, out var timestamp) ? timestamp : null,
        };
        return Pages(shard, new FeedReader(ClientOf(shard), _options, _backlog).From(start));
    }

    private Source<FeedPage, NotUsed> UnknownShard(int shard, long position)
    {
        var failure = new SmrInvalidPositionException(_shards.NameOf(shard), position, $"the region has no shard {shard}");
        return Pages(shard, Source.Single(FeedEntry.Failed(failure)));
    }

    /// <summary>A reader that has seen events of the shard is ahead of the region. Any other must not wait for those events.</summary>
    private Source<FeedPage, NotUsed> AbandonedShard(int shard, FeedMerger? merger) => merger?.PositionIn(shard) is > 0 and var position
        ? UnknownShard(shard, position)
        : Pages(shard, Source.Single(new FeedEntry(long.MaxValue, 0, null, null) { EndsGap = true }));

    private SmrClient ClientOf(int shard) => _smr.Client(_shards.NameOf(shard));

    /// <summary>Splits a shard's feed into pages. Each page is emitted after the previous one has been consumed.</summary>
    private static Source<FeedPage, NotUsed> Pages(int shard, Source<FeedEntry, NotUsed> feed) => feed
        .Batch(PageEvents, first => new FeedPage().With(shard, first), (page, next) => page.With(shard, next))
        .SelectMany(static page => new[] { Task.FromResult(page), page.Consumed.Task })
        .SelectAsync(1, static page => page);

    private static List<(RegionEvent?, Exception?)> Merge(FeedMerger merger, FeedPage page)
    {
        var merged = merger.Add(page).ConvertAll(static read => ((RegionEvent?)read, (Exception?)null));
        return merger.Failure is { } failure ? [.. merged, (null, failure)] : merged;
    }
}
