using System.Collections.Immutable;
using Akka.Smr.Aggregates.Events.Order;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Protocol.Records;

namespace Akka.Smr.Aggregates.Events;

/// <summary>
/// Merges the feeds of all shards in causal order. Events stay in the feed where they were written, so the events of an aggregate that has
/// moved span several feeds. A feed is blocked at an event until the other feeds have reached the positions that the event depends on. An
/// event depends only on earlier events, so feeds cannot deadlock.
/// </summary>
/// <param name="after">For each shard, the last event that the reader has received.</param>
/// <param name="isWanted">
/// Selects the events to emit. The others are ordered too, so that any reader can resume from the resulting positions.
/// </param>
/// <param name="timestamps">See <see cref="RegionEvent.PlaceTimestamps"/>.</param>
internal sealed class FeedMerger(
    IReadOnlyDictionary<int, long> after, Predicate<RegionEvent> isWanted, IReadOnlyDictionary<int, long>? timestamps = null)
{
    private readonly ImmutableSortedDictionary<int, long>.Builder _positions = after.ToImmutableSortedDictionary().ToBuilder();
    private readonly ImmutableSortedDictionary<int, long>.Builder _timestamps =
        timestamps?.ToImmutableSortedDictionary().ToBuilder() ?? ImmutableSortedDictionary.CreateBuilder<int, long>();

    // An event may depend on a position that another shard lost when it was recovered. That position is in a gap, and never comes.
    private readonly Dictionary<int, long> _gapEnds = [];

    /// <summary>Null unless the reader starts after trimmed events, and slices may have moved.</summary>
    public TrimGapDetector? Gaps { get; init; }

    /// <summary>The failure that ended a feed. It is set when all earlier events of that feed have passed.</summary>
    public Exception? Failure { get; private set; }

    private EventOrder Unordered => field ??= new(regions: 1);

    /// <summary>
    /// Adds a shard's next page, after its previous page has been consumed. Returns the events of all shards that can now be emitted.
    /// </summary>
    public List<RegionEvent> Add(FeedPage page)
    {
        var ready = new List<OrderedEvent>();
        Unordered.Add(0, this, page);
        Unordered.Take(OrderBound.Unlimited, ready);
        return ready.ConvertAll(static next => next.Read);
    }

    /// <summary>Returns the last event of a shard that has passed; zero for none.</summary>
    public long PositionIn(int shard) => _positions.GetValueOrDefault(shard);

    /// <summary>Returns true if nothing up to an offset of a shard's feed is still to come.</summary>
    public bool HasPassed(int shard, long offset) => ReachedIn(shard) >= offset;

    /// <summary>Returns true if all events on which the next entry of a page depends have passed.</summary>
    public bool MayPass(FeedPage page)
    {
        var follows = ((AggregateEvent?)page.Events.Peek().Entry.Event)?.Follows ?? [];
        for (var i = 0; i < follows.Count; i++)
        {
            var dependency = follows[i];
            if (ReachedIn(dependency.Shard) < dependency.Offset)
                return false;
        }

        return true;
    }

    /// <summary>Removes the next entry of a page, for a caller that chooses among the pages. Returns its event if that is wanted.</summary>
    public RegionEvent? Pass(FeedPage page)
    {
        var (shard, entry) = page.Events.Dequeue();
        var aggregateEvent = entry.Event is AggregateEvent stored && !EventCodec.IsStub(stored) ? stored : null;
        if (aggregateEvent is null)
            Gaps?.OnSkipped(entry);
        if (entry.Failure is not null)
        {
            Failure ??= entry.Failure;
            return null;
        }

        if (entry.EndsGap)
        {
            _gapEnds[shard] = Math.Max(entry.Sequence, _gapEnds.GetValueOrDefault(shard));
            return null;
        }

        // A skipped event advances the position too: events in other shards may be waiting for it.
        (_positions[shard], _timestamps[shard]) = (entry.Sequence, entry.UtcTicks);
        if (aggregateEvent is null)
            return null;
        var read = new RegionEvent(shard, entry.Sequence, aggregateEvent);
        var isEmitted = isWanted(read);
        if (Gaps?.Pass(read, entry.UtcTicks, isEmitted) is > 0 and var missing)
            read = read with { Happened = aggregateEvent with { MissingBefore = aggregateEvent.MissingBefore + missing } };
        return isEmitted ? read with { Places = _positions.ToImmutable(), PlaceTimestamps = _timestamps.ToImmutable() } : null;
    }

    private long ReachedIn(int shard) => Math.Max(_positions.GetValueOrDefault(shard), _gapEnds.GetValueOrDefault(shard));
}

/// <summary>Consecutive events of one shard's feed.</summary>
internal sealed class FeedPage
{
    public Queue<(int Shard, FeedEntry Entry)> Events { get; } = new();

    /// <summary>
    /// Completes with the now empty page when all its events are consumed. The shard is not read until then, so a blocked feed buffers only
    /// one page.
    /// </summary>
    public TaskCompletionSource<FeedPage> Consumed { get; } = new();

    public FeedPage With(int shard, FeedEntry next)
    {
        Events.Enqueue((shard, next));
        return this;
    }
}
