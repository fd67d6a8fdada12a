namespace Akka.Smr.Aggregates.Events.Order;

/// <summary>An event in the order of several regions.</summary>
/// <param name="Region">The number of the event's region among those of the reader.</param>
/// <param name="Latest">For each region, the last event up to this one; null for none.</param>
internal sealed record OrderedEvent(int Region, IReadOnlyList<RegionEvent?> Latest)
{
    public RegionEvent Read => Latest[Region]!;
}

/// <summary>The reason why an <see cref="EventOrder"/> emits no further event.</summary>
internal enum OrderObstacle
{
    /// <summary>No event is waiting, or only some that follow an unread one.</summary>
    None,

    /// <summary>The next event's stamp exceeds the bound.</summary>
    Bound,

    /// <summary>A feed has unread events up to its end in the bound.</summary>
    UnreadFeed,
}

/// <summary>
/// Merges the feeds of some regions by stamp, region and shard. It emits the least first event of all feeds that does not follow an unread
/// one. A bound only delays that choice until no unread event can change it, so the order depends on the feeds alone. An event that breaks
/// an earlier bound, as after a fork, comes late. It is never dropped, because positions are offsets.
/// </summary>
internal sealed class EventOrder(int regions)
{
    private readonly FeedMerger?[] _mergers = new FeedMerger?[regions];
    private readonly List<Head> _heads = [];
    private RegionEvent?[] _latest = new RegionEvent?[regions];

    /// <summary>The greatest stamp that was read.</summary>
    public long Newest { get; private set; }

    /// <inheritdoc cref="FeedMerger.Failure" />
    public Exception? Failure { get; private set; }

    /// <summary>Adds a feed's next page, after its previous page has been consumed.</summary>
    public void Add(int region, FeedMerger merger, FeedPage page)
    {
        _mergers[region] = merger;
        if (!page.Events.TryPeek(out var first))
            return;
        foreach (var (_, entry) in page.Events)
            Newest = Math.Max(Newest, entry.UtcTicks);
        _heads.Add(new Head(region, first.Shard, page) { Stamp = first.Entry.UtcTicks });
    }

    /// <summary>Moves the events that a bound permits into a list.</summary>
    public OrderObstacle Take(OrderBound bound, List<OrderedEvent> ready)
    {
        var isComplete = false;
        while (Failure is null && Least() is { } head)
        {
            if (head.Stamp > bound.Stamp)
                return OrderObstacle.Bound;

            // A failure or the end of a gap has no stamp, and waits for nothing.
            if (head.Stamp > 0 && !isComplete && !(isComplete = !UnreadFeeds(bound).Any()))
                return OrderObstacle.UnreadFeed;
            Pass(head, ready);
            if (head.Page.Events.TryPeek(out var next))
            {
                head.Stamp = next.Entry.UtcTicks;
                continue;
            }

            isComplete = false;
            _heads.Remove(head);
            head.Page.Consumed.TrySetResult(head.Page);
        }

        return OrderObstacle.None;
    }

    /// <summary>Returns the feeds whose next event is up to their end in a bound, and has not been read.</summary>
    public IEnumerable<(int Region, int Shard)> UnreadFeeds(OrderBound bound)
    {
        var held = _heads.Select(static head => (head.Region, head.Shard)).ToHashSet();
        foreach (var (region, ends) in bound.Ends.Index())
        {
            foreach (var (shard, end) in ends)
            {
                if (!held.Contains((region, shard)) && _mergers[region]?.HasPassed(shard, end) != true)
                    yield return (region, shard);
            }
        }
    }

    private Head? Least()
    {
        Head? least = null;
        foreach (var head in _heads)
        {
            if ((least is null || head.Precedes(least)) && _mergers[head.Region]!.MayPass(head.Page))
                least = head;
        }

        return least;
    }

    private void Pass(Head head, List<OrderedEvent> ready)
    {
        var merger = _mergers[head.Region]!;
        if (merger.Pass(head.Page) is { } read)
        {
            _latest = [.. _latest];
            _latest[head.Region] = read;
            ready.Add(new OrderedEvent(head.Region, _latest));
        }

        Failure = merger.Failure;
    }

    private sealed class Head(int region, int shard, FeedPage page)
    {
        public int Region => region;

        public int Shard => shard;

        public FeedPage Page => page;

        /// <summary>The stamp of the page's next entry.</summary>
        public long Stamp { get; set; }

        public bool Precedes(Head other) =>
            Stamp != other.Stamp ? Stamp < other.Stamp
            : region != other.Region ? region < other.Region
            : shard < other.Shard;
    }
}
