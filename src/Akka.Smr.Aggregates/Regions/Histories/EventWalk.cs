using System.Runtime.CompilerServices;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Aggregates.Regions.Histories;

/// <summary>
/// Reads the events of the last aggregate with an id, newest first. It follows the links, then searches the events without links, and
/// takes from the region's history what the feeds have lost. Run it once.
/// </summary>
/// <param name="feeds">The region's feeds.</param>
/// <param name="id">The aggregate's id.</param>
/// <param name="location">The answer of its shard. The walk has no later event.</param>
/// <param name="after">The sequence number at which the walk ends, without that event.</param>
internal sealed class EventWalk(ShardFeeds feeds, string id, EventLocation location, long after)
{
    private FeedEvent? _oldest;

    // True if the next older event may be missing from the feeds.
    private bool _isInterrupted;

    /// <summary>The number of events that the caller takes at most.</summary>
    public long Limit { get; init; } = long.MaxValue;

    /// <summary>True if the walk has ended at a purged event. The aggregate was erased after its location was read.</summary>
    public bool HasMetPurged { get; private set; }

    /// <summary>The error for a caller that needs all events; null unless the walk has ended at one that is gone.</summary>
    public SmrEventsGoneException? Loss { get; private set; }

    /// <summary>After the walk, true if the feeds may have lost older events of the id.</summary>
    public bool IsInterrupted => _isInterrupted;

    /// <summary>The sequence number of the next older event; null until the first event of an ended aggregate is known.</summary>
    private long? Needed => _oldest is { } oldest ? oldest.Sequence - oldest.MissingBefore - 1
        : location.Version is { Sequence: > 0 } version ? version.Sequence - location.Unpublished
        : null;

    /// <summary>Returns the error for the events before a sequence number.</summary>
    public static SmrEventsGoneException Gone(string region, string id, long firstLeft) => new(
        $"The events of the aggregate \"{Identifiers.OnOneLine(id)}\" in the region \"{region}\" before sequence number {firstLeft} are "
        + "no longer retained. They were deleted, as by feed.max-age or feed.max-bytes, or lost in a restore or a recovery. To read the "
        + $"others, pass after = {firstLeft - 1}.",
        firstLeft);

    public async IAsyncEnumerable<FeedEvent> NewestFirst([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var source in new[] { Linked(cancellationToken), Unlinked(cancellationToken), Archived(cancellationToken) })
        {
            if (Needed <= after)
                yield break;
            await foreach (var next in source.ConfigureAwait(false))
            {
                HasMetPurged = next.Body.IsEmpty;
                if (HasMetPurged || next.Sequence <= after)
                    yield break;
                yield return _oldest = next;
                if (next.IsErasure)
                    yield break;
            }
        }

        if (_isInterrupted && Needed > after)
            Loss = Gone(feeds.Region, id, _oldest?.Sequence ?? Needed.Value + 1);
    }

    private async IAsyncEnumerable<FeedEvent> Linked([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var next = location.Newest;
        if (Needed is null)
        {
            await foreach (var end in feeds.OfBucket(next, cancellationToken).ConfigureAwait(false))
            {
                var isFound = end.Id == id;
                next = isFound ? end.Links.Previous : end.Links.PreviousEnd;
                if (!isFound)
                    continue;
                yield return end;
                break;
            }
        }

        if (Needed is { } needed)
        {
            // An import may give several events one number, so only an older number ends the walk.
            var expected = Math.Min(needed - after + 1, Limit);
            await foreach (var read in feeds.OfAggregate(next, expected, cancellationToken).ConfigureAwait(false))
            {
                next = read.Links.Previous;
                yield return read;
            }
        }

        _isInterrupted = next != default;
    }

    private async IAsyncEnumerable<FeedEvent> Unlinked([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (_isInterrupted)
            yield break;
        var ends = location.Ends.GroupBy(static end => end.Shard).Select(static shard => shard.MaxBy(static end => end.Offset));
        var scans = await Task.WhenAll(ends.Select(end => feeds.Scan(id, end, cancellationToken))).ConfigureAwait(false);
        var mayHaveGaps = scans.Any(static scan => scan.IsTrimmed || scan.HasForks);
        _isInterrupted = scans.Any(static scan => scan.IsTrimmed);
        var found = scans.SelectMany(static scan => scan.Events);
        foreach (var next in found.OrderByDescending(static one => one.At.Offset + one.EarlierOffsets))
        {
            if (next.IsLast && Needed is not null)
                break;
            if (mayHaveGaps && (!Continues(next) || MayPrecedeTrimmed(next, scans)))
            {
                _isInterrupted = true;
                yield break;
            }

            yield return next;
        }

        // A fork may have lost the first events of an aggregate that had left its shard.
        _isInterrupted |= mayHaveGaps && scans.Length > 1;
    }

    private async IAsyncEnumerable<FeedEvent> Archived([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (!_isInterrupted || feeds.History is not { } history)
            yield break;
        await foreach (var next in history.NewestFirst(id, cancellationToken).ConfigureAwait(false))
        {
            // The history also has the events that were read already, later ones, and those that a fork has lost.
            var isNewer = next.Sequence > Needed || (_oldest is { At.Shard: > 0 } && next.IsLast && next.UtcTicks > _oldest.UtcTicks);
            if (isNewer && !(_oldest is { At.Shard: <= 0 } && (next.IsLast || IsSplitFrom(next))))
                continue;
            if ((next.IsLast && Needed is not null) || !Continues(next))
                yield break;
            yield return next;
        }
    }

    /// <summary>Returns true if an event has the number of the next older one.</summary>
    private bool Continues(FeedEvent next) =>
        Needed is { } needed ? next.Sequence == needed || IsSplitFrom(next) : next.IsLast;

    /// <summary>Returns true if an import has made this event and the last one read from one event of a journal.</summary>
    private bool IsSplitFrom(FeedEvent next) => next.Sequence == _oldest?.Sequence && next.UtcTicks == _oldest.UtcTicks;

    /// <summary>
    /// Returns true if the slice has been in another shard since an event, whose feed is trimmed. Consecutive numbers then prove nothing,
    /// because the aggregate may have ended there, or been erased.
    /// </summary>
    private bool MayPrecedeTrimmed(FeedEvent next, UnlinkedEvents[] scans)
    {
        var (shard, earlierOffsets) = _oldest is { } oldest
            ? (oldest.At.Shard, oldest.EarlierOffsets)
            : (location.Ends[^1].Shard, location.Ends.SkipLast(1).Sum(static end => end.Offset));
        var hasMoved = next.At.Shard != shard || next.EarlierOffsets != earlierOffsets;
        return hasMoved && scans.Any(scan => scan.IsTrimmed && scan.Shard != next.At.Shard);
    }
}
